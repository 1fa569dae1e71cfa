import { describe, expect, it } from "vitest";
import { createRandom } from "../../device/random.ts";
import { type MachineOptions, type StateMachine, simulateMachine } from "../harness.ts";

type State = { sum: number; hidden: number };
type Counter = StateMachine<number, null, unknown, { sum: number }>;
type Change = (state: State) => Partial<Counter>;

function counter(change: Change = () => ({}), state: State = { sum: 0, hidden: 0 }): Counter {
  return {
    apply: (amount) => (state.sum += amount),
    query: () => state.sum,
    snapshot: () => ({ sum: state.sum }),
    restore: (snapshot) => Object.assign(state, snapshot),
    ...change(state),
  };
}

function play(create: () => Counter, options: MachineOptions = {}) {
  const bench = simulateMachine(create, { boards: 3, ...options });
  bench.call({ command: 1 });
  bench.startClients(() => (bench.random.chance(1, 3) ? { query: null } : { command: 1 }));
  bench.advance("1s");
  bench.powerCut(bench.expectOneLeader().board);
  bench.advance("2s");
  bench.healAll();
  bench.advance("1s");
  bench.rest();
  bench.expectAgreement();
  return bench;
}

describe("given a correct machine", () => {
  it("then each command counts once, a board gets a snapshot, and the seed repeats the calls", () => {
    const events = new Set<string>();
    const bench = play(counter, { onEvent: (each) => each.kind === "board" && events.add(each.event.type) });
    expect(events).toContain("snapshotReceived");
    expect(bench.calls).toEqual(play(counter).calls);
    const commands = bench.calls.filter(({ input }) => input !== null).length;
    expect(commands).toBeGreaterThan(100);
    bench.advance("1s");
    expect(bench.call({ query: null }).output).toBe(commands);
  });

  it("then the order of keys does not count, and an answer may be undefined", () => {
    const change: Change = (state) => ({
      apply: () => void state.sum++,
      restore: ({ sum }) => Object.assign(state, { sum, hidden: 1 }),
      snapshot: () => (state.hidden ? { sum: state.sum, é: "😀" } : { é: "😀", sum: state.sum, no: undefined }),
    });
    expect(play(() => counter(change)).call({ command: 1 })).toMatchObject({ outcome: "ok", output: undefined });
  });

  it("when no board is reachable, then the outcome of a command is unknown, and a query fails", () => {
    const bench = simulateMachine(counter, { timeout: "2s" });
    bench.call({ command: 1 });
    bench.cut(...bench.boards);
    bench.call({ command: 1 });
    bench.call({ query: null });
    expect(bench.calls.map(({ outcome }) => outcome)).toEqual(["ok", "info", "fail"]);
  });

  it("then mistyped settings are refused", () => {
    expect(() => simulateMachine(counter())).toThrow("not a machine");
    expect(() => simulateMachine(counter, { nodes: 3 })).toThrow('no setting "nodes"');
    expect(() => simulateMachine(counter, { replica: { snapshotAfter: 3 } })).toThrow("snapshotAfterEntries");
    expect(() => simulateMachine(counter).noise({ loss: 0.05 })).toThrow("lossPpm");
    expect(() => simulateMachine(counter).random.chance(0.3)).toThrow("two whole numbers");
  });

  it("then a malformed request is refused", () => {
    const bench = simulateMachine(counter);
    expect(() => bench.call({ command: 1, query: null })).toThrow("A request is either");
    expect(() => bench.call({ command: Number.NaN })).toThrow("NaN is not JSON");
  });
});

describe("given a wrong machine, then the error names the cause", () => {
  const random = createRandom(1);

  it.each<[string, Change, RegExp]>([
    ["a random answer", () => ({ apply: () => random.between(0, 1e9) }), /^Two machines differ.*\n.*apply\(1\)/],
    [
      "a field that the snapshot omits",
      (state) => ({ apply: () => state.hidden++ }),
      /^A restored.*\n.*answer to apply/,
    ],
    [
      "one that only queries read",
      (state) => ({ apply: () => void state.hidden++, query: () => state.hidden }),
      /^A restored.*\n.*answer to query/,
    ],
    ["a field that is not restored", () => ({ restore: () => undefined }), /^A restored.*\n.*after restore/],
    [
      "a restore that adds to the state",
      (state) => ({ restore: ({ sum }) => (state.sum += sum) }),
      /on a used machine/,
    ],
    [
      "a cache that survives a restore",
      (state) => ({
        apply: () => void Object.assign(state, { sum: state.sum + 1, hidden: 0 }),
        query: () => (state.hidden ||= state.sum),
      }),
      /such as a cache.*\n.*answer to query/,
    ],
    ["a snapshot that is the live state", (state) => ({ snapshot: () => state }), /deep copy/],
    ["a query that changes the state", (state) => ({ query: () => state.sum++ }), /^query\(\) must not change/],
    [
      "one that changes an omitted field",
      (state) => ({ query: () => void state.hidden++, apply: () => state.hidden }),
      /^A board's.*query\(\) changes/,
    ],
    ["a Map in a snapshot", ({ sum }) => ({ snapshot: () => ({ sum, all: new Map() }) }), /^snapshot.*Map in "all"/],
    ["an asynchronous apply", () => ({ apply: async () => 1 }), /^apply.*Promise is not JSON/],
  ])("%s", (_, change, message) => {
    expect(() => play(() => counter(change))).toThrow(message);
  });

  it("state that all machines share", () => {
    const shared = { sum: 0, hidden: 0 };
    expect(() => play(() => counter(undefined, shared))).toThrow("Machines share a variable");
  });

  it.each(["apply", "query", "snapshot", "restore"])("%s throws", (method) => {
    const cause = new Error("Oops");
    const fail = () => {
      throw cause;
    };
    const message = expect.stringMatching(`^${method}.* failed: Oops \\(seed 1, at`);
    expect(() => play(() => counter(() => ({ [method]: fail })))).toThrow(expect.objectContaining({ message, cause }));
  });
});
