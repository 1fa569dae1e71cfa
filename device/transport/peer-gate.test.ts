import { beforeEach, describe, expect, test } from "vitest";
import type { PeerEnvelope } from "./envelope.ts";
import { PeerGate } from "./peer-gate.ts";

/** The sender's clock is an hour ahead, so the gate must not compare the two clocks. */
const aheadMs = 3_600_000;

let gate = new PeerGate({ boards: [] });
beforeEach(() => {
  gate = new PeerGate({ boards: ["pi-1", "pi-2"], extraDelayMsMax: 1_000, forgetAfterMs: 10_000 });
});

describe("given a board with an accepted payload", () => {
  beforeEach(() => {
    expect(gate.accept(sent({ boot: 5, connection: 3, seq: 100, atMs: 0 }), 2)).toBe(null);
  });

  test("when the next payload arrives, then it is accepted", () => {
    expect(gate.accept(sent({ boot: 5, connection: 3, seq: 101, atMs: 10 }), 12)).toBe(null);
  });

  test("when the same payload or an earlier one arrives again, then it is dropped as repeated", () => {
    expect(gate.accept(sent({ boot: 5, connection: 3, seq: 100, atMs: 0 }), 3)).toBe("repeated");
    expect(gate.accept(sent({ boot: 5, connection: 3, seq: 99, atMs: 0 }), 3)).toBe("repeated");
  });

  test("when a payload of a replaced connection arrives, then it is dropped", () => {
    expect(gate.accept(sent({ boot: 5, connection: 4, seq: 102, atMs: 20 }), 22)).toBe(null);
    expect(gate.accept(sent({ boot: 5, connection: 3, seq: 101, atMs: 21 }), 23)).toBe("oldConnection");
  });

  test("when a payload of an earlier boot arrives, then it is dropped", () => {
    expect(gate.accept(sent({ boot: 6, connection: 1, seq: 1, atMs: 20 }), 22)).toBe(null);
    expect(gate.accept(sent({ boot: 5, connection: 9, seq: 500, atMs: 21 }), 23)).toBe("oldBoot");
  });

  test("when an unknown board sends, then its payload is foreign", () => {
    expect(gate.accept(sent({ from: "pi-9" }), 3)).toBe("foreign");
    expect(gate.accept(sent({ from: "__proto__" }), 3)).toBe("foreign");
  });

  test("when another board sends, then only its own earlier payloads count", () => {
    expect(gate.accept(sent({ from: "pi-2", boot: 1, connection: 1, seq: 1 }), 3)).toBe(null);
  });

  test.each([1, 5])(
    "when a status shows a new directory with the boot number %i, then it is accepted at once",
    (boot) => {
      gate.expect("pi-1", boot, true);
      expect(gate.accept(sent({ boot, connection: 1, seq: 1 }), 5_000)).toBe(null);
    },
  );

  test("when a large payload takes as long as two slow links need, then it is not stale", () => {
    expect(gate.accept(sent({ boot: 5, connection: 3, seq: 101 }), 2_400, 1_500_000)).toBe(null);
  });

  test("when its disk was lost and its boot numbers restart at 1, then it is accepted after ten seconds of silence", () => {
    const restarted = (seq: number, nowMs: number) =>
      gate.accept(sent({ boot: 1, connection: 1, seq, atMs: nowMs }), nowMs);
    expect(restarted(1, 3_000)).toBe("oldBoot");
    expect(restarted(2, 10_002)).toBe("oldBoot");
    expect(restarted(3, 10_003)).toBe(null);
    expect(restarted(4, 10_004)).toBe(null);
  });
});

describe("given a cable that is cut and healed", () => {
  test("when delayed payloads arrive, then they are stale, even after an hour of silence", () => {
    expect(gate.accept(sent({ seq: 1, atMs: 0 }), 2)).toBe(null);
    for (let seq = 2; seq < 100; seq += 1) {
      expect(gate.accept(sent({ seq, atMs: seq * 100 }), 3_600_000)).toBe("stale");
    }
    expect(gate.accept(sent({ seq: 100, atMs: 3_600_001 }), 3_600_003)).toBe(null);
  });

  test("when a payload was delayed for no longer than allowed, then it is accepted", () => {
    expect(gate.accept(sent({ seq: 1, atMs: 0 }), 2)).toBe(null);
    expect(gate.accept(sent({ seq: 2, atMs: 100 }), 1_102)).toBe(null);
    expect(gate.accept(sent({ seq: 3, atMs: 101 }), 1_104)).toBe("stale");
  });
});

describe("given clocks that drift apart", () => {
  test.each([-1, 1])("when they differ by ten seconds after some hours, then all payloads are accepted", (sign) => {
    let dropped = 0;
    for (let second = 0; second < 20_000; second += 1) {
      const atMs = second * 1_000 * (1 + (sign * 500) / 1_000_000);
      if (gate.accept(sent({ seq: second, atMs }), second * 1_000 + 2) !== null) dropped += 1;
    }
    expect(dropped).toBe(0);
  });
});

function sent(envelope: Partial<PeerEnvelope>): PeerEnvelope {
  const { atMs = 0, ...rest } = envelope;
  return { from: "pi-1", boot: 1, connection: 1, seq: 1, messages: [], ...rest, atMs: atMs + aheadMs };
}
