/** Reads along on a connection to ZooKeeper. */

import { decodeConnected, decodeMessage, readStat } from "../../../../../device/gateway/zookeeper/client-codec.ts";
import type { RecordReader } from "../../../../../device/gateway/zookeeper/records.ts";
import { decodeConnect, decodeRequest, type RequestBody } from "../../../../../device/gateway/zookeeper/request.ts";
import { eventType } from "../../../../../device/gateway/zookeeper/response.ts";
import { type Operation, treeError } from "../../../../../device/machine/tree/index.ts";
import { createSplitter } from "./frames.ts";
import type { Command, ProtocolReader, Reply } from "./protocol.ts";
import { errorName, listText, stringText } from "./value-text.ts";

/** `resultText` reads the record of a successful response. */
type Described = Command & { readonly resultText?: ((record: RecordReader) => string) | undefined };

/** One connection. */
export class ZooKeeperReader implements ProtocolReader {
  readonly #splitRequests = createSplitter();
  readonly #splitResponses = createSplitter();
  /** The first request; `null` before it. */
  #handshake: Command | null = null;
  /** Whether that has its response. Never reset. */
  #isConnected = false;
  /** The other requests without a response, in order. All pings have the same `xid`. */
  readonly #open: { readonly xid: number; readonly command: Described }[] = [];

  readCommands(bytes: Uint8Array): readonly Command[] {
    return this.#splitRequests(bytes).map((frame) => {
      if (this.#handshake === null) {
        const session = decodeConnect(frame)?.session ?? 0;
        const text = session === 0 ? "open a session" : `resume session ${sessionText(session)}`;
        this.#handshake = { text, subject: "", isRoutine: true };
        return this.#handshake;
      }
      const { xid, body } = decodeRequest(frame) ?? { xid: 0, body: { kind: "malformed" } };
      const command = describe(body);
      this.#open.push({ xid, command });
      return command;
    });
  }

  readReplies(bytes: Uint8Array): readonly Reply[] {
    return this.#splitResponses(bytes).map((frame) =>
      this.#isConnected ? this.#replyOf(frame) : this.#connect(frame),
    );
  }

  #connect(frame: Uint8Array): Reply {
    this.#isConnected = true;
    const command = this.#handshake ?? undefined;
    const { timeoutMs, session } = decodeConnected(frame);
    if (timeoutMs <= 0) return { command, text: "SESSION_EXPIRED", isRoutine: false, isMiss: true };
    return { command, text: `session ${sessionText(session)}, timeout ${timeoutMs} ms` };
  }

  #replyOf(frame: Uint8Array): Reply {
    const message = decodeMessage(frame);
    if (message.kind === "event")
      return { text: `watch event NODE_${errorName(eventType, message.type)} ${message.path}`, subject: message.path };
    const at = this.#open.findIndex(({ xid }) => xid === message.xid);
    const command = at === -1 ? undefined : this.#open.splice(at, 1)[0]?.command;
    if (message.error !== 0)
      return { command, text: errorName(treeError, message.error), isRoutine: false, isMiss: true };
    return { command, text: command?.resultText?.(message.record) ?? "OK" };
  }
}

function describe(body: RequestBody): Described {
  const subject = "path" in body ? body.path : "";
  const watch = "watch" in body && body.watch === true ? " (watch)" : "";
  const plain = { text: `${body.kind} ${subject}${watch}`.trim(), subject };
  switch (body.kind) {
    case "operation": {
      const { operation } = body;
      const resultText = {
        create: pathText,
        setData: versionText,
        delete: undefined,
        setAcl: undefined,
        check: undefined,
      };
      return { text: operationText(operation), subject: operation.path, resultText: resultText[operation.op] };
    }
    case "multi": {
      const operations = body.operations.map(({ operation }) => operation);
      const text = `multi (${listText(operations, operationText, "; ")})`;
      return { text, subject: listText(operations, ({ path }) => path, " "), resultText: multiText };
    }
    case "exists":
      return { ...plain, resultText: versionText };
    case "getData":
      return { ...plain, resultText: (record) => `${stringText(record.bytes() ?? "")}, ${versionText(record)}` };
    case "getChildren":
    case "getChildren2":
      return { ...plain, text: plain.text.replace(body.kind, "getChildren"), resultText: childrenText };
    case "digest":
    case "auth":
      return { text: "auth (hidden)", subject, isRoutine: true };
    default:
      return { ...plain, isRoutine: ["ping", "setWatches", "sasl", "unknown"].includes(body.kind) };
  }
}

/** Such as `create /leader "n0" (ephemeral)`, or `setData /count "2" (any version)`. */
function operationText(operation: Operation): string {
  const data = "data" in operation ? operation.data : null;
  const value = data ? ` ${stringText(typeof data === "string" ? data : Uint8Array.fromBase64(data.base64))}` : "";
  const details =
    operation.op === "create"
      ? [operation.kind, operation.sequential && "sequential"].filter(Boolean).join(", ")
      : operation.version === -1
        ? "any version"
        : `if version ${operation.version}`;
  return `${operation.op} ${operation.path}${value}${details === "" ? "" : ` (${details})`}`;
}

function pathText(record: RecordReader): string {
  return record.string();
}

function versionText(record: RecordReader): string {
  return `version ${readStat(record).version}`;
}

function childrenText(record: RecordReader): string {
  return `[${listText(record.list(pathText), String)}]`;
}

/** If one operation fails, all results are errors, and those before it have the code 0. */
function multiText(record: RecordReader): string {
  for (let number = 1; !record.isMalformed; number += 1) {
    const [type, isEnd, error] = [record.int(), record.bool(), record.int()];
    if (type !== -1 || isEnd) break;
    if (error !== 0) return `${errorName(treeError, error)} in operation ${number}`;
    record.int();
  }
  return "OK";
}

function sessionText(session: number): string {
  return `0x${session.toString(16)}`;
}
