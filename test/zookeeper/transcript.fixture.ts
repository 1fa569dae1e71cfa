/** Runs a scenario of requests against a server, and describes the answers so that two servers can be compared. */

import { type Asked, type Message, readStat } from "../../device/gateway/zookeeper/client-codec.ts";
import type { RecordReader } from "../../device/gateway/zookeeper/records.ts";
import { RawClient } from "./raw-client.fixture.ts";

/** Requests in order, each with the name of the client that sends it. */
export type Scenario = readonly (readonly [client: string, asked: Asked])[];

/** Returns a line for each message that a client received. Numbers of changes become their ranks, since their size differs. */
export async function transcribe(address: string, scenario: Scenario): Promise<readonly string[]> {
  const clients = new Map<string, RawClient>();
  for (const [name] of scenario) if (!clients.has(name)) clients.set(name, await RawClient.open(address));
  const lines: (readonly [text: string, zxids: readonly number[]])[] = [];
  for (const [name, asked] of scenario) {
    const client = clients.get(name);
    lines.push([`${name}: ${describeRequest(asked)}`, []]);
    for (const message of (await client?.ask(asked)) ?? []) lines.push(describe(name, asked, message));
    if (client?.isClosed === true) lines.push([`  ${name}: the connection ends`, []]);
    for (const [other, watcher] of clients) {
      if (watcher === client || watcher.isClosed) continue;
      // A response to another request shows that all events before it have arrived.
      const messages = await watcher.ask({ type: "exists", path: "/" });
      for (const message of messages) if (message.kind === "event") lines.push(describe(other, asked, message));
    }
  }
  for (const client of clients.values()) client.end();
  const ranks = new Map(
    [...new Set(lines.flatMap(([, zxids]) => zxids))].sort((a, b) => a - b).map((zxid, at) => [zxid, at]),
  );
  return lines.map(([text, zxids]) =>
    zxids.length === 0 ? text : `${text} @${zxids.map((zxid) => ranks.get(zxid)).join(",")}`,
  );
}

function describeRequest({ type, ...fields }: Asked): string {
  return `${type} ${JSON.stringify(fields)}`;
}

function describe(client: string, asked: Asked, message: Message): readonly [text: string, zxids: readonly number[]] {
  if (message.kind === "event") return [`  ${client}: event ${message.type} ${message.path}`, []];
  const { error, record } = message;
  if (error !== 0) return [`  ${client}: error ${error}`, []];
  const zxids: number[] = [];
  const text = describeRecord(asked, record, zxids);
  return [`  ${client}: ok ${text}${record.left > 0 ? ` and ${record.left} more bytes` : ""}`, zxids];
}

function describeRecord(asked: Asked, record: RecordReader, zxids: number[]): string {
  const stat = (): string => {
    const { czxid, mzxid, pzxid, ctimeMs, mtimeMs, ephemeralOwner, ...numbers } = readStat(record);
    zxids.push(czxid, mzxid, pzxid);
    // The sessions of a real server have numbers of their own.
    const owner = ephemeralOwner > 0 ? "a session" : ephemeralOwner;
    return JSON.stringify({ ...numbers, owner, times: ctimeMs <= mtimeMs });
  };
  const names = (): string =>
    record
      .list((item) => item.string())
      .sort()
      .join(" ");
  switch (asked.type) {
    case "create":
    case "sync":
      return record.string();
    case "create2":
    case "createContainer":
    case "createTtl":
      return `${record.string()} ${stat()}`;
    case "setData":
    case "setAcl":
    case "exists":
      return stat();
    case "getData":
      return `${JSON.stringify(record.data())} ${stat()}`;
    case "getChildren":
    case "getEphemerals":
      return names();
    case "getChildren2":
      return `${names()} ${stat()}`;
    case "getAcl":
      return `${JSON.stringify(record.list((item) => [item.int(), item.string(), item.string()]))} ${stat()}`;
    case "getAllChildrenNumber":
    case "addWatch":
      return `${record.int()}`;
    case "whoAmI":
      return JSON.stringify(record.list((item) => [item.string(), item.string()]).sort());
    case "multi":
    case "multiRead":
      return describeMulti(asked.operations, record, zxids);
    case "delete":
    case "check":
    case "checkWatches":
    case "removeWatches":
    case "setWatches2":
    case "auth":
    case "ping":
    case "closeSession":
    case "reconfig":
    case "sasl":
      return "";
  }
}

function describeMulti(operations: readonly Asked[], record: RecordReader, zxids: number[]): string {
  const results: string[] = [];
  for (let at = 0; record.left > 0 && !record.isMalformed; at += 1) {
    const header = [record.int(), record.bool(), record.int()];
    const operation = operations[at];
    if (header[1] === true) return `${results.join("; ")} end ${header.join()}`;
    const isError = header[0] === -1;
    const result = isError || operation === undefined ? record.int() : describeRecord(operation, record, zxids);
    results.push(`${header.join()} ${result}`);
  }
  return `${results.join("; ")} without an end`;
}
