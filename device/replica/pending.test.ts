import { expect, test } from "vitest";
import { encodeCommand } from "../machine/log-command.ts";
import { startBoard } from "./board.fixture.ts";
import { PendingRequests } from "./pending.ts";

const header = { from: "pi-2", to: "pi-1" } as const;
const vote = { type: "voteReply", ...header, term: 1, granted: true } as const;
const registration = { type: "register", client: "alice", request: 1 } as const;
const retry = { client: "alice", request: 1, outcome: expect.objectContaining({ kind: "retry", leader: "pi-2" }) };

/** A board of three that lacks one vote to lead term 1. */
function startCandidate() {
  const board = startBoard("pi-1", ["pi-1", "pi-2", "pi-3"]);
  board.pass(10_000_000);
  board.replica.wake();
  board.replica.receive({ ...vote, type: "preVoteReply" });
  board.disk.settle();
  expect(board.replica.status.role).toBe("candidate");
  return board;
}

test("given a pending command, when another leader's command replaces it and is applied, then the client must retry", () => {
  const { replica, replies } = startCandidate();
  replica.receive(vote);
  replica.request(registration, 0);
  expect(replica.pending?.requests).toBe(1);
  const data = encodeCommand({ kind: "register", client: "bob", timeMs: 0 });
  const entries = [{ kind: "command", index: 2, term: 2, data }] as const;
  replica.receive({ type: "append", ...header, term: 2, prevIndex: 1, prevTerm: 1, entries, commit: 2 });
  expect(replica.status.appliedIndex).toBe(2);
  expect(replies).toEqual([retry]);
});

test("given a board that wins, proposes a command and is deposed in one batch, then the client must retry", () => {
  const { replica, replies } = startCandidate();
  replica.batch(() => {
    replica.receive(vote);
    replica.request(registration, 0);
    expect(replica.pending?.requests).toBe(1);
    replica.receive({ type: "heartbeat", ...header, term: 2, commit: 0, match: 0, round: 1 });
  });
  expect(replies).toEqual([retry]);
  expect(replica.pending?.requests).toBe(0);
});

test("given a client whose commands fill its share of the bytes, then there is still room for its reads", () => {
  const pending = new PendingRequests({ requestsMax: 10, bytesMax: 300 }, () => undefined);
  pending.addCommand(registration, 0, { index: 1, term: 1 }, 200);
  expect([pending.hasRoom("alice", 1), pending.hasRoom("alice", 0)]).toEqual([false, true]);
});
