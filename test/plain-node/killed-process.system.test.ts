/** A process is stopped and then killed, on Linux and in the simulator. Its peer must see the same events on each connection. */

import { fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { createModelRuns } from "../../controller/runs/tester/model-runs.fixture.ts";
import { testSeed } from "../seed.ts";
import { batchesOf, type Difference, expectNone, libraryPath, model, resultsIn } from "./batch.fixture.ts";
import { action, endOptions, write as writeStep } from "./socket-steps.fixture.ts";

const { folder, run, write, read } = createModelRuns();

/** Each connection has a step in each phase. The victim is stopped before `stopped`, and killed before `killed`. */
const phases = ["victim1", "peer1", "victim2", "peer2", "stopped", "killed", "killed2", "killed3"] as const;

type Phase = (typeof phases)[number];

/** A late connection is opened while the victim is stopped, and so is never accepted. */
type Connection = { victim: object; peer: object; isLate: boolean } & Partial<Record<Phase, string | undefined>>;

/** Most connections should still be open at the kill. */
const step = fc.oneof(fc.constant(undefined), writeStep, action);

const connections: fc.Arbitrary<Connection> = fc.record({
  victim: endOptions,
  peer: endOptions,
  isLate: fc.nat(9).map((draw) => draw === 0),
  ...Object.fromEntries(phases.map((phase) => [phase, step])),
});

/** The rest of this write is still queued in Node at the kill. */
const blockedWrite: Connection = { victim: {}, peer: { isPaused: true }, isLate: false, victim2: "flood()" };

const experiment = `program: node batch.mjs
model: model.mjs
nodes: 2
duration: 4s
faults:
  - { fault: pause, target: n0, at: 1450ms, for: 1s }
  - { fault: crash, target: n0, at: 1950ms, for: 1s }
`;

function sourceOf({ victim, peer, isLate, ...steps }: Connection): string {
  const functions = phases.filter((phase) => steps[phase]).map((phase) => `${phase}: (end) => end.${steps[phase]}`);
  return `{ ...${JSON.stringify({ victim, peer, isLate })},\n  ${functions.join(", ")} }`;
}

function start(...args: string[]) {
  const child = fork("batch.mjs", args, { cwd: folder, execArgv: [] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const perform = async (phase: string): Promise<unknown> => {
    child.send(phase);
    return (await once(child, "message"))[0].result;
  };
  return { child, perform };
}

async function killRealProcess(): Promise<unknown> {
  const victim = start();
  const peer = start(String(await victim.perform("listen")));
  for (const phase of ["connect", ...phases.slice(0, 4)]) {
    const [actor, other] = phase.startsWith("victim") ? [victim, peer] : [peer, victim];
    await actor.perform(phase);
    for (const each of [other, actor, other]) await each.perform("settle");
  }
  victim.child.kill("SIGSTOP");
  await expect.poll(() => readFileSync(`/proc/${victim.child.pid}/status`, "utf8")).toContain("(stopped)");
  for (const phase of ["connectLate", "stopped"]) await peer.perform(phase);
  victim.child.kill("SIGKILL");
  await once(victim.child, "exit");
  for (const phase of ["settle", ...phases.slice(5)]) await peer.perform(phase);
  return peer.perform("finish");
}

test.skipIf(process.platform !== "linux")("a crash ends connections as SIGKILL does on Linux", async () => {
  write("model.mjs", model);
  write("crash.yaml", experiment);
  const differences: Difference[] = [];
  for (const [number, batch] of (await batchesOf(connections, { quick: 200, thorough: 3_000 })).entries()) {
    const programs = [blockedWrite, ...batch].map(sourceOf);
    write("batch.mjs", `import { takePart } from ${libraryPath("killed-process")};\nawait takePart([${programs}]);`);
    const real = await killRealProcess();
    expect(real).toHaveLength(programs.length);
    expect(await run(`run crash.yaml --seed ${Math.abs(testSeed) + number}`)).toMatchObject({ status: 0 });
    const simulated = resultsIn(read("n1.log"));
    const all = programs.map((program, at) => ({ program, real: real[at], simulated: simulated[at] }));
    differences.push(...all.filter((each) => !isDeepStrictEqual(each.real, each.simulated)));
  }
  expectNone(differences);
});
