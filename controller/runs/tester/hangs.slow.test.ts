/** `adrift test --model` and requests without an answer. */

import { describe, expect, test } from "vitest";
import { createModelRuns } from "./model-runs.fixture.ts";

const runs = createModelRuns();

const model = `export default { initial: null, step: (state) => ({ state }) };
export const generate = (random) => ({ type: random.pick(["work", "look"]) });\n`;

/** `work` decides when to call `reply`. A heartbeat runs beside it. */
const program = (work: string, { beat = "", handlers = "" } = {}) => `export default (node) => {
  const tick = () => { ${beat}; node.after(500, tick); };
  tick();
  let [count, freeMs] = [0, 0];
  const bootMs = node.nowMs;
  return {
    look: () => ({}),
    work(body, message) {
      const reply = () => node.send(message.src, { type: "work_ok", in_reply_to: body.msg_id });
      count += 1;
      ${work};
    },
    ${handlers}
  };
};`;
const peers = { beat: 'for (const to of node.ids) node.send(to, { type: "beat" })', handlers: "beat() {}," };

describe("a request that hangs is a failure", () => {
  test("without faults, where the report shows the first one, and the run replays", async () => {
    const { wrong } = await runs.test(model, program("if (count < 3) reply()"));
    expect(wrong).toMatchObject({ name: "liveness", calls: [{ request: { type: "work" }, answer: null }] });
    expect(wrong.reason).toMatch(/n0 never answered “work”.*mayWait/);
    expect((await runs.run("replay latest")).status).toBe(0);
  });

  test.each([
    ["just before the end", "if (node.nowMs < 9_700) reply()", ""],
    ["before the faults", "if (bootMs > 0 || count !== 2) reply()", "--nemesis crash"],
    ["before a pause", "if (count !== 2) reply()", "--nemesis pause"],
    ["only after a restart", "if (bootMs === 0 || count !== 2) reply()", "--nemesis crash"],
    ["under all faults", "if (count < 20) reply()", "--nemesis all --time-limit 12 --rate 20"],
  ])("%s", async (_, work, options) => {
    expect((await runs.test(model, program(work), options)).wrong?.name).toBe("liveness");
  });

  test("in a cluster under faults, if it also hangs without them", async () => {
    const options = "--node-count 3 --nemesis partition,crash";
    const { wrong, faults } = await runs.test(model, program("if (count < 5) reply()", peers), options);
    expect([wrong?.name, faults]).toEqual(["liveness", []]);
  });

  test("among the final reads", async () => {
    const reads = 'export const finalReads = () => [{ type: "work" }];';
    const { wrong } = await runs.test(model + reads, program("if (node.nowMs < 12_000) reply()"));
    expect(wrong).toMatchObject({ name: "liveness", calls: [{ isFinal: true }] });
  });
});

describe("a correct program is valid", () => {
  test.each([
    ["with answers long after the timeout", "node.after(count % 5 === 0 ? 45_000 : 1, reply)", ""],
    [
      "with a backlog of two minutes",
      "freeMs = Math.max(freeMs, node.nowMs) + (count < 3 || count > 15 ? 1 : 9_000); node.after(freeMs - node.nowMs, reply)",
      "",
    ],
    [
      "with slow answers that crashes cut off",
      "node.after(count % 3 === 0 ? 4_000 : 1, reply)",
      "--nemesis crash,pause --runs 3",
    ],
  ])("%s", async (_, work, options) => {
    expect((await runs.test(model, program(work), options)).verdict).toBe("valid");
  });

  test("if its requests queue behind one whose message was lost, and it need not recover", async () => {
    const work = 'queue.push(reply); if (queue.length === 1) node.send("n0", { type: "ask" })';
    const handlers = `ask: (_, { src }) => void node.send(src, { type: "grant" }),
      grant() { queue.shift()?.(); if (queue.length > 0) node.send("n0", { type: "ask" }); },`;
    const text = `const queue = [];\n${program(work, { handlers })}`;
    const options = "--node-count 3 --nemesis partition";
    const { verdict, figures } = await runs.test(`${model}export const mustRecover = false;`, text, options);
    expect(figures.info).toBeGreaterThan(0);
    expect(verdict).toBe("valid");
    expect((await runs.test(model, text, options)).wrong.name).toBe("liveness");
  });

  test("if mayWait names the requests that wait, and its run replays", async () => {
    const mayWait = 'export const mayWait = ({ type }) => type === "work";';
    expect((await runs.test(model + mayWait, program("if (count < 3) reply()", peers))).verdict).toBe("valid");
    expect((await runs.run("replay latest")).status).toBe(0);
  });
});

describe("with --runs, a valid test goes on", () => {
  test("until it has tried each kind of fault that applies, and stores the run that was asked for", async () => {
    const options = "--node-count 2 --nemesis all --time-limit 1 --rate 10 --seed 7";
    const { verdict, evidence, seed, runs: count } = await runs.test(model, program("reply()", peers), options);
    expect([verdict, seed, count > 1]).toEqual(["valid", 7, true]);
    expect(evidence.untried).toEqual(["disk-full", "clock-drift", "bit-rot", "lost-flush", "lie"]);
    expect((await runs.run("replay latest")).status).toBe(0);
  });

  test("without restarts, and so finds what a restart hides", async () => {
    const lossy = program("if (bootMs > 0 || count !== 2) reply()");
    const { wrong, faults } = await runs.test(model, lossy, "--nemesis crash --runs 1");
    expect([wrong?.name, faults]).toEqual(["liveness", []]);
    expect((await runs.run("replay latest")).status).toBe(0);
  });
});

test("the stored history has the requests to a dead node as failed", async () => {
  const { figures } = await runs.test(model, program("reply()"), "--nemesis crash --runs 1");
  expect(figures.fail).toBeGreaterThan(0);
  expect(figures.info).toBe(0);
  const { out } = await runs.run("check runs/latest/history.jsonl --model model.mjs");
  expect(out).toContain(`${figures.fail} failed`);
});
