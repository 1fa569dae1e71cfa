import { expect, test } from "vitest";
import { triggers } from "../model.ts";
import { drawScenario } from "./scenario.ts";
import { runSeed } from "./seed-run.ts";

test("given applications with sessions, then more than one entry fits into a round trip", () => {
  const scenarios = Array.from({ length: 1_000 }, (_, seed) => drawScenario(seed));
  const withSessions = scenarios.filter(({ service }) => service !== null);
  expect(withSessions.length).toBeGreaterThan(50);
  for (const { raft } of withSessions) {
    expect((raft.appendEntriesMax ?? 0) * (raft.inFlightAppendsMax ?? 0)).toBeGreaterThan(1);
  }
});

test("given 1,000 seeds, then a few run the paper's Raft, never with lease reads, and are safe", () => {
  const scenarios = Array.from({ length: 1_000 }, (_, seed) => drawScenario(seed));
  const papers = scenarios.filter(({ experiment }) => experiment.raft.paper);
  expect(papers.length).toBeGreaterThan(30);
  expect(papers.filter(({ experiment }) => experiment.raft.leaseReads)).toEqual([]);
  for (const { seed } of papers.slice(0, 2)) expect(runSeed(seed).failure).toBeNull();
});

test("given the event log, then no quota refuses its topic or its group", () => {
  const scenarios = Array.from({ length: 1_000 }, (_, seed) => drawScenario(seed));
  const limited = scenarios.filter(({ replica }) => replica.quotaBytes !== undefined);
  expect(new Set(limited.map(({ service }) => service?.name))).toEqual(new Set([undefined, "coordination", "cache"]));
});

test("given 1,000 seeds, then every trigger is drawn, and noise that delays or duplicates every message", () => {
  const faults = Array.from({ length: 1_000 }, (_, seed) => drawScenario(seed).experiment.faults).flat();
  const drawn = faults.flatMap(({ schedule }) => (schedule.kind === "triggered" ? [schedule.on] : []));
  expect(new Set(drawn)).toEqual(new Set(triggers));
  const noises = faults.flatMap(({ fault }) => (fault.kind === "noise" ? [fault] : []));
  expect(noises.some(({ delayPpm, delayUsMax }) => delayPpm === 1_000_000 && delayUsMax > 3_000_000)).toBe(true);
  expect(noises.some(({ duplicationPpm }) => duplicationPpm === 1_000_000)).toBe(true);
});
