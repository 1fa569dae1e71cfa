import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { bundle } from "../../../course/script/bundle.ts";
import { lastChangeBefore } from "./changes.ts";
import { ask, lastTurn, played, withoutProbed } from "./played.fixture.ts";
import { hasVariables } from "./variables.tsx";
import { stateAt, subjectOf } from "./view.ts";

const turnOf = (...given: Parameters<typeof played>) => lastTurn(played(...given));

test("the last change of a value is the step that has set it or a part of it, and at first the start", () => {
  const source = `export default () => {
    const state = { match: { n2: 0 }, term: 0 };
    return { ack() { state.match.n2 += 1; }, vote() { state.term += 1; } };
  };`;
  const { steps } = played(source, [ask("ack"), ask("vote"), ask("vote")]);
  const inputBefore = (at, ...path) => {
    const { input } = steps[lastChangeBefore(steps, at, "n1", ["state", ...path])].turn;
    return input.label ?? input;
  };
  expect([inputBefore(steps.length, "match", "n2"), inputBefore(steps.length, "match")]).toEqual(["ack", "ack"]);
  expect(inputBefore(steps.length)).toBe("vote");
  expect(inputBefore(lastChangeBefore(steps, steps.length, "n1", ["state", "match"]), "match")).toBe("start");
});

describe("the state", () => {
  test("has the variables of the node's function and of its file, without functions, imports and the node", () => {
    const { state, changes } = turnOf(`
      import { errorCodes } from "adrift-raft/node";
      export let starts = 0;
      export default function (node) {
        starts += 1;
        const handlers = { go() { votes.add("n2"); next.set("n2", 2); helper(); } };
        const helper = () => errorCodes;
        const votes = new Set([node.id])
        const next = new Map<unknown, number>([["n2", 3], ["1", 0], [1, 0]]) // no semicolon
        let unused;
        return handlers;
        let never = 1;
      }`);
    expect(state).toEqual({
      votes: 'Set {"n1", "n2"}',
      next: 'Map {n2: 2, "1": 0, 1: 0}',
      unused: "undefined",
      starts: "1",
    });
    expect(changes).toEqual(['votes: Set {"n1"} → Set {"n1", "n2"}', "next[n2]: 3 → 2"]);
  });

  test("has private, inherited and static fields, also of an instance that no variable holds", () => {
    const { state, changes } = turnOf(`
      class Base { #term = 1; get #hidden() { throw 1; } raise() { this.#term += 1; } }
      class Server extends Base {
        static #count = 0;
        constructor(private node) { super(); this.role = "follower"; }
        go() { this.raise(); Server.#count += 1; }
      }
      export default (node) => new Server(node);`);
    expect(state).toEqual({ this: 'Server {role: "follower", #term: 2}', Server: "{#count: 1}" });
    expect(changes).toEqual(["this.#term: 1 → 2", "Server.#count: 0 → 1"]);
  });

  test("has what factories and callbacks have captured, for each of their calls", () => {
    const { state, changes } = turnOf(`
      function createPeer(id) { let next = 1; const scratch = 0; return { advance() { next += 1; }, get next() { return next; } }; }
      function createNode({ ids }) {
        const peers = ids.map(createPeer);
        let onReply = null;
        return { go() { peers[1].advance(); let replies = 0; onReply = () => replies++; } };
      }
      export default (node) => createNode(node);`);
    expect(state).toEqual({ peers: "[{next: 1}, {next: 2}]", onReply: "function {replies: 0}" });
    expect(changes).toEqual(["peers[1].next: 1 → 2", "onReply: null → function {replies: 0}"]);
  });

  test("shows that two followers share an object, and ends at cycles", () => {
    const { state, changes } = turnOf(`export default () => {
      const ring = { size: 1 };
      ring.self = ring;
      const peers = new Map(((start) => [["n2", start], ["n3", start]])({ next: 3 }));
      return { go() { peers.get("n3").next -= 1; ring.size += 1; } };
    };`);
    expect(state).toEqual({
      ring: "{size: 2, self: same object as ring}",
      peers: "Map {n2: {next: 2}, n3: same object as peers[n2]}",
    });
    expect(changes).toEqual(["ring.size: 1 → 2", "peers[n2].next: 3 → 2", "peers[n3].next: 3 → 2"]);
  });

  test("has timers in a few words", () => {
    const source = `export default ({ after }) => {
      const [first, second, third] = [10, 20, 30].map((ms) => after(ms, () => second.cancel()));
      return {};
    };`;
    const { state } = turnOf(source, [{ kind: "timer", node: "n1" }]);
    expect(state).toEqual({ first: "10 ms timer, fired", second: "20 ms timer, cancelled", third: "30 ms timer" });
  });

  test("is cut if it is large, and shares what has not changed", () => {
    const trace = played(`export default () => {
      const log = Array.from({ length: 50_000 }, (_, index) => ({ index }));
      const sparse = new Array(4e9), text = "x".repeat(1e6);
      let chain = null;
      for (let at = 0; at < 50_000; at += 1) chain = { chain };
      return { go() { log.push({ index: -1 }); } };
    };`);
    const { state, changes, view, variables } = lastTurn(trace);
    expect(state["log"]).toMatch(/^\(50,001 items\) \[…, .*\{index: -1\}\]$/);
    expect(changes).toEqual(["log[50000]: none → {index: -1}"]);
    expect([view.at(["log", "0", "index"]), view.at(["log", "49900", "index"])]).toEqual(["0", "49900"]);
    expect(JSON.stringify(variables?.state).length).toBeLessThan(50_000);
    const chainOf = (entries = variables?.state) => entries?.find(({ key }) => key === "chain");
    expect(chainOf()).toBe(chainOf(variables?.before));
  });

  test("outlasts a crash, so that a restart shows what was lost", () => {
    const source = "export default () => { let round = 0; return { go() { round += 1; } }; };";
    const trace = played(source, [ask("go"), { kind: "crash", node: "n1" }, { kind: "restart", node: "n1" }]);
    const crash = trace.steps.findIndex(({ text }) => text === "n1 crashes.");
    expect(subjectOf(trace.steps, crash, ["n1", "n2"])).toBe("n1");
    expect(["n1", "n2"].map((node) => stateAt(trace.steps, crash, node)?.[0]?.value)).toEqual(["1", "0"]);
    expect(stateAt(trace.steps, 0, "n2")).toBeUndefined();
    expect(lastTurn(trace).changes).toEqual(["round: 1 → 0"]);
  });

  test("of a start that throws has the variables up to there", () => {
    const { state, error } = turnOf("export default () => {\nlet a = 1;\nlet b = c;\nlet c = 2; };", []);
    expect(state).toEqual({ a: "1" });
    expect(error).toEqual({ text: expect.stringContaining("before initialization"), place: "own.ts:3" });
  });
});

describe("a turn", () => {
  const source = `class Server {
      term = 0;
      isNewer(term) {
        return term > this.term;
      }
      onVote({ term }, src) {
        const granted =
          this.isNewer(term);
        if (!granted) {
          return;
        }
        for (const step of [1, 2]) this.term += step;
      }
    }
    const guarded = (handler) => (body, request) => {
      handler(body, request);
      console.log("done");
    };
    export default () => {
      const server = new Server();
      return { go: guarded((body, { src }) => server.onVote(body, src)) };
    };`;

  test("has the lines that ran, and leads to the method that decided", () => {
    const { ranLines, lines, locals } = turnOf(source, [ask("go", { term: 4 })]);
    expect(ranLines).toEqual([3, 4, 6, 7, 8, 9, 12, 15, 16, 17, 21]);
    expect(lines).toEqual([6, 12, "own.ts"]);
    expect(locals[0]).toEqual([
      "onVote",
      { granted: "true", step: "2", term: "4", src: '"c1"', this: "Server {term: 3}" },
    ]);
    expect(locals.at(-1)).toMatchObject(["isNewer", { term: "4", return: "true" }]);
  });

  test("names the lines whose branch was not taken", () => {
    const { ranPartly } = turnOf(`export default () => ({ go({ type }) {
      if (type === "go") console.log(1);
      if (type === "stop") console.log(2);
      if (type === "stop") { console.log(3); }
      if (type === "stop") {
        console.log(4);
      } else if (type === "wait") console.log(5);
      if (type === "go") console.log(6); else console.log(7);
    } });`);
    expect(ranPartly).toEqual(["own.ts:3", "own.ts:4", "own.ts:7"]);
  });

  test("of a program in several files has the lines of each, also for an error", async () => {
    const folder = mkdtempSync(join(tmpdir(), "adrift-variables-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(
      join(folder, "log.ts"),
      "export function last(log) {\n  const at = 1;\n  return log[at]\n    .term;\n}\n",
    );
    writeFileSync(
      join(folder, "main.ts"),
      'import { last } from "./log.ts";\nexport default () => {\n  const log = [];\n  return { go: () => last(log) };\n};\n',
    );
    const compiled = await bundle(folder, "main.ts");
    if ("problem" in compiled) throw new Error(compiled.problem);
    const trace = played(compiled);
    const { state, ran, lines } = lastTurn(trace);
    expect(state).toEqual({ log: "[]" });
    expect(ran?.toSorted()).toEqual(["log.ts:1", "log.ts:2", "log.ts:3", "log.ts:4", "main.ts:4"]);
    expect(lines).toEqual([1, 4, "log.ts"]);
    expect(withoutProbed(trace)).toEqual(played(compiled, undefined, false));
  });
});

test.each([
  ["the parser does not understand", "do {} while (false) 1;"],
  ["uses the name of a probe", "let adriftScope1;"],
])("a script that %s has its run without variables", (_reason, code) => {
  const trace = played(`${code}\nexport default () => ({ go: () => ({}) });`);
  expect(hasVariables(trace)).toBe(false);
  expect(trace.steps.at(-1)?.turn?.sent).toMatchObject([{ label: "go_ok" }]);
});

describe("looking", () => {
  test("runs none of the learner's code", () => {
    const trace = played(
      `export default () => {
      let runs = 0;
      const count = () => void (runs += 1);
      const traps = new Proxy({}, { get: (_, name) => (...given) => (count(), Reflect[name](...given)) });
      class Tricky extends Map {
        get size() { count(); return 0; }
        get [Symbol.toStringTag]() { count(); return ""; }
        static get name() { count(); return ""; }
        entries() { count(); }
        forEach() { count(); }
        [Symbol.iterator]() { count(); }
      }
      const map = new Tricky([["a", 1]]);
      const plain = { get secret() { count(); }, toJSON: count, toString: count, [Symbol.toPrimitive]: count, shown: 1 };
      const list = Object.defineProperty([0], 0, { get: count });
      const proxy = new Proxy(new Proxy({ term: 1 }, traps), traps);
      const heir = Object.create(proxy), callable = new globalThis.Proxy(count, traps);
      const revoked = ((made) => (made.revoke(), made.proxy))(Proxy.revocable([2], traps));
      const keyed = new Map([[plain, proxy]]);
      return { go: () => ({ runs }), give() { const local = proxy; return [local].length && undefined; } };
    };`,
      [ask("give"), ask("go")],
    );
    const { state, sent } = lastTurn(trace);
    expect(sent[0]?.content).toContain('"runs":0');
    expect(state).toMatchObject({
      map: "{a: 1}",
      plain: "{shown: 1}",
      list: "[getter]",
      proxy: "{term: 1}",
      revoked: "[2]",
    });
  });

  test.each([
    "const f = () => {}, o = { g: () => {} }; let h; h = function () {}; return { names: [f.name, o.g.name, h.name] };",
    "let a = null; a &&= () => 1; return { a, keys: Reflect.ownKeys(new (class { #b = 1; c = 2 })()) };",
    "let n = 0\nrows: for (var i = 0; i < 3; i++) for (const j of [1, 2]) { if (j > 1) continue rows\nelse n += j }\nreturn { n, i }",
    "switch (body.type) { case 'go': const a = 1; default: if (a) break; else return; } do var b = 2; while (!b); return { b };",
    "try { throw 'x'; } catch (error) { return { error }; } finally { console.log((() => (1, 2))()); }",
    "function* count(from = (() => 1)()) { yield from; return 2; } return { all: [...count()], sum: ((a) => (b) => a + b)(1)(2) };",
    "class A { constructor() { return { a: 1 }; } } class B extends A { b = 2; static { B.c = 3; } } return { ...new B(), c: B.c };",
    "const same = {}; class A { constructor() { return same; } } class B extends A {} new B(); new B(); return {};",
    "return\n1;",
    "({ a() {} })[body.type]();",
    "const { a: { b } } = { c() {} };",
    "const peers = new Map();\npeers.get('n2').next = 1;",
    "const helper = () =>\nlater;\nhelper();\nconst later = 1;",
    "class A extends Object { constructor() {\nthis.a = 1; } }\nnew A();",
    "const down = (n) =>\ndown(n + 1);\ndown(0);",
    "for (;;) {\nconst a = 1; }",
    "\nthrow 'text';",
  ])("leaves the run of %j as it is", (code) => {
    const source = `export default () => ({ go(body) { ${code} } });`;
    const trace = played(source);
    expect(lastTurn(trace).ranLines).toContain(1);
    expect(withoutProbed(trace)).toEqual(played(source, undefined, false));
  });
});
