/** Runs experiments on real processes that together expect every promise of safety. */

import { expect, test } from "vitest";
import { parseExperiment } from "../../experiment/experiment.ts";
import { workloadKinds } from "../../experiment/services/services.ts";
import { condensedExperiment } from "../condensed.fixture.ts";
import { useRunFolder } from "../run-folder.fixture.ts";
import { actionsOf, expectValidRun, experimentsOfPromises } from "./run.fixture.ts";

/** The session of the group's only member outlasts the run, so it must keep its position when the partition's leader changes. */
const readOnce = `
duration: 10s
workload: { kind: event-log, clients: 3, operationsPerSecond: 50, acks: all, consumers: 1, consumerSession: 1m }
faults:
  - { fault: crash, target: partition-leader, at: 4s, for: 3s }
expect: [explained-loss, no-loss, stored-once, read-once]
`;

/** The faults have different periods, so that boards die at all moments, also while they start. */
const killLoop = `
duration: 32s
workload: { clients: 8, operationsPerSecond: 200 }
raft: { snapshotAfterEntries: 300, trailingEntries: 50 }
faults:
  - { fault: crash, target: a follower, at: 2s, every: 530ms, for: 270ms }
  - { fault: crash, target: leader, at: 2700ms, every: 1190ms, for: 410ms }
  - { fault: crash, target: minority, at: 3100ms, every: 2950ms, for: 330ms }
  - { fault: crash, target: all, at: 10s, every: 11s, for: 500ms }
expect:
  - linearizable
  - exactly-once
`;

const folder = useRunFolder({ "log-read-once.yaml": readOnce, "kill-loop.yaml": killLoop });

test("every promise of safety is expected by one of these experiments", () => {
  const texts = [...experimentsOfPromises.map(condensedExperiment), readOnce];
  const expected = texts.flatMap((text) => parseExperiment(text, "experiment.yaml").expect);
  const promises = [...workloadKinds.values()].flatMap((kind) => kind.promises);
  for (const kind of promises) expect(expected).toContainEqual({ promise: { kind }, outcome: "kept" });
});

test.each([...experimentsOfPromises, "log-read-once"])("given %s, then the run is valid", async (name) => {
  await expectValidRun(folder, `${name}.yaml`);
});

test("given boards that are killed a hundred times under load, then no client gets a wrong answer", {
  timeout: 1_200_000,
}, async () => {
  let answered = 0;
  let kills = 0;
  // On a machine with slow disks, one run is not enough evidence.
  while (answered <= 500 || kills <= 100) {
    const document = await expectValidRun(folder, "kill-loop.yaml");
    answered += document.history.ok;
    kills += actionsOf(folder, document).filter((kind) => kind === "kill").length;
  }
});
