import { expect, test } from "vitest";
import type { ReplicationKind } from "../../raft/options.ts";
import type { Append } from "../../raft/types.ts";
import { formattedDisk, startBoard } from "../../replica/board.fixture.ts";
import { defaultReplicaOptions } from "../../replica/options.ts";
import { entriesIn } from "../../transport/message-codec.ts";
import type { PeerMessage } from "../../transport/protocol.ts";
import { LargeMessages } from "./large-messages.ts";

const megabyte = "x".repeat(1_000_000);

function appendTo(to: string, data = megabyte): Append {
  const entries = [{ kind: "command", index: 5, term: 1, data }] as const;
  return { type: "append", from: "a", to, term: 1, prevIndex: 4, prevTerm: 1, commit: 0, entries };
}

/** A sender, and what it has sent as `type to`. */
function createSender(position = 0) {
  const sent: string[] = [];
  const clock = { nowMs: 0 };
  const messages = new LargeMessages(
    (board, { type }) => sent.push(`${type} ${board}`),
    () => clock.nowMs,
    position,
  );
  return { messages, sent, clock };
}

test("given a follower whose disk is stalled, then its heartbeat reply lets the next large message go", () => {
  const { messages, sent } = createSender();
  for (const to of ["b", "c"]) messages.send(to, appendTo(to));
  messages.send("b", { type: "heartbeat", from: "a", to: "b", term: 1, commit: 0, match: 0, round: 8 });
  const reply = { type: "heartbeatReply", from: "b", to: "a", term: 1 } as const;
  messages.received({ ...reply, round: 7 });
  expect(sent).toEqual(["append b", "heartbeat b"]);
  messages.received({ ...reply, round: 8 });
  expect(sent.at(-1)).toBe("append c");
});

test("given pull, then a fetch that repeats an old round does not let the next large answer go, but a new round does", () => {
  const { messages, sent } = createSender();
  const answerTo = (to: string) => ({ ...appendTo(to), type: "fetchReply", match: 4, round: 7 }) as const;
  const position = { term: 1, prevIndex: 4, prevTerm: 1, commit: 0, snapshotIndex: 0, heldParts: 0 };
  const fetch = { type: "fetch", from: "b", to: "a", ...position, isFlushing: false } as const;
  for (const to of ["b", "c", "b"]) messages.send(to, answerTo(to));
  messages.send("b", { ...answerTo("b"), entries: [] });
  messages.received({ ...fetch, round: 7 });
  messages.send("b", { ...answerTo("b"), entries: [], round: 8 });
  expect(sent).not.toContain("fetchReply c");
  messages.received({ ...fetch, round: 8, isFlushing: true });
  expect(sent).toEqual(["fetchReply b", "fetchReply b", "fetchReply b", "fetchReply c"]);
});

test("given a follower that is dead, then small messages do not wait, and large ones only for a while", () => {
  const { messages, sent, clock } = createSender();
  for (const to of ["b", "c"]) messages.send(to, appendTo(to));
  messages.send("d", appendTo("d", "small"));
  clock.nowMs = 500;
  messages.send("d", appendTo("d", "small"));
  expect(sent).toEqual(["append b", "append d", "append c", "append d"]);
});

test("given a large command that a gateway repeats, then a copy is sent only after a reply, or when it counts as lost", () => {
  const { messages, sent, clock } = createSender();
  const id = { client: "a.zookeeper", request: 1 };
  const request = {
    ...id,
    type: "command",
    session: 1,
    firstPending: 1,
    machine: "tree",
    command: [megabyte],
  } as const;
  const sentAfterRetryAt = (nowMs: number): number => {
    clock.nowMs = nowMs;
    messages.send("b", { type: "forward", from: "a", to: "b", request });
    return sent.length;
  };
  expect([0, 300, 900, 1_000].map(sentAfterRetryAt)).toEqual([1, 1, 1, 2]);
  const outcome = { kind: "retry", error: "overloaded", leader: "b" } as const;
  messages.received({ type: "forwardReply", from: "b", to: "a", reply: { ...id, outcome } });
  expect(sentAfterRetryAt(1_020)).toBe(3);
});

test("given the third board, then its first large command waits for those of two others, and the next one does not", () => {
  const { messages, sent, clock } = createSender(2);
  const forward = (request: number): void => {
    const call = { client: "c", request, session: 1, firstPending: 1, machine: "tree", command: [megabyte] };
    messages.send("b", { type: "forward", from: "a", to: "b", request: { type: "command", ...call } });
  };
  const sentAt = (nowMs: number): number => {
    clock.nowMs = nowMs;
    messages.received({ type: "heartbeat", from: "b", to: "a", term: 1, commit: 0, match: 0, round: 1 });
    return sent.length;
  };
  forward(1);
  expect([0, 250, 300, 900].map(sentAt)).toEqual([0, 0, 1, 1]);
  forward(2);
  expect(sent).toHaveLength(2);
});

test("given five boards that send 100 Mbit/s, when the leader gets a write of 1 MB, then no follower's election timeout passes", () => {
  const electionMs = defaultReplicaOptions.raft.electionTimeoutMinUs / 1_000;
  expect(longestSilenceMs(true)).toBeLessThan(electionMs);
  expect(longestSilenceMs(true, "pull")).toBeLessThan(electionMs);
  expect(longestSilenceMs(false)).toBeGreaterThan(electionMs);
});

/** Replicates a write in virtual time, and returns the longest gap between two messages to a board. */
function longestSilenceMs(isPaced: boolean, replication: ReplicationKind = "push"): number {
  const names = ["a", "b", "c", "d", "e"];
  const bytesPerMs = 12_500;
  const receivedAtMs = new Map<string, number>();
  let silenceMs = 0;
  let nowMs = 0;
  const boards = names.map((name, at) => {
    // All boards of the fixture draw the same random timeouts.
    const { raft } = defaultReplicaOptions;
    const timers = { firstElectionTimeoutMinUs: 100_000 * (at + 1), electionTimeoutMaxUs: 310_000 + 50_000 * at };
    const options = { ...defaultReplicaOptions, snapshotAfterBytes: 1e9, raft: { ...raft, ...timers, replication } };
    // A board's messages leave one after the other.
    const cable: { readonly arrivalMs: number; readonly message: PeerMessage }[] = [];
    const transmit = (_: string, message: PeerMessage): void => {
      const entries = entriesIn(message)?.entries ?? [];
      const bytes = entries.reduce((sum, entry) => sum + (entry.kind === "command" ? entry.data.length : 0), 200);
      cable.push({ arrivalMs: (cable.at(-1)?.arrivalMs ?? nowMs) + bytes / bytesPerMs, message });
    };
    const large = new LargeMessages(transmit, () => nowMs, at);
    const send = isPaced ? large.send.bind(large) : transmit;
    return { ...startBoard(name, names, formattedDisk(name), options), cable, large, send };
  });
  const passUntil = (endMs: number): void => {
    for (; nowMs < endMs; nowMs += 5) {
      for (const { replica, disk, sent, cable, send, pass } of boards) {
        pass(5_000);
        replica.wake();
        disk.settle();
        for (const message of sent.splice(0)) send(message.to, message);
        for (const { message } of cable.splice(0, cable.filter(({ arrivalMs }) => arrivalMs <= nowMs).length)) {
          silenceMs = Math.max(silenceMs, nowMs - (receivedAtMs.get(message.to) ?? nowMs));
          receivedAtMs.set(message.to, nowMs);
          const receiver = boards[names.indexOf(message.to)];
          receiver?.large.received(message);
          receiver?.replica.receive(message);
        }
      }
    }
  };
  passUntil(500);
  const leader = boards.find(({ replica }) => replica.status.role === "leader");
  leader?.replica.forward({ type: "register", client: "c", request: 0 });
  passUntil(600);
  const registered = leader?.forwarded.pop()?.outcome;
  if (leader === undefined || registered?.kind !== "ok") throw new Error("The cluster does not serve.");
  const call = { type: "command", client: "c", session: Number(registered.value), firstPending: 1 } as const;
  // A megabyte in base64.
  const command = { steps: [{ op: "setData", path: "/", data: "x".repeat(1_333_336), version: -1 }] };

  leader.replica.forward({ ...call, request: 1, machine: "tree", command });
  passUntil(1_300);
  expect(leader.forwarded).toMatchObject([{ outcome: { kind: "ok" } }]);
  expect(boards.filter(({ saves }) => JSON.stringify(saves).length > megabyte.length)).toHaveLength(5);
  return silenceMs;
}
