/** Reads along on a connection to Kafka. A partition is shown as `orders[0]`. */

import { gunzipSync } from "node:zlib";
import { viewOf } from "../../../../../device/bytes.ts";
import {
  assignmentPayload,
  decodeRequest,
  decodeResponse,
  errors,
  type KafkaRequest,
  type ResponseBody,
} from "../../../../../device/gateway/kafka/codec/index.ts";
import { batchesIn, type Decompressors, readRecords } from "../../../../../device/partitions/batch/index.ts";
import { count } from "../../../../base/words.ts";
import { createSplitter } from "./frames.ts";
import type { Command, ProtocolReader, Reply } from "./protocol.ts";
import { errorName, listText, wordText } from "./value-text.ts";

/** `replyOf` reads the frame of the response, and returns `null` if that is malformed. */
type Described = Command & { replyOf(frame: Uint8Array): Reply | null };
type Topics<Partition> = readonly { readonly name: string; readonly partitions: readonly Partition[] }[];

const decompressors: Decompressors = { gzip: (bytes, maxOutputLength) => gunzipSync(bytes, { maxOutputLength }) };
/** The requests that change something, besides those with a description of their own. */
const changing = /^(?:create|delete|alter|incremental|leave|offsetDelete)/;

/** One connection. */
export class KafkaReader implements ProtocolReader {
  readonly #topicNames: Map<string, string>;
  readonly #splitRequests = createSplitter();
  readonly #splitResponses = createSplitter();
  /** The requests without a response, by their correlation id. */
  readonly #open = new Map<number, Described>();

  /** @param topicNames By topic id, as any connection has learned them. Newer fetches have only the ids. */
  constructor(topicNames: Map<string, string>) {
    this.#topicNames = topicNames;
  }

  readCommands(bytes: Uint8Array): readonly Command[] {
    return this.#splitRequests(bytes).map((frame) => {
      const decoded = decodeRequest(frame);
      if (decoded.kind === "tooNew") return { text: "apiVersions", subject: "", isRoutine: true };
      if (decoded.kind === "refused") return { text: `(${decoded.reason})`, subject: "" };
      const { request } = decoded;
      const command = this.#describe(request);
      if (request.name !== "produce" || request.body.acks !== 0) this.#open.set(request.correlationId, command);
      return command;
    });
  }

  readReplies(bytes: Uint8Array): readonly Reply[] {
    return this.#splitResponses(bytes).map((frame) => {
      const correlationId = viewOf(frame).getInt32(0);
      const command = this.#open.get(correlationId);
      this.#open.delete(correlationId);
      return { command, ...(command?.replyOf(frame) ?? { text: count(frame.length, "byte"), isRoutine: true }) };
    });
  }

  #describe(request: KafkaRequest): Described {
    const group = "groupId" in request.body ? ` (group ${request.body.groupId})` : "";
    const plain = { text: `${request.name}${group}`, subject: "" };
    switch (request.name) {
      case "produce": {
        const { topics, acks } = request.body;
        const values = (records: Uint8Array) => listText(recordsOf(records), ({ text }) => text);
        const text = `produce ${partitionsText(topics, ({ records }) => values(records))}${acks === -1 ? "" : ` (acks=${acks})`}`;
        const subject = listText(partitionsOf(topics), ({ records }) => values(records));
        return described(request, { text, subject }, (response) => ({
          text: listText(partitionsOf(response.topics), ({ baseOffset }) => `offset ${baseOffset}`),
        }));
      }
      case "fetch":
        return this.#describeFetch(request);
      case "offsetCommit": {
        const text = `commit ${partitionsText(request.body.topics, ({ offset }) => `next offset ${offset}`)}${group}`;
        return described(request, { text, subject: "" });
      }
      case "offsetFetch":
        return described(request, plain, ({ topics, groups }) => ({
          text: offsetsText([...topics, ...groups.flatMap((each) => each.topics)]),
        }));
      case "listOffsets":
        return described(request, plain, ({ topics }) => ({ text: offsetsText(topics) }));
      case "joinGroup":
        return described(request, { ...plain, isRoutine: true }, ({ generation }) => ({
          text: `generation ${generation}`,
          isRoutine: false,
        }));
      case "syncGroup":
        return described(request, plain, ({ assignment }) => {
          const topics = assignmentPayload.decode(assignment)?.topics ?? [];
          const text = listText(topics, ({ name, partitions }) => `${name}[${listText(partitions, String)}]`);
          return { text: `assigned ${text || "nothing"}` };
        });
      case "metadata":
        return described(request, { ...plain, isRoutine: true }, ({ topics }) => {
          for (const { topicId, name } of topics) this.#topicNames.set(String(topicId), name);
          return { text: "OK" };
        });
      default:
        return described(request, { ...plain, isRoutine: !changing.test(request.name) });
    }
  }

  /** A consumer always has a fetch waiting, so only a response with records is of interest. */
  #describeFetch(request: KafkaRequest<"fetch">): Described {
    const named = <Topic extends { readonly name: string; readonly topicId: unknown }>(topics: readonly Topic[]) =>
      topics.map((topic) => ({ ...topic, name: topic.name || (this.#topicNames.get(String(topic.topicId)) ?? "?") }));
    const wanted = named(request.body.topics);
    const text = `fetch ${listText(wanted, ({ name }) => name)}`;
    return described(request, { text, subject: "", isRoutine: true }, ({ topics }) => {
      const found = partitionsOf(named(topics)).flatMap(({ label, records }) => {
        // The first batch may begin before the offset.
        const from = partitionsOf(wanted).find((each) => each.label === label)?.fetchOffset ?? 0;
        return recordsOf(records).flatMap((record) => (record.offset < from ? [] : { ...record, label }));
      });
      if (found.length === 0) return { text: "nothing", isMiss: true };
      const records = listText(found, (each) => `${each.label} offset ${each.offset}: ${each.text}`);
      return { text: records, subject: listText(found, (each) => each.text), isRoutine: false };
    });
  }
}

/** @param replyOf Describes a response. Its first error takes the place of that, unless the command succeeded in part. */
function described<Name extends KafkaRequest["name"]>(
  request: { readonly name: Name; readonly version: number; readonly correlationId: number },
  command: Command,
  replyOf: (response: ResponseBody<Name>) => Reply = () => ({ text: "OK" }),
): Described {
  return {
    ...command,
    replyOf(frame) {
      const response = decodeResponse(request, frame);
      if (response === null) return null;
      const reply = replyOf(response);
      const [error] = errorsIn(response);
      if (error === undefined) return reply;
      const name = errorName(errors, error);
      if (reply.subject !== undefined) return { ...reply, text: `${reply.text}, ${name}` };
      // Clients look for brokers again and again, and join a group in two steps.
      const isRoutine = ["metadata", "findCoordinator"].includes(request.name) || error === errors.memberIdRequired;
      const isPartial = request.name === "produce" && /offset \d/.test(reply.text);
      return { text: isPartial ? reply.text.replaceAll("offset -1", name) : name, isMiss: !isPartial, isRoutine };
    },
  };
}

/** The error codes of a response, and of its topics and partitions. */
function errorsIn(value: unknown): readonly number[] {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return [];
  return Object.entries(value).flatMap(([field, each]) =>
    field === "error" && typeof each === "number" && each !== errors.none ? each : errorsIn(each),
  );
}

function partitionsOf<Partition extends { readonly partition: number }>(topics: Topics<Partition>) {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => ({ ...each, label: `${name}[${each.partition}]` })),
  );
}

function partitionsText<Partition extends { readonly partition: number }>(
  topics: Topics<Partition>,
  textOf: (partition: Partition) => string,
): string {
  return listText(partitionsOf(topics), (each) => `${each.label} ${textOf(each)}`);
}

function offsetsText(topics: Topics<{ readonly partition: number; readonly offset: number }>): string {
  return partitionsText(topics, ({ offset }) => (offset < 0 ? "none" : `offset ${offset}`)) || "none";
}

/** Each record as `key=value`. A batch that cannot be expanded counts as one, with its last offset. */
function recordsOf(batches: Uint8Array): readonly { readonly offset: number; readonly text: string }[] {
  return [...batchesIn(batches)].flatMap((batch) => {
    const records = readRecords(batch, decompressors);
    const { lastOffset, recordCount, compression } = batch.header;
    if (typeof records === "string")
      return { offset: lastOffset, text: `<${count(recordCount, "record")}, ${compression}>` };
    return records.map(({ offset, key, value }) => ({
      offset,
      text: `${key === null ? "" : `${wordText(key)}=`}${value === null ? "null" : wordText(value)}`,
    }));
  });
}
