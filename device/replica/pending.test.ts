import { expect, test } from "vitest";
import type { Reply } from "../transport/protocol.ts";
import { PendingRequests } from "./pending.ts";

test.each([
  { about: "its own entry", term: 1, outcome: { kind: "ok", value: 5 } },
  {
    about: "another leader's entry",
    term: 2,
    outcome: { kind: "retry", error: "another leader's entry replaced it", leader: null },
  },
])(
  "given a command proposed as entry 5 of term 1, when $about is applied there, then the client gets $outcome.kind",
  ({ term, outcome }) => {
    const replies: Reply[] = [];
    const pending = new PendingRequests({ requestsMax: 10, bytesMax: 100 }, (_via, reply) => replies.push(reply));
    pending.addCommand({ type: "register", client: "alice", request: 1 }, 0, { index: 5, term: 1 }, 10);
    pending.applied(5, term, { kind: "ok", value: 5 });
    expect(replies).toEqual([{ client: "alice", request: 1, outcome }]);
  },
);
