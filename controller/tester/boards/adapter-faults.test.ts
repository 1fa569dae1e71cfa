/** The conversation with an adapter about its own faults. */

import { expect, test } from "vitest";
import { AdapterFaults } from "./adapter-faults.ts";

function given(offer: unknown = ["members"]) {
  let nowUs = 0;
  const [requests, spared] = [[], []];
  const node = { name: "n0", isInReach: true, order: ({ message }) => requests.push(message.body) };
  const spare = (id, _, why) => spared.push(`${id}: ${why}`);
  const faults = new AdapterFaults({ nodes: [node], nowUs: () => nowUs, spare, prolong: () => undefined });
  const happen = (kind) => faults.take("n0", { kind, faults: offer });
  happen("ready");
  return {
    faults,
    node,
    spared,
    happen,
    types: () => requests.map(({ type }) => type),
    begin: (id = 1) => faults.carryOut({ board: "n0", name: "members", isOn: true }, id),
    end: () => faults.carryOut({ board: "n0", name: "members", isOn: false }, null),
    answer: (fields = {}) => {
      const { type, msg_id } = requests.at(-1);
      const body = { type: `${type}_ok`, in_reply_to: msg_id, ...fields };
      faults.take("n0", { kind: "sent", message: { dest: "nemesis", body } });
    },
    wait: () => {
      nowUs += 3_600_000_000;
      faults.tick();
    },
  };
}

test("a refused fault does not count and is not ended, and the adapter's words are quoted", () => {
  const { faults, begin, end, answer, wait, types, spared } = given();
  begin();
  answer({ type: "error", code: 11, text: "no\nVALID" });
  end();
  wait();
  expect([types(), spared, faults.unended]).toEqual([["begin_fault"], ['1: n0 answered "no\\nVALID"'], []]);
});

test.each(["an error", "a crash", "silence"])("after %s, a beginning does not count but is ended", (outcome) => {
  const { faults, begin, end, answer, happen, wait, types, spared } = given();
  begin();
  end();
  if (outcome === "an error") answer({ type: "error", code: 0 });
  if (outcome === "a crash") for (const kind of ["dies", "ready"]) happen(kind);
  wait();
  answer();
  expect([types(), spared.length, faults.unended]).toEqual([["begin_fault", "end_fault"], 1, []]);
});

test.each([
  ["dies", "ready"],
  ["pauses", "resumes"],
  ["is cut off", "is in reach"],
])("if a node %s, the end waits for it, and is repeated until it succeeds", (away, back) => {
  const { faults, node, begin, end, answer, happen, wait, types, spared } = given();
  begin();
  answer();
  happen(away);
  node.isInReach = away !== "is cut off";
  end();
  wait();
  expect(types()).toEqual(["begin_fault"]);
  happen(back);
  node.isInReach = true;
  wait();
  answer({ type: "error", code: 11, text: "no quorum" });
  expect(faults.unended).toEqual(['n0 did not end "adapter:members": n0 answered "no quorum".']);
  wait();
  answer();
  expect([types(), spared, faults.unended]).toEqual([["begin_fault", "end_fault", "end_fault"], [], []]);
});

test("an end without an answer delays other faults for a limited time, and keeps its own from beginning again", () => {
  const { faults, begin, end, answer, wait, types, spared } = given();
  begin();
  answer();
  end();
  expect(faults.isSettling).toBe(true);
  wait();
  expect(faults.isSettling).toBe(false);
  begin(2);
  end();
  wait();
  expect(types()).toEqual(["begin_fault", "end_fault", "end_fault"]);
  expect(spared).toEqual([expect.stringMatching(/^2: .*previous/)]);
});

test("an adapter without an offer gets no request", () => {
  const { faults, begin, types, spared } = given(null);
  begin();
  expect([faults.offered, types(), spared]).toEqual([[], [], ["1: n0 does not offer it"]]);
});

test.each([["members"], [["a,b"]], [["<b>"]], [["a\n"]], [[1]]])("the offer %j is rejected", (offer) => {
  expect(() => given(offer)).toThrow(/n0 offers .* Give a list/);
});
