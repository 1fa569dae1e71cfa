import { describe, expect, inject, test } from "vitest";
import { figureOf, run } from "./run.fixture.ts";

/** `unanswered`: nothing is lost, because the leader has acknowledged nothing during the first fault. */
type Fate = "lost" | "kept" | "unanswered" | "without a leader";

const columns = [
  "acks: 1, minIsr: 1, flushFirst: false",
  "minIsr: 1, flushFirst: false",
  "minIsr: 2, flushFirst: false",
  "minIsr: 2, flushFirst: true",
];

const quickRow = "the leader's cable is cut, and its client keeps writing";

/** @param keys Further keys of the workload, for all columns or for each. */
function row(title: string, fates: readonly Fate[], faults: readonly string[], keys: string | readonly string[] = "") {
  describe.runIf(inject("isThorough") || title === quickRow)(`when ${title}`, () => {
    for (const [place, column] of columns.entries()) {
      test(`with ${column}, records are ${fates[place]}`, () => {
        const more = typeof keys === "string" ? keys : keys[place];
        const concluded = run(`
duration: 7s
workload: { kind: event-log, operationsPerSecond: 40, consumers: 1, ${column}, ${more} }
faults: [${faults.map((fault) => `{ ${fault} }`).join(", ")}]`);
        const { judgement, history, chronicle } = concluded;
        if (fates[place] === "without a leader") {
          const expectations = [{ detail: expect.stringContaining("The partition has no leader") }];
          expect(judgement).toMatchObject({ verdict: "unknown", findings: [], expectations });
          return;
        }
        expect(judgement).toMatchObject({ verdict: "valid", findings: [], expectations: [{ met: true }] });
        expect(figureOf(concluded, "acknowledged")).toBeGreaterThan(50);
        const { targets = [], fromUs = 0, toUs = 0 } = chronicle.faults[0] ?? {};
        const sent = history.operations.filter(({ op, invokedAtUs }) => op === "send" && invokedAtUs > fromUs);
        const isAnswered = sent.some(
          ({ board, completedAtUs }) => board === targets[0] && (completedAtUs ?? toUs) < toUs,
        );
        const spared = fates[place] === "unanswered" && !isAnswered ? "unanswered" : "kept";
        expect(figureOf(concluded, "lost") > 0 ? "lost" : spared).toBe(fates[place]);
      });
    }
  });
}

const leader = "target: partition-leader";
const follower = "target: partition-follower";
const onlyAcks1: readonly Fate[] = ["lost", "unanswered", "unanswered", "unanswered"];
const shrink = [`fault: cut, ${follower}, at: 1500ms, for: 5s`, `fault: cut, ${follower}, at: 3500ms, for: 3s`];

row("the leader stops before a follower has fetched the record", onlyAcks1, [
  `fault: one-way, loses: outgoing, ${leader}, at: 2s, for: 400ms`,
  `fault: crash, ${leader}, at: 2399ms, for: 2s`,
]);

row(quickRow, onlyAcks1, [`fault: cut, ${leader}, at: 2s, for: 3s`]);

row(
  "only the leader loses power, while its followers are a moment behind",
  ["lost", "kept", "kept", "kept"],
  ["fault: noise, lossPercent: 100, at: 2s, for: 250ms", `fault: power-cut, ${leader}, at: 2240ms, for: 2s`],
);

// Without a replica that is known to be complete, only an unclean election lets clients see what is left.
const unclean = ["uncleanElections: true", "uncleanElections: true", "", ""];
const lastDisk = [...shrink, `fault: replace, ${leader}, at: 5500ms, for: 1s`];
row("the last replica standing loses its disk, with an ELR", ["lost", "lost", "kept", "kept"], lastDisk, unclean);
row(
  "the last replica standing loses its disk, without an ELR",
  ["lost", "lost", "without a leader", "without a leader"],
  lastDisk,
  unclean.map((keys) => `eligibleLeaders: false, ${keys}`),
);

const lastReplica = [...shrink, `fault: power-cut, ${leader}, at: 5500ms, for: 500ms`];
row(
  "the last replica standing loses power, without an ELR",
  ["lost", "lost", "lost", "kept"],
  lastReplica,
  "eligibleLeaders: false",
);
row("the last replica standing loses power, with an ELR", ["lost", "lost", "kept", "kept"], lastReplica);

row(
  "all boards lose power at once",
  ["lost", "lost", "lost", "kept"],
  ["fault: power-cut, target: all, at: 3s, for: 500ms"],
);

row(
  "a replica that lagged wins an unclean election",
  ["lost", "lost", "lost", "lost"],
  [
    `fault: cut, ${follower}, at: 1500ms, for: 2500ms`,
    `fault: cut, ${leader}, at: 4s, for: 3s`,
    `fault: cut, ${follower}, at: 4s, for: 3s`,
  ],
  "uncleanElections: true",
);

test.each([
  [true, "stays away", ""],
  [false, "returns with the last complete copy", "- { fault: add-member, target: pi-2, at: 5500ms }"],
])(
  "given flushFirst: %s, when the only other replica is removed, the leader loses power, and that replica %s, then no record is lost",
  (flushFirst, _, lastFault) => {
    const concluded = run(`
duration: 6s
workload: { kind: event-log, operationsPerSecond: 40, consumers: 1, replicas: 2, minIsr: 2, flushFirst: ${flushFirst} }
faults:
  - { fault: remove-member, target: partition-follower, at: 2s }
  - { fault: power-cut, target: partition-leader, at: 2800ms, for: 2s }
  ${lastFault}`);
    expect(concluded.judgement).toMatchObject({ verdict: "valid", findings: [] });
    expect(figureOf(concluded, "lost")).toBe(0);
  },
);

test("given that only removed boards may lead, then the unknown verdict says that the partition has no leader", () => {
  const { judgement } = run(`
duration: 4s
workload: { kind: event-log, operationsPerSecond: 40, consumers: 1, replicas: 2 }
faults:
  - { fault: remove-member, target: [pi-1, pi-2], at: 2s }`);
  const expectations = [{ detail: expect.stringContaining("The partition has no leader") }];
  expect(judgement).toMatchObject({ verdict: "unknown", findings: [], expectations });
});
