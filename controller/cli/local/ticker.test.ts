import { expect, test } from "vitest";
import type { BoardStatus } from "../../../device/transport/envelope.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { Ticker } from "./ticker.ts";

function leads(member: string, term: number): BoardStatus {
  const indexes = { commitIndex: 1, appliedIndex: 1, lastIndex: 1 };
  const members = { voters: ["pi-1", "pi-2", "pi-3"], learners: [] };
  return { member, role: "leader", term, leader: member, ...members, ...indexes, version: "1", carrier: null };
}

test("events are written from begin to end, a line each, and each leader once", () => {
  let written = "";
  let nowMs = 5_000;
  const write = (text: string) => {
    written += text;
  };
  const out = { write, isTerminal: false, isColoured: false, isClosed: false, columns: 80 };
  const ticker = new Ticker(out, parseBench("boards: 3", "bench.yaml"), () => nowMs);
  ticker.addEvent({ kind: "process", name: "pi-1", change: { kind: "started" } });
  ticker.addLeader(leads("pi-1", 1));
  ticker.addEvent({ kind: "joins", board: "pi-3", isInitialMember: true });
  ticker.begin();
  nowMs += 1_500;
  for (const status of [leads("pi-1", 1), leads("pi-2", 2), leads("pi-1", 1)]) ticker.addLeader(status);
  ticker.addEvent({ kind: "cut", cable: "pi-2", direction: "both", leaseMs: 60_000 });
  ticker.addLeader(leads("pi-1", 3));
  ticker.addEvent({ kind: "cut", cable: "pi-3", direction: "fromFirstEnd", leaseMs: null });
  ticker.addEvent({ kind: "healed", cable: "pi-2", because: "leaseExpired" });
  const died = { kind: "died", reason: "it ended with status 1", lines: ["no space"], willRestart: true } as const;
  ticker.addEvent({ kind: "process", name: "pi-3", change: died });
  ticker.end();
  ticker.addEvent({ kind: "process", name: "pi-1", change: { kind: "stopped" } });
  expect(written.split("\n")).toEqual([
    "    0.0 s  ● pi-3 has an empty disk: its data is gone, so it rejoins with a new identity",
    "    0.0 s  ● pi-1 leads, in term 1",
    "    1.5 s  ● pi-2 leads, in term 2: pi-1 handed over, or this machine was too busy to deliver its heartbeats in time",
    "    1.5 s  ● the cable pi-2 is cut, for 1m",
    "    1.5 s  ● pi-1 leads, in term 3, because cable pi-2 is cut",
    "    1.5 s  ● the cable pi-3 loses data from pi-3",
    "    1.5 s  ● the cable pi-2 is whole again: its lease expired",
    "    1.5 s  ● pi-3 died (it ended with status 1); it restarts in a second",
    "             no space",
    "",
  ]);
});

test("given a new leader, then the line says why the former one no longer leads", () => {
  let written = "";
  let nowMs = 0;
  const write = (text: string) => {
    written += text;
  };
  const out = { write, isTerminal: false, isColoured: false, isClosed: false, columns: 80 };
  const ticker = new Ticker(out, parseBench("boards: 3", "bench.yaml"), () => nowMs);
  const process = (name: string, kind: "stopped" | "paused" | "resumed") =>
    ticker.addEvent({ kind: "process", name, change: { kind } });
  ticker.begin();
  ticker.addLeader(leads("pi-1", 1));
  process("pi-1", "paused");
  ticker.addLeader(leads("pi-2", 2));
  process("pi-1", "resumed");
  ticker.addEvent({ kind: "cut", cable: "pi-3", direction: "both", leaseMs: null });
  process("pi-2", "stopped");
  ticker.addLeader(leads("pi-1", 3));
  const died = { kind: "died", reason: "it ended with status 1", lines: [], willRestart: true } as const;
  ticker.addEvent({ kind: "process", name: "broker", change: died });
  ticker.addEvent({ kind: "process", name: "broker", change: { kind: "started" } });
  ticker.addLeader(leads("pi-1", 4));
  nowMs = 60_000;
  ticker.addLeader(leads("pi-1", 5));
  ticker.addLeader({ ...leads("pi-1", 6), voters: ["pi-1"] });
  expect(written.match(/(?<=leads, ).*/g)).toEqual([
    "in term 1",
    "in term 2, because pi-1 is paused",
    "in term 3, because pi-2 was stopped",
    "in term 4, because broker died",
    "in term 5: this machine was too busy to deliver its heartbeats in time",
    "in term 6: this machine was too busy to deliver its heartbeats in time; the only voter is pi-1",
  ]);
});
