import { expect, test } from "vitest";
import { grade } from "../../course/grade.ts";
import { answerTo } from "../../course/judge/answer.ts";
import { raftRules } from "../../course/labs/19-your-own-raft/raft-rules.ts";
import { allChecks, type CheckName } from "../../course/labs/checks.ts";
import { Playground } from "../../course/play/playground.ts";
import { raftOf } from "../../tester/stages/raft.fixture.ts";
import { Player } from "./player.ts";
import { answerOf, bundleOf, labs, playAtRandom } from "./playing.fixture.ts";
import { playedWords } from "./screen/played-words.ts";

const playable = labs.flatMap(({ number, checks }) =>
  checks.slice(-1).flatMap(({ check }) => (allChecks[check].playing ? { number, check } : [])),
);

/** A player whose judge runs in this process, and the verbs of its user. */
async function open(source: string, check: CheckName, { isGraded = false } = {}) {
  const player = new Player({ ask: async (job) => structuredClone(answerTo(job, allChecks)).answer, close() {} });
  const bundle = bundleOf(source);
  await player.show({ bundle, check, failure: isGraded ? grade(allChecks, bundle, [check], null).failure : null });
  const trace = () => player.trace.value;
  const choicesAt = (id: string) => trace().choices.nodes.find(({ node }) => node === id);
  return {
    player,
    trace,
    edit: (edited: string) => player.show({ bundle: bundleOf(edited), check, failure: null }),
    /** Each line is an action and its node: `pull n1`, `ask n1 read`, or `drop n1` for the first message to n1. */
    async play(...lines: string[]) {
      for (const [kind, node, word = ""] of lines.map((line) => line.split(" "))) {
        const message = trace().choices.messages.find(({ to }) => to === node)?.id;
        if (kind === "ask") await player.act(choicesAt(node).requests.find(({ label }) => label.includes(word)).action);
        else await player.act(["deliver", "drop", "delay"].includes(kind) ? { kind, message } : { kind, node });
      }
    },
  };
}

test.each(playable)("lab $number has an ordinary run, and no action accuses its answer", async ({ number, check }) => {
  const { steps, problem } = (await open(answerOf(number), check)).trace();
  expect(problem).toBeUndefined();
  expect(steps.some(({ turn }) => turn?.input.from && turn.lines)).toBe(true);
  const bundle = bundleOf(answerOf(number));
  for (let seed = 1; seed <= 5; seed += 1)
    expect(playAtRandom(allChecks[check], bundle, seed, 120).problem, `seed ${seed}`).toBeUndefined();
});

test.each([19, 23])("lab %i: random play changes leaders and commits writes, and does not accuse the answer", (lab) => {
  const { check } = playable.find(({ number }) => number === lab);
  for (const seed of [1, 3]) {
    const { steps, problem } = playAtRandom(allChecks[check], bundleOf(answerOf(lab)), seed, 120, undefined, 12);
    const leaders = steps.flatMap(({ panels }) =>
      panels.filter(({ look }) => look === "strong").map(({ name }) => name),
    );
    const commits = steps.flatMap(({ messages }) => messages.filter(({ content }) => content?.includes("write_ok")));
    expect(problem).toBeUndefined();
    expect(new Set(leaders).size).toBe(3);
    expect(commits.length).toBeGreaterThan(2);
  }
});

test.each(playable)("lab $number has an ordinary run for each earlier check too", async ({ number }) => {
  for (const { check } of labs.find((lab) => lab.number === number).checks.slice(0, -1))
    expect((await open(answerOf(number), check)).trace().choices, check).toBeDefined();
});

test.each([
  [7, "reads-later", "late-snapshot"],
  [15, "does-not-merge", "vector"],
  [17, "removes-similar-items", "list"],
  [19, "votes-twice", "raft-elect"],
  [21, "keeps-its-own-value", "paxos-one-value"],
  [22, "guesses-abort", "transfer-network"],
  [23, "answers-ok-again", "raft-retry"],
] as const)(
  "lab %i: the run that %s is the same when taken over, and passes after the fix",
  async (lab, bug, check) => {
    const { player, trace, edit } = await open(answerOf(lab, `wrong/${bug}.patch`), check, { isGraded: true });
    const turns = () => trace().steps.flatMap(({ turn }) => turn ?? []);
    const failed = { turns: turns(), problem: trace().problem };
    await player.takeOver(trace().steps.length - 1);
    expect({ turns: turns(), problem: trace().problem }).toEqual(failed);
    await edit(answerOf(lab));
    expect(trace().problem).toBeUndefined();
  },
);

test.each([
  [11, "risks-one-order", "no-lost-order", "ask n1 order,delay n2,delay n3,crash n1,ask n2,run", /1 answered order/],
  [19, "votes-twice", "raft-elect", "timer n0,timer n1,deliver n2,deliver n2", /n2 votes for n1 in term 1/],
  [19, "reads-locally", "raft-split", "timer n0,run,pull n0,timer n1,run,ask n1 write,run,ask n0 read", /linearizable/],
  [21, "keeps-its-own-value", "paxos-one-value", "pull n3,ask n1 A,run,plug n3,ask n3 B,run", /n3 decides "B", but/],
  [22, "guesses-abort", "transfer-network", "ask n1,next,next,next,next,delay n3,next,timer n3", /Only a part/],
] as const)("lab %i: code that %s is caught by hand", async (lab, bug, check, actions, problem) => {
  const { player, trace, play, edit } = await open(answerOf(lab, `wrong/${bug}.patch`), check);
  await player.takeOver(0);
  await play(...actions.split(","));
  expect(trace().problem).toMatch(problem);
  await edit(answerOf(lab));
  expect(trace().problem).toBeUndefined();
});

test("given a run that is stuck, then taking it over does not hide its failure", async () => {
  const { player, trace } = await open("export default () => ({});", "raft-elect", { isGraded: true });
  const { problem, steps } = trace();
  await player.takeOver(steps.length - 1);
  expect(trace().problem).toBeUndefined();
  const grade = { results: [], failure: { check: "raft-elect", problem } };
  const { text, advice } = playedWords(trace(), { checks: [], origin: player.origin, grade });
  expect(`${text} ${advice}`).toMatch(/still fails.*every node reports/);
});

test("given a Raft that reads by lease, then a stale read after early timers names the skewed clocks", () => {
  const ids = ["n0", "n1", "n2"];
  const rules = raftRules(raftOf({ hasNoOp: true, reads: "lease" }), ids, "split");
  const playground = new Playground(rules, { ids, seed: 1, moves: [{ kind: "run" }, { kind: "run" }] });
  const leaders = () => playground.recording.panels.filter(({ look }) => look === "strong").map(({ name }) => name);
  const take = (action) => {
    playground.take(action);
    while (playground.choices.messages.length > 0) playground.take({ kind: "next" });
  };
  const ask = (node, at) => take(playground.choices.nodes[ids.indexOf(node)].requests[at].action);
  const [old] = leaders();
  expect(playground.skewed).toEqual([]);
  take({ kind: "pull", node: old });
  for (let at = 0; at < 200 && leaders().length < 2; at += 1)
    take({ kind: "timer", node: ids.filter((id) => id !== old)[at % 2] });
  const [successor] = leaders().filter((id) => id !== old);
  ask(successor, 0);
  ask(old, 1);
  expect(playground.end().problem).toMatch(/skewed the clock.*lease.*linearizable/);
});

test("given two data types with the same method, then a turn has the lines of the one that ran", async () => {
  const source = answerOf(17);
  const { steps } = (await open(source, "text")).trace();
  const first = source.split("\n").findIndex((line) => line.includes("function text"));
  for (const { turn } of steps) expect(turn.lines[0]).toBeGreaterThan(first);
});

test("a long case of the first lab shows the person, and no answer to a tap", async () => {
  const { steps } = (await open(answerOf(2, "wrong/never-acknowledges.patch"), "lost", { isGraded: true })).trace();
  expect(steps[0].panels.map(({ name }) => name)).toEqual(["phone", "shop", "person"]);
  expect(JSON.stringify(steps)).not.toContain("tap_ok");
});

test("given a check that judges only the end of a run, then the trace still ends at the violation", async () => {
  const { trace } = await open(answerOf(9, "wrong/refuses-equal-tokens.ts"), "fenced", { isGraded: true });
  expect(trace().problem).toMatch(/^The store refused/);
  expect(trace().steps.at(-1).notes.join()).toContain("store refuses");
});

test.each([
  ["decide()", "decided undefined", "n1 decides undefined, which no client has proposed."],
  ['throw new Error("not yet")', "threw", "n1 stopped with an error: not yet"],
])("given `%s`, then the node shows %j, and the diagnosis agrees", async (body, role, problem) => {
  const { trace } = await open(`export default (node, decide) => ({ propose() { ${body}; } });`, "paxos-one-value");
  expect([trace().steps.at(-1).panels[0].role.text, trace().problem]).toEqual([role, problem]);
});

const pinging = `export default (node) => ({
  propose({ value }) {
    console.log("got", value);
    node.save({ value });
    node.send("n2", { type: "ping", value });
  },
  ping() {
    while (true);
  },
});`;

test("a step has what its node received, printed, sent and saved, and an endless loop has its line", async () => {
  const [request, last] = (await open(pinging, "paxos-one-value")).trace().steps.slice(-2);
  expect(request).toMatchObject({ isCause: true, prints: [{ text: "got A" }] });
  expect(request.turn).toMatchObject({
    input: { from: "client", fields: [{ name: "value", text: '"A"' }] },
    lines: [2, 5, "own.ts"],
    saved: [{ name: "value", text: '"A"', before: "" }],
    sent: [{ id: last.turn.input.id, place: "own.ts:5" }],
  });
  expect(last.turn).toMatchObject({ node: "n2", lines: [7, 8, "own.ts"], error: { place: "own.ts:8" } });
});

test("given an edit that removes a message, then its delivery is skipped until the edit is undone", async () => {
  const source = pinging.replace("while (true);", "");
  const { player, trace, play, edit } = await open(source, "paxos-one-value");
  await player.takeOver(0);
  await play("ask n1", "deliver n2", "crash n3");
  await edit(source.replace('"n2"', '"n3"'));
  expect(trace().skipped).toEqual({ step: 3, text: '"ping" from n1 to n2 is not on its way this time.' });
  expect(trace().steps.at(-1).text).toBe("n3 crashes.");
  await edit(source);
  expect(trace().skipped).toBeUndefined();
});

test("most heartbeats are routine, and no step that saves is", async () => {
  const { steps } = (await open(answerOf(19), "raft-elect")).trace();
  const routine = steps.filter(({ isRoutine }) => isRoutine);
  expect(routine.length).toBeGreaterThan(steps.length / 2);
  expect(routine.flatMap(({ turn }) => turn.saved).filter((field) => "before" in field)).toEqual([]);
});

test("given a shop that acknowledges only once, then the run shows that acknowledgement as lost", async () => {
  const { trace } = await open(answerOf(2, "wrong/acknowledges-once.patch"), "lost", { isGraded: true });
  const lost = trace().steps.flatMap(({ messages }) => messages.filter(({ loss }) => loss !== undefined));
  expect(lost).toMatchObject([{ from: "shop", to: "phone" }]);
});
