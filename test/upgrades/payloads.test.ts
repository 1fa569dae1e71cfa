/** The MQTT payloads that the releases sent. */

import { describe, expect, test } from "vitest";
import { OlderBoards } from "../../device/board/links/older-boards.ts";
import { encodeCommand } from "../../device/machine/log-command.ts";
import { refusalOf } from "../../device/machine/refusal.ts";
import { simpleConfiguration } from "../../device/raft/index.ts";
import { startBoard } from "../../device/replica/board.fixture.ts";
import type { Decoded } from "../../device/transport/decoded.ts";
import { isSignal, SignalReader } from "../../device/transport/lanes/signals.ts";
import { decodePeer } from "../../device/transport/peer-codec.ts";
import { peerText } from "../../device/transport/peer-text.fixture.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import { decodeStatus } from "../../device/transport/status-codec.ts";
import { parseTopic } from "../../device/transport/topics.ts";
import { ballast, type ReleaseName, readStored, releases } from "./stored.fixture.ts";

const boards = ["pi-1", "pi-2", "pi-3"];

type Payload = { readonly topic: string; readonly text: string };

function payloadsOf(release: ReleaseName) {
  const text = String(readStored(release, "wire").get("payloads.json"));
  const payloads: readonly Payload[] = joinPieces(JSON.parse(text));
  const all = payloads.map(({ topic, text }) => ({ about: parseTopic("rack", topic), text }));
  return {
    texts: payloads.map(({ text }) => text),
    statuses: all.flatMap(({ about, text }) => (about?.kind === "status" ? [decoded(decodeStatus(text, about))] : [])),
    messages: all.flatMap(({ about, text }) =>
      about?.kind === "raft" ? decoded(decodePeer(text, about)).messages : [],
    ),
  };
}

function joinPieces(payloads: readonly Payload[]): readonly Payload[] {
  const readers = new Map<string, SignalReader>();
  return payloads.flatMap(({ topic, text }) => {
    const bytes = Buffer.from(text);
    if (!isSignal(bytes)) return { topic, text };
    const reader = readers.get(topic) ?? new SignalReader();
    readers.set(topic, reader);
    const { whole } = decoded(reader.read(bytes));
    return whole === null ? [] : { topic, text: Buffer.from(whole).toString() };
  });
}

function decoded<Value>(result: Decoded<Value>): Value {
  return result.ok ? result.value : expect.unreachable(result.detail);
}

/** Passes the recorded parts of a snapshot to a new board of this version. */
function receiveSnapshot(release: ReleaseName) {
  const board = startBoard("pi-3", boards);
  for (const message of payloadsOf(release).messages) {
    if (message.type === "snapshot" && message.to === "pi-3") board.replica.receive(message);
    board.disk.settle();
  }
  return board;
}

describe.each(releases)("given the payloads of %s", (release) => {
  test("then the statuses show the leader, and the format of the board", () => {
    const { statuses } = payloadsOf(release);
    expect(statuses.map(({ status }) => status?.role)).toContain("leader");
    expect(new Set(statuses.map(({ format }) => format))).toEqual(new Set([release === "22ce4df" ? 1 : undefined]));
  });

  test("then appends have their configurations", () => {
    const entries = payloadsOf(release).messages.flatMap((message) =>
      message.type === "append" ? message.entries : [],
    );
    expect(entries.flatMap((entry) => (entry.kind === "configuration" ? entry.configuration.learners : []))).toContain(
      "pi-2",
    );
  });

  test("when a board receives the snapshot, then it has the state and acknowledges it", () => {
    const { replica, sent } = receiveSnapshot(release);
    for (const [key, value] of ballast)
      expect(replica.machines?.query("kv", { op: "read", key })).toEqual({ ok: true, value });
    expect(sent.at(-1)).toMatchObject({ type: "appendAccepted", matchIndex: replica.status.lastIndex });
  });
});

describe("given pi-1 with format 1", () => {
  const reports: string[] = [];
  const older = new OlderBoards({
    machines: ["kv", "tree"],
    abilitiesOf: (board) => (board === "pi-1" ? { format: 1 } : {}),
    report: (_board, reason) => reports.push(reason),
  });
  const header = { from: "pi-2", to: "pi-1", term: 1 };
  const numbers = { client: "anna", session: 1, request: 1, firstPending: 1, timeMs: 0 };
  const write = { machine: "kv", command: { op: "write", key: "x", value: 1 } };
  const fenced = { machine: "kv", command: { ...write.command, fence: { path: "/lock", czxid: 1 } } };
  const create = { machine: "tree", command: { op: "create", path: "/a" } };
  const appendOf = (data: string): PeerMessage => {
    return {
      type: "append",
      ...header,
      prevIndex: 0,
      prevTerm: 0,
      commit: 0,
      entries: [{ kind: "command", index: 1, term: 1, data }],
    };
  };

  test("when it sends a snapshot, then the replies have the offsets that a board of its own version sends", () => {
    const offsetsIn = (texts: readonly string[]) =>
      new Set(texts.flatMap((text) => /"snapshotReply".*?"offset":(\d+)/.exec(text)?.[1] ?? []));
    const messages = receiveSnapshot("22ce4df").sent.flatMap((message) => older.adapt("pi-1", message) ?? []);
    const texts = messages.map((message) =>
      peerText({ from: "pi-3", boot: 1, connection: 1, seq: 1, atMs: 0, messages: [message] }),
    );
    expect(offsetsIn(texts).size).toBeGreaterThan(2);
    expect(offsetsIn(texts)).toEqual(offsetsIn(payloadsOf("22ce4df").texts));
  });

  test("then it gets no entry that it would apply differently, and the reason is reported once", () => {
    const known = [
      encodeCommand({ kind: "register", ...numbers }),
      encodeCommand({ kind: "command", ...numbers, ...write }),
      encodeCommand(refusalOf({ kind: "command", ...numbers, ...write }, "full")),
    ];
    const unknown = [
      encodeCommand({ kind: "command", ...numbers, ...fenced }),
      encodeCommand({ kind: "command", ...numbers, ...create }),
      encodeCommand({ kind: "upkeep", ...numbers, ...create }),
    ];
    const isSentTo = (board: string) =>
      [...known, ...unknown].map((data) => older.adapt(board, appendOf(data)) !== null);
    expect(isSentTo("pi-1")).toEqual([true, true, true, false, false, false]);
    expect(isSentTo("pi-3")).toEqual([true, true, true, true, true, true]);
    expect(reports).toEqual([expect.stringMatching(/^pi-1 runs an older version.*"adrift deploy pi-1"$/)]);
  });

  test("then a leader accepts such commands only if pi-1 is no member", () => {
    const obstacles = (members: readonly string[]) =>
      [write, fenced, create].map((command) => older.whyNotApplicable(command, simpleConfiguration(members)) !== null);
    expect(obstacles(["pi-1.00000007", "pi-2"])).toEqual([false, true, true]);
    expect(obstacles(["pi-2", "pi-3"])).toEqual([false, false, false]);
  });
});
