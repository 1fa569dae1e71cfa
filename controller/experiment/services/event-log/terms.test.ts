import { describe, expect, test } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import type { EventLogEvent } from "../../../../sim/services/event-log/events.ts";
import { parseExperiment } from "../../experiment.ts";
import type { ActiveFault } from "../findings.ts";
import { eventLog } from "./service.ts";

const bench = parseBench("boards: 5", "bench.yaml");
const us = (seconds: number): number => 1_000_000 * seconds;
const boards = (digits: string): string[] => [...digits].map((digit) => `pi-${digit}`);

function fault(kind: string, digits: string, from = 50, to = from + 2): ActiveFault {
  return { fault: { kind }, targets: boards(digits), fromUs: us(from), toUs: us(to) };
}

/** The roles at 1 s, and then each second from 51 s on: the ISR with its leader first, and after a slash the ELR. */
function rolesOf(states: string): readonly EventLogEvent[] {
  return states.split(" ").map((state, at) => {
    const [isr = [], elr = []] = state.split("/").map(boards);
    const partition = { topic: "events", partition: 0, replicas: boards("123"), leader: isr[0] ?? null, isr, elr };
    const leaderEpoch = state.startsWith("1") && at < 3 ? 0 : at;
    return { kind: "partition", atUs: us(at === 0 ? 1 : 50 + at), index: at, leaderEpoch, ...partition };
  });
}

/** How the terms judge the loss of a record that pi-1 acknowledged at this time. */
function judged(
  keys: string,
  faults: readonly ActiveFault[],
  states: string,
  { at = 50, isSimulated = true, events = rolesOf(states) } = {},
) {
  const experiment = parseExperiment(`duration: 99s\nworkload: { kind: event-log, ${keys} }`, "mine.yaml");
  const leaders = [{ board: "pi-5", fromUs: 0, toUs: us(99) }];
  const run = { experiment, bench, faults, leaders, isSimulated, endUs: us(99) };
  const loss = eventLog
    .termsOf(events, run)
    .losses.find(({ board = "pi-1", fromUs, toUs }) => board === "pi-1" && fromUs <= us(at) && us(at) <= toUs);
  return loss === undefined ? "refused" : loss.doubtful === true ? "doubtful" : "allowed";
}

const real = { isSimulated: false };

describe("with acks=1, a loss is", () => {
  const cut = [fault("cut", "1")];

  test("allowed around a fault of the leader, and at no other time", () => {
    const byTime = [10, 49, 51, 53, 80].map((at) => judged("acks: 1", cut, "123 23", { at }));
    expect(byTime).toEqual(["refused", "allowed", "allowed", "allowed", "refused"]);
  });

  test("refused without a fault, or if the leader has stayed", () => {
    expect(judged("acks: 1", [], "123 23")).toBe("refused");
    expect(judged("acks: 1", cut, "123")).toBe("refused");
    expect(judged("acks: 1", [], "123", real)).toBe("refused");
  });

  test("doubtful after a fault of another board, or on a real bench without a fault", () => {
    expect(judged("acks: 1", [fault("cut", "4")], "123 23")).toBe("doubtful");
    expect(judged("acks: 1", [], "123 23", real)).toBe("doubtful");
  });
});

describe("with acks=all, a loss is", () => {
  const lastReplica = [fault("cut", "23", 48, 60), fault("power-cut", "1", 53)];

  test("allowed if removals have left one replica, and that loses its disk", () => {
    const faults = [fault("remove-member", "23"), fault("wipe", "1", 55)];
    const events = rolesOf("123 1").map((event) => ({ ...event, replicas: event.isr }));
    expect(judged("acks: all", faults, "", { events })).toBe("allowed");
    expect(judged("acks: all", faults.slice(0, 1), "", { events })).toBe("refused");
  });

  test.each([true, false])("refused with the default settings, whatever happens (simulated: %s)", (isSimulated) => {
    for (const kind of ["cut", "power-cut", "wipe"]) {
      expect(judged("acks: all", [fault(kind, "123")], "123 12 1/2 3", { isSimulated })).toBe("refused");
    }
  });

  test.each(["remove-member", "bit-rot"])("allowed for a flushed record only if %s has hit a replica", (kind) => {
    const lossAfter = (board: string, at: number) =>
      judged("flushFirst: false", [fault(kind, board, 2), fault("power-cut", "123")], "123 /123 1", { at });
    expect([lossAfter("3", 10), lossAfter("5", 10), lossAfter("5", 40)]).toEqual(["allowed", "refused", "allowed"]);
  });

  test("refused if a replica that may lead has kept its copy", () => {
    expect(judged("minIsr: 1, flushFirst: false", [fault("power-cut", "1")], "123 23")).toBe("refused");
    expect(judged("flushFirst: false", lastReplica, "123 12 1/2 2")).toBe("refused");
    expect(judged("flushFirst: false", lastReplica, "123 12 1 1")).toBe("refused");
    expect(judged("minIsr: 1", lastReplica, "123 12 1 1")).toBe("refused");
  });

  test("allowed for the unflushed records of the last replica standing", () => {
    const keys = "flushFirst: false, eligibleLeaders: false";
    expect([5, 30, 50].map((at) => judged(keys, lastReplica, "123 12 1 1", { at }))).toEqual([
      "refused",
      "allowed",
      "allowed",
    ]);
  });

  test("allowed for records of any age on the only disk", () => {
    expect(judged("minIsr: 1", [fault("cut", "23"), fault("wipe", "1", 53)], "123 12 1 2", { at: 5 })).toBe("allowed");
  });

  test("allowed after an unclean election, but not after a clean one", () => {
    expect(judged("uncleanElections: true", [fault("cut", "12")], "123 12 3")).toBe("allowed");
    expect(judged("uncleanElections: true", [fault("cut", "1")], "123 23")).toBe("refused");
  });

  test("judged by the faults alone on a real bench whose ISR was not observed", () => {
    const keys = "flushFirst: false, eligibleLeaders: false";
    expect(judged(keys, lastReplica, "123", real)).toBe("allowed");
    expect(judged(keys, [fault("power-cut", "1")], "123", real)).toBe("doubtful");
    expect(judged(keys, [fault("cut", "123")], "123", real)).toBe("refused");
  });
});

test.each([
  ["acks: 1", [fault("cut", "1")], "123 23"],
  ["uncleanElections: true", [fault("cut", "23"), fault("crash", "1", 51)], "123 1 / 2"],
  ["flushFirst: false, eligibleLeaders: false", [fault("cut", "23"), fault("power-cut", "1", 51)], "123 12 1 1"],
])("with %s on a real bench, no gap in the boards' events makes an allowed loss refused", (keys, faults, states) => {
  expect(judged(keys, faults, states, real)).toBe("allowed");
  const all = rolesOf(states).filter((event) => event.kind === "partition");
  // A loss shows only in the answers of a later leader, so a client has reached one.
  const reached = all
    .slice(-1)
    .map((last) => ({ ...last, kind: "partitionReached", client: "c1", leader: last.leader ?? "" }) as const);
  for (let seen = 0; seen < 2 ** all.length; seen += 1) {
    const events = [...all.filter((_, at) => seen & (1 << at)), ...reached];
    expect(judged(keys, faults, states, { ...real, events })).not.toBe("refused");
  }
});
