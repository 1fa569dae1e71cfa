import { describe, expect, inject, test } from "vitest";
import { builtInExperiment } from "../../../base/built-in.ts";
import { painter } from "../../../base/paint.ts";
import { judgeAny } from "../../../check/any-verdict.ts";
import { readAnyHistory } from "../../../check/history/formats.ts";
import { type ConcludedRun, lostAnswersOf } from "../../analysis/conclude.ts";
import { parseExperiment } from "../../experiment.ts";
import { runText } from "../../report/run-text.ts";
import { verdictDocument } from "../../report/verdict-document.ts";
import { figureOf, run } from "./run.fixture.ts";

/** A built-in experiment with fewer records, and without its quiet end. */
function shortened(name: string, duration: string): string {
  const text = builtInExperiment(name)?.text ?? "";
  return text.replace("duration: 20s", `duration: ${duration}`).replace("PerSecond: 50", "PerSecond: 20");
}

async function checkStored({ run: { history } }: ConcludedRun) {
  const bytes = new TextEncoder().encode(history.map((event) => JSON.stringify(event)).join("\n"));
  return judgeAny(await readAnyHistory([bytes], "history.jsonl"), "history.jsonl", {}, () => 0);
}

const isThorough = inject("isThorough");
const textOf = (concluded: ConcludedRun) => runText(concluded, { columns: 300, paint: painter(false), linesMax: 200 });

describe("the built-in experiments", () => {
  test("log-acks-one loses what the leader acknowledges alone, and every report says why", async () => {
    const concluded = run(shortened("log-acks-one", "10s"));
    const [board] = concluded.chronicle.faults[0]?.targets ?? [];
    const changes = lostAnswersOf(concluded).length;
    expect(changes).toBeGreaterThan(10);
    expect(textOf(concluded)).toMatch(
      new RegExp(
        `${changes} acknowledged records are gone: ${board} .* after its cable was cut\\. pi-\\d became leader without them`,
      ),
    );
    expect(verdictDocument(concluded)).toMatchObject({
      verdict: "valid",
      services: {
        "event-log": { lost: changes, losses: [{ board, changes, cause: expect.stringContaining("acks=1") }] },
      },
    });
    expect(await checkStored(concluded)).toMatchObject({ verdict: "valid", reason: concluded.check.reason });
  });

  test("log-acks-all loses nothing in the same cut", () => {
    const concluded = run(shortened("log-acks-all", "10s"));
    expect(verdictDocument(concluded)).toMatchObject({ verdict: "valid", services: { "event-log": { lost: 0 } } });
  });

  test.runIf(isThorough)("log-last-replica loses records that acks=all has acknowledged", () => {
    const concluded = run(shortened("log-last-replica", "14s"));
    expect(concluded.judgement.verdict).toBe("valid");
    expect(textOf(concluded)).toMatch(/records are gone: .* the last in-sync replica, lost power before a flush/);
  });

  test.runIf(isThorough)("log-consumer-cut delivers records again", () => {
    const concluded = run(`${shortened("log-consumer-cut", "13s")}  - fails: read-once\n`);
    expect(concluded.judgement.verdict).toBe("valid");
    expect(figureOf(concluded, "redelivered")).toBeGreaterThan(10);
  });
});

describe.runIf(isThorough)("a broken rule makes the history invalid, also without the invariants", () => {
  const cut = "{ fault: cut, target: partition-leader, at: 2s, for: 3s }";
  const crash = "{ fault: crash, target: partition-leader, at: 4299ms, for: 2s }";
  const unfetched = `{ fault: noise, lossPercent: 100, at: 3s, for: 1300ms }, ${crash}`;
  const jumps = [2, 4].map((at) => `{ fault: clock-jump, target: partition-leader, at: ${at}s, by: 200h }`).join();
  const unanswered = `{ fault: disk-stall, target: all, at: 4s, for: 300ms }, ${crash}`;

  test.each([
    ["acknowledges-before-the-high-watermark", "acks: all", cut, /must not give out the same offset/],
    [
      "shrinks-its-isr-without-asking",
      "minIsr: 1",
      cut.replace("3s", "5s"),
      /gone: .* neither the settings nor a fault/,
    ],
    ["serves-above-the-high-watermark", "acks: 1, consumers: 1", unfetched, /must not give out the same offset/],
    ["ages-records-by-the-wall-clock", "acks: all", jumps, /gone: .* the clock of pi-\d had jumped ahead/],
    ["forgets-producers-at-failover", "acks: all", unanswered, /Does a retry append it again/],
  ])("%s", async (mutant, keys, faults, reason) => {
    const concluded = run(`duration: 7s\nworkload: { kind: event-log, ${keys} }\nfaults: [${faults}]`, { mutant });
    expect(concluded.check).toMatchObject({ verdict: "invalid", reason: expect.stringMatching(reason) });
    expect(await checkStored(concluded)).toMatchObject({ verdict: "invalid", reason: concluded.check.reason });
  });
});

test.each([
  ["acks: 2", "must be one of 0, 1, all"],
  ["acks: 1, idempotent: true", 'needs "acks: all"'],
  ["minIsr: 4", 'at most the 3 of "replicas"'],
  ["consumers: 6", 'at most the 5 of "clients"'],
  ["consumerSession: 10ms", "between 1s and 1m"],
])("a workload with %s is refused", (keys, message) => {
  expect(() => parseExperiment(`duration: 5s\nworkload: { kind: event-log, ${keys} }`, "mine.yaml")).toThrow(message);
});
