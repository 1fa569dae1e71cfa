import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Question } from "./any-verdict.ts";
import { inTurn, verdictOn } from "./jepsen/histories.fixture.ts";

describe("models of linearizability", () => {
  it.each([
    ["cas-register", "valid", "read nil; write 1; cas [1 2]; read nil → 2"],
    ["cas-register", "invalid", "write 1; cas [1 2]; read nil → 1"],
    ["cas-register", "invalid", "write 1; read nil"],
    ["cas-register", "valid", "write 1; cas [1 2] → :fail; read nil → 1"],
    ["cas-register", "invalid", "write 1 → :fail; read nil → 1"],
    ["cas-register", "valid", "write 1 → :info; read nil; read nil → 1"],
    ["cas-register", "valid", "write nil → 4; read nil → 4"],
    ["cas-register", "invalid", "cas [1 2]; cas [2 3]"],
    ["cas-register", "invalid", "write 9007199254740993; read nil → 9007199254740992"],
    ["cas-register", "valid", "write #{1 2}; read nil → #{2 1}"],
    ["cas-register", "valid", "write [:a 1]; write [:b 2]; cas [:a [1 3]]; read [:b nil] → [:b 2]"],
    ["cas-register", "invalid", "write [:a 1]; read [:b nil] → [:b 1]"],
    ["cas-register", "invalid", "write [:a 1]; write [:b 2]; read nil → [:a 1]"],
    ["cas-register", "valid", "write [:a 1]; cas [:a 1 2]; cas [:b nil 3]; read [:a nil] → [:a 2]"],
    ["cas-register", "invalid", "write [:a 1]; cas [:a 1 2]; read [:a nil] → [:a 1]"],
    ["cas-register", "invalid", "cas [:a nil 1]; cas [:b 1 2]"],
    ["mutex", "valid", "acquire nil; acquire nil → :fail; release nil; acquire nil"],
    ["mutex", "valid", "acquire nil; release nil → :info; acquire nil"],
    ["mutex", "invalid", "acquire nil; release nil → :info; acquire nil; acquire nil"],
    ["mutex", "invalid", "acquire nil; release nil → :fail; acquire nil"],
    ["mutex", "invalid", "release nil"],
    ["mutex", "valid", "acquire [1 nil]; acquire [2 nil]"],
    ["kv", "valid", 'get nil → ""; append ""; get nil; append "a"; append "b"; get nil → "ab"; put ""; get nil → ""'],
    ["kv", "invalid", 'append "a"; append "b"; get nil → "ba"'],
    ["kv", "invalid", 'put "a"; get nil → ""'],
  ])("%s is inferred, and %s: %s", async (model, verdict, steps) => {
    expect(await verdictOn(inTurn(steps))).toMatchObject({ model, verdict });
  });

  it("a contradiction names its key, and shows its operations with their lines", async () => {
    const { reason, diagram } = await verdictOn(
      inTurn("write [:a 1]; write [:b 1]; write [:b 2]; read [:b nil] → [:b 1]"),
    );
    expect(reason).toMatch(/^Key "b": These 3 operations contradict each other/);
    expect(diagram).toMatch(/^line 3 {2}process 1 {2}├──┤ +write 1\nline 5 .* write 2\nline 7 .*├──┤ +read → 1$/);
  });

  it("the field key separates keys", async () => {
    const text = `{:process 0 :type :invoke :f :put :key "a" :value "1"} {:process 0 :type :ok :f :put :key "a"}
      {:process 0 :type :invoke :f :get :key "b"} {:process 0 :type :ok :f :get :key "b" :value ""}`;
    expect(await verdictOn(text)).toMatchObject({ verdict: "valid", statistics: { keys: 2 } });
  });
});

describe("what cannot be checked is never valid", () => {
  it.each<[string, Question, RegExp]>([
    ["enqueue 1", {}, /no model was recognised from its operations \("enqueue"\)/],
    ["write 1; write 2; read nil → #{1 2}", {}, /no model was recognised/],
    ["add 1", {}, /counter and set fit; choose one with --model/],
    ["write 1; add 1", { model: "cas-register" }, /line 3: "f" is "add"; the model cas-register has only read/],
    ["acquire nil; acquire nil; lock nil", { model: "mutex" }, /line 5: "f" is "lock"/],
    ["cas 1", {}, /line 1: the value of a cas must be \[expected new\]/],
    ["write 1; cas [:a 1 2]", {}, /line 3: .* With a key, it is \[key expected new\], and reads and writes/],
    ['append "a"; get nil → ["a"]', {}, /line 3: a key with appends must hold a string/],
    ["write 1; read [1 nil] → [1 1]", {}, /line 1: the value is 1; in a history of independent keys/],
    ["write [1 1]; read [1 nil] → [2 1]", {}, /line 3: the result for key 1 is \[2,1\]/],
    ["write 1", { consistencyModels: ["serializable"] }, /"serializable" cannot be checked here/],
  ])("%s with %j is refused", async (steps, question, message) => {
    await expect(verdictOn(inTurn(steps), question)).rejects.toThrow(message);
  });

  it.each([
    ["counter", "add 1; read nil → :fail", "unknown"],
    ["bank", "transfer {:from 0 :to 1 :amount 1}; read nil → :info", "unknown"],
    ["counter", "add [:a 1]; add [:b 1]; read [:b nil] → :fail", "unknown"],
    ["counter", "add [:a 1]; add [:b 1]; read [:b nil] → [:b 1]", "valid"],
  ])("a %s needs a successful read of some key: %s is %s", async (model, steps, verdict) => {
    expect(await verdictOn(inTurn(steps), { model })).toMatchObject({ verdict });
  });

  it.each([
    ["cas-register", "write [1 2]; write [3 4]; read [1 2]", "unknown"],
    ["cas-register", "write [1 2]; write [3 4]; read [3 4]", "valid"],
    ["cas-register", "write [1 2]; write [1 4]; read [1 2]", "invalid"],
    ["cas-register", "write [1 2]; write [3 4]; cas [1 [2 5]]; read [3 4]", "valid"],
    ["counter", "add [1 2]; add [3 4]; read [1 2]", "valid"],
    ["fifo-queue", "enqueue [1 2]; enqueue [3 4]; dequeue [3 4]", "unknown"],
    ["fifo-queue", "enqueue [1 2]; enqueue [3 4]; dequeue [3 nil] → [3 4]", "valid"],
  ])("pairs may be keys or values of a %s, and both readings must agree: %s is %s", async (model, steps, verdict) => {
    expect(await verdictOn(inTurn(steps), { model })).toMatchObject({ verdict });
  });

  it.each(["", "[]", "; nothing", ":nemesis :info :start nil"])("%j has no operations", async (text) => {
    expect(await verdictOn(text)).toMatchObject({
      verdict: "unknown",
      reason: expect.stringContaining("no operations"),
    });
  });

  it("transactions without invocations are concurrent", async () => {
    const text = "{:process 0 :type :ok :value [[:append :x 1]]} {:process 1 :type :ok :value [[:r :x [1 2]]]}";
    expect(await verdictOn(text)).toMatchObject({
      verdict: "invalid",
      notes: [expect.stringContaining("no invocations")],
    });
  });
});

type Event = readonly [process: number, type: string, f: string, value: number | null, time: number];

describe.each<[string, (event: Event) => object]>([
  ["our format", ([process, type, op, value, atUs]) => ({ process, type, op, key: "x", value, atUs })],
  ["Jepsen's", ([process, type, f, value, time]) => ({ process, type, f, value, time })],
])("equal times in %s", (_, fieldsOf) => {
  const textOf = (events: readonly Event[]): string => events.map((each) => JSON.stringify(fieldsOf(each))).join("\n");
  const concurrent = { equalTimes: "concurrent" } as const;
  const writeThenRead = (reader: number, result: number | null): string =>
    textOf([
      [0, "invoke", "write", 1, 1],
      [0, "ok", "write", 1, 2],
      [reader, "invoke", "read", null, 2],
      [reader, "ok", "read", result, 3],
    ]);

  it("an invalid verdict that depends on them names the lines and the option, which makes it valid", async () => {
    const notes = [expect.stringMatching(/same time, such as those in lines 2 and 3.*--equal-times concurrent/)];
    expect(await verdictOn(writeThenRead(1, null))).toMatchObject({ verdict: "invalid", notes });
    expect(await verdictOn(writeThenRead(1, null), concurrent)).toMatchObject({ verdict: "valid", notes: [] });
  });

  it("another contradiction has no such note, and keeps its lines under the option", async () => {
    expect(await verdictOn(writeThenRead(1, 5))).toMatchObject({ verdict: "invalid", notes: [] });
    expect((await verdictOn(writeThenRead(1, 5), concurrent)).operations).toMatchObject([{ invokeLine: 3 }]);
  });

  it("a process's own operations stay in order", async () => {
    expect(await verdictOn(writeThenRead(0, null), concurrent)).toMatchObject({ verdict: "invalid", notes: [] });
  });

  it("a correct history is valid under the option, however a coarse clock has sorted it", async () => {
    const turns = fc.array(fc.nat(2), { minLength: 2, maxLength: 30 });
    await fc.assert(
      fc.property(turns, fc.integer({ min: 2, max: 8 }), async (processes, tick) => {
        const open = new Map<number, Event>();
        let state: number | null = null;
        const events = processes.map((process, at): Event => {
          const time = Math.floor(at / tick);
          const invoked = open.get(process);
          if (invoked === undefined) {
            const event: Event =
              at % 3 === 0 ? [process, "invoke", "write", at, time] : [process, "invoke", "read", null, time];
            open.set(process, event);
            return event;
          }
          open.delete(process);
          state = invoked[3] ?? state;
          return [process, "ok", invoked[2], state, time];
        });
        fc.pre(events.some(([, type]) => type === "ok"));
        const sorted = events.toSorted((a, b) => a[4] - b[4] || a[0] - b[0]);
        expect((await verdictOn(textOf(sorted), concurrent)).verdict).toBe("valid");
      }),
    );
  });
});

it.each([
  ["cas-register", "write 1"],
  ["mutex", "acquire nil"],
  ["kv", 'put "a"'],
  ["counter", "add 1"],
  ["set", "add 1"],
  ["bank", "read nil"],
  ["list-append", "txn [[:append 1 1]]"],
  ["rw-register", "txn [[:w 1 1]]"],
])("given no success, then the verdict of %s is unknown", async (model, call) => {
  for (const outcome of [":fail", ":info"]) {
    const verdict = await verdictOn(inTurn(`${call} → ${outcome}`), { model });
    expect(verdict).toMatchObject({ verdict: "unknown", checks: [{ verdict: "unknown" }] });
  }
});

it("given no success in our own format, then the verdict is unknown", async () => {
  const { verdict, reason } = await verdictOn('{"process":"c","type":"invoke","op":"read","key":"x","atUs":1}');
  expect([verdict, reason]).toEqual(["unknown", expect.stringContaining("No operation completed with ok")]);
});
