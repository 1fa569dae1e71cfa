import { expect, onTestFinished, test } from "vitest";
import { grade, trySeeds } from "./grade.ts";
import { pulse, watchPulse } from "./judge/pulse.ts";
import { findLab } from "./lab-folders.ts";
import { allChecks, type CheckName } from "./labs/checks.ts";
import { bundleOfLab } from "./script/bundle.ts";

const map = '{"version":3,"sources":[],"names":[],"mappings":""}';

const passed = (check: CheckName) => ({ check, isPassed: true, summary: "" });

test("given a file that throws a string, then it is the learner's mistake, not a fault of Adrift", () => {
  expect(grade(allChecks, { code: 'throw "oops";', map }, ["lease-ends"], null)).toEqual({
    problem: expect.stringContaining("The file cannot be loaded: oops"),
    place: null,
  });
});

test.each([
  ["1", "all-orders", [1]],
  ["1", "non-blocking", 2],
  ["12", "acks-0", null],
  ["21", "paxos-one-value", { size: 3, steps: [{ kind: "propose", node: "n1", value: "A" }] }],
  ["22", "transfer-votes", { ids: ["n1", "n2", "n3"], refusing: ["n2"], steps: [] }],
])(
  "given a case that an earlier release has stored for lab %s, then the answer passes %s",
  async (number, check, again) => {
    const lab = findLab(number);
    const answer = await bundleOfLab(lab, `answer/${lab.file}`);
    expect(grade(allChecks, answer, [check], { check, again })).toMatchObject({ failure: null });
  },
);

test("given a function that throws a string, then its check fails", () => {
  const code = 'exports.leaseUntil = () => { throw "oops"; };';
  expect(grade(allChecks, { code, map }, ["lease-ends"], null)).toMatchObject({
    failure: { problem: expect.stringContaining("n1 stopped with an error: oops") },
  });
});

test("given threads with more orders of steps than are tried, then the result does not speak of all orders", () => {
  const code = `exports.default = function* ({ load, add, store, lock, unlock }) {
    for (const name of "abcdef") yield load(name);
    yield lock();
    yield store("counter", yield add(yield load("counter"), 1));
    yield unlock();
  };`;
  expect(grade(allChecks, { code, map }, ["all-orders"], null)).toMatchObject({
    failure: null,
    results: [{ summary: expect.stringMatching(/^right in [\d,]+ orders/) }],
  });
});

test("given code that fails only in a random case, then its mistake is reported as in a small one", () => {
  const code = `exports.leaseUntil = (startedAt, answeredAt, electionTimeout, drift) => {
    if (electionTimeout % 50 !== 0) return "soon";
    return startedAt + (electionTimeout * (1 - drift)) / (1 + drift);
  };`;
  const bundle = { code, map };
  expect(grade(allChecks, bundle, ["lease-ends"], null)).toMatchObject({ failure: null });
  expect(trySeeds(allChecks, bundle, [passed("lease-ends")])).toMatchObject({
    failure: { problem: expect.stringContaining('`leaseUntil` returned "soon"') },
  });
});

test.each([
  ["a variable of the module", "let shared = null;", "shared"],
  ["a property of globalThis", "", "globalThis.shared"],
  ["an undeclared variable", "", "shared"],
])("given a register that keeps its value in %s, then the nodes do not share it", (_name, declaration, variable) => {
  const code = `${declaration} exports.default = () => ({
    write(value, then) { ${variable} = value; then(); },
    read: (then) => then(${variable} ?? null),
  });`;
  expect(grade(allChecks, { code, map }, ["majority"], null)).toMatchObject({
    failure: { problem: expect.stringMatching(/old value|shared is not defined/) },
  });
});

test("given a clock without its functions, then it is the learner's mistake, not a fault of Adrift", () => {
  expect(grade(allChecks, { code: "exports.lamport = () => ({});", map }, ["lamport"], null)).toMatchObject({
    failure: { problem: 'n1 stopped with an error: The function "tick" is missing in what "lamport" returns.' },
  });
});

test("given two nodes that answer each other endlessly, then the run ends and names that", () => {
  const code = `exports.default = (node) => ({
    broadcast() { node.send(node.ids.find((id) => id !== node.id), { type: "ping" }); },
    ping(_, { src }) { node.send(src, { type: "ping" }); },
  });`;
  expect(grade(allChecks, { code, map }, ["best-effort"], null)).toMatchObject({
    failure: { problem: expect.stringContaining("never stop sending") },
  });
});

test.each([
  ["1", "all-orders", "default", "true", "(function* () {})()"],
  ["15", "lamport", "lamport", "true", "{ tick: () => 0, receive: () => 0 }"],
  ["17", "counter", "counter", "given[0].ids.length === 12", "{ ...right(...given), value: () => -1 }"],
  ["21", "paxos-one-value", "default", "true", '(given[1]("Z"), right(...given))'],
  ["21", "paxos-repeats", "default", "given[0].ids.length === 5", '(given[1]("Z"), right(...given))'],
  ["22", "transfer-votes", "shard", "true", "{ ...right(...given), commit: () => given[1].abort() }"],
  ["18", "consistent", "default", "true", "{ broadcast() {}, receive() {} }"],
] as const)(
  "given code for lab %s that fails only once, then it does not pass",
  async (number, check, name, when, wrong) => {
    const lab = findLab(number);
    const answer = await bundleOfLab(lab, `answer/${lab.file}`);
    if ("problem" in answer) throw new Error(answer.problem);
    // All instances share `Math`, so a counter there stands for bad luck with `crypto`.
    const code = `${answer.code}
    const right = module.exports.${name};
    Math.calls ??= 0;
    module.exports = { ...module.exports, ${name}: (...given) => (${when} && Math.calls++ < 2 ? ${wrong} : right(...given)) };`;
    expect(grade(allChecks, { code, map }, [check], null)).toMatchObject({ failure: { check } });
  },
);

test("given a thread that never finishes in only one run, then both checks report it", () => {
  const code = `Math.calls ??= 0;
  exports.default = function* ({ load, compareAndSwap }) {
    const isStuck = Math.calls++ < 2;
    for (;;) {
      const old = yield load("counter");
      if (!isStuck && (yield compareAndSwap("counter", old, old + 1))) return;
    }
  };`;
  const failed = { failure: { problem: expect.stringContaining("finishes") } };
  expect.soft(grade(allChecks, { code, map }, ["non-blocking"], null)).toMatchObject(failed);
  expect(trySeeds(allChecks, { code, map }, [passed("all-orders")])).toMatchObject(failed);
});

test.each(["crypto.randomUUID()", "crypto.getRandomValues(new Uint32Array(4)).join()"])(
  "given ids from %s, then a slow broadcast passes, and one that is wrong for a single id fails",
  (id) => {
    const bundleWith = (mistake: string) => ({
      map,
      code: `const seen = new Set();
      exports.default = ({ ids, send, after }, deliver) => ({
        broadcast({ message }) {
          const id = ${id};
          ${mistake}
          for (const to of ids) send(to, { type: "tell", id, message });
        },
        tell({ id, message }) {
          if (!seen.has(id)) after(3_000, () => deliver(message));
          seen.add(id);
        },
      });`,
    });
    expect(grade(allChecks, bundleWith(""), ["best-effort"], null)).toMatchObject({ failure: null });
    const wrong = bundleWith('if (id === (Math.unlucky ??= id)) deliver("invented");');
    expect(grade(allChecks, wrong, ["best-effort"], null)).toMatchObject({
      failure: { problem: expect.stringContaining("invented") },
    });
  },
);

test.each(["2", "19", "21"])(
  "given a check of lab %s that takes too long, then it ends with a line",
  async (number) => {
    const lab = findLab(number);
    const answer = await bundleOfLab(lab, `answer/${lab.file}`);
    const lateBeat = pulse.beats + 10;
    // The clock jumps between two runs, so that no single run seems slow.
    watchPulse({ workedMs: () => (pulse.beats < lateBeat ? 0 : 121_000), onPulse() {} });
    onTestFinished(() => watchPulse(null));
    expect(grade(allChecks, answer, [lab.checks[0].check], null)).toEqual({
      problem: expect.stringContaining("more than 120 s"),
      place: expect.stringContaining(lab.file),
    });
  },
);
