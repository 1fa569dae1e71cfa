import { readFileSync } from "node:fs";
import { transform } from "esbuild";
import { describe, expect, test } from "vitest";
import { type Body, type Node, type Program, Refusal, startProgram } from "./index.ts";

const start = { id: "n1", ids: ["n1", "n2"], saved: null, seed: 1 };

/** The g-set of the guide. */
const gossipingSet: Program = ({ id, ids, send, after }) => {
  const all = new Set<number>();
  const gossip = () => {
    for (const other of ids) if (other !== id) send(other, { type: "merge", elements: [...all] });
    after(200, gossip);
  };
  after(200, gossip);
  return {
    add: ({ element }) => {
      all.add(element);
      return {};
    },
    read: () => ({ value: [...all] }),
    merge: ({ elements }: { elements: number[] }) => {
      for (const each of elements) all.add(each);
    },
  };
};

function messageOf(body: Body, src = "c1") {
  return { src, dest: "n1", body };
}

/** The bodies that a program with one handler sends for a request. */
function answersOf(handler: (node: Node) => Body | undefined): Body[] {
  const { turn } = startProgram((node) => ({ ask: () => handler(node) }), start);
  return turn(5, messageOf({ type: "ask", msg_id: 7 })).messages.map(({ body }) => body);
}

describe("a program", () => {
  test("answers a request with the returned body, and sends nothing if no reply is expected", () => {
    const { turn } = startProgram(gossipingSet, start);
    expect(turn(0, messageOf({ type: "add", element: 3, msg_id: 1 })).messages).toEqual([
      { src: "n1", dest: "c1", body: { type: "add_ok", in_reply_to: 1 } },
    ]);
    expect(turn(1, messageOf({ type: "merge", elements: [4] }, "n2")).messages).toEqual([]);
    expect(turn(2, messageOf({ type: "read", msg_id: 2 })).messages[0]?.body["value"]).toEqual([3, 4]);
  });

  test("is woken for its next timer, and then acts on it", () => {
    const { turn } = startProgram(gossipingSet, start);
    expect(turn(10, null)).toEqual({ messages: [], wakeMs: 210 });
    expect(turn(210, null)).toEqual({
      messages: [{ src: "n1", dest: "n2", body: { type: "merge", elements: [] } }],
      wakeMs: 410,
    });
  });

  test("runs timers in the order in which they end, without those that were cancelled", () => {
    const ended: string[] = [];
    const program: Program = (node) => {
      node.after(30, () => ended.push("late"));
      const never = node.after(20, () => ended.push("cancelled"));
      node.after(10, () => {
        ended.push("early");
        never.cancel();
      });
      return {};
    };
    const { turn } = startProgram(program, start);
    turn(0, null);
    expect(turn(100, null).wakeMs).toBeNull();
    expect(ended).toEqual(["early", "late"]);
  });

  test("waits for its timers on a clock that never goes back", () => {
    const program: Program = (node) => {
      node.after(50, () => node.send("n2", { type: "late", at: node.nowMs }));
      return {};
    };
    const { turn } = startProgram(program, start);
    turn(100, null, 9_000);
    expect(turn(150, null, 3_000).messages[0]?.body["at"]).toBe(3_000);
  });

  test("gets back what it saved, also in the turn after a crash", () => {
    const counter: Program = (node) => ({ count: () => node.save(Number(node.saved) + 1) });
    const before = startProgram(counter, start);
    expect(before.turn(0, messageOf({ type: "count" })).save).toBe(1);
    expect(before.turn(0, null)).not.toHaveProperty("save");
    const after = startProgram(counter, { ...start, saved: 1 });
    expect(after.turn(0, messageOf({ type: "count" })).save).toBe(2);
  });

  test("draws the same random numbers for the same seed", () => {
    const draw = (seed: number) => {
      const { turn } = startProgram(({ random }) => ({ ask: () => ({ drawn: [random(), random()] }) }), {
        ...start,
        seed,
      });
      return turn(0, messageOf({ type: "ask", msg_id: 1 })).messages[0]?.body["drawn"];
    };
    expect(draw(1)).toEqual(draw(1));
    expect(draw(1)).not.toEqual(draw(2));
  });

  test("sends a copy: what it changes afterwards does not reach the receiver", () => {
    const sent = answersOf(({ send }) => {
      const list = [1];
      send("n2", { type: "list", list });
      list.push(2);
      return undefined;
    });
    expect(sent).toEqual([{ type: "list", list: [1] }]);
  });
});

describe("a mistake in a program", () => {
  test("a program without handlers is reported", () => {
    const forgetful = (() => undefined) as unknown as Program;
    expect(() => startProgram(forgetful, start).turn(0, null)).toThrow("returns no handlers");
  });

  test("a refusal becomes an error reply", () => {
    const refuse = () => {
      throw new Refusal(20, "There is no x.");
    };
    expect(answersOf(refuse)).toEqual([{ type: "error", code: 20, text: "There is no x.", in_reply_to: 7 }]);
  });

  test("a refusal from a program's own copy of this module is one too", async () => {
    const { code } = await transform(readFileSync(new URL("./message.ts", import.meta.url)), { loader: "ts" });
    const copy: { Refusal: typeof Refusal } = await import(`data:text/javascript,${encodeURIComponent(code)}`);
    expect(copy.Refusal).not.toBe(Refusal);
    const refuse = () => {
      throw new copy.Refusal(22, "x is 2.");
    };
    expect(answersOf(refuse)).toEqual([{ type: "error", code: 22, text: "x is 2.", in_reply_to: 7 }]);
  });

  test("a client learns that there is no handler for its request", () => {
    const { turn } = startProgram(gossipingSet, start);
    const [reply] = turn(0, messageOf({ type: "toString", msg_id: 1 })).messages;
    expect(reply?.body).toMatchObject({ code: 10, text: 'n1 has no handler for "toString". It has add, read, merge.' });
  });

  test("a node without a handler for another node's message dies, because the loss would go unnoticed", () => {
    const { turn } = startProgram(gossipingSet, start);
    expect(() => turn(0, messageOf({ type: "merg" }, "n2"))).toThrow('no handler for "merg"');
    expect(turn(0, messageOf({ type: "merge_ok", in_reply_to: 3 }, "n2")).messages).toEqual([]);
  });

  test.each<[string, (node: Node) => void, string]>([
    ["a set in a message", ({ send }) => send("n2", { type: "all", all: new Set([1]) }), '"all" holds a Set'],
    ["a message without a type", ({ send }) => send("n2", { all: 1 }), "without a type"],
    ["a timer without a time", ({ after }) => after(Number.NaN, () => {}), "time in ms"],
    ["a loop that sends without end", ({ send }) => forever(() => send("n2", { type: "again" })), "endless loop"],
    ["a loop that starts timers without end", (node) => forever(() => node.after(1, () => {})), "100000 timers"],
  ])("%s is reported", (_name, act, text) => {
    expect(() => answersOf((node) => void act(node))).toThrow(text);
  });
});

function forever(action: () => void): never {
  for (;;) action();
}
