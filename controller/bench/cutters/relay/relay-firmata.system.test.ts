import { createHash } from "node:crypto";
import { describe, expect, test } from "vitest";
import { lacks } from "../../../../test/parts.fixture.ts";
import { describeCutter } from "../cutter.suite.ts";
import type { OpenCutter } from "../cutter.ts";
import { SimavrBoard, simavrParts } from "./avr-board.fixture.ts";
import type { PinName } from "./avr-chip.fixture.ts";
import { fetchFirmata, firmataSource } from "./firmata.fixture.ts";
import { openRelayCutter } from "./relay.ts";
import { benchOf, cablesAt, openOn, peerOf } from "./relay-bench.fixture.ts";

/** Never aborted. */
const { signal } = new AbortController();

const firmata = fetchFirmata();
const cables = cablesAt(7, 12);

describe.skipIf(firmata === null && !process.env["CI"])("StandardFirmata (downloaded with npm pack)", () => {
  const hex = firmata ?? "";

  test("has the expected checksum", () => {
    expect(createHash("sha256").update(hex).digest("hex")).toBe(firmataSource.sha256);
  });

  describe.skipIf(lacks(...simavrParts))("boards by simavr", () => {
    describeCutter("StandardFirmata", async () => {
      const board = await SimavrBoard.plugIn(hex);
      return { cutter: await openOn(board, () => open(board)), cables, peer: peerOf(board, relayPin) };
    });

    test("given a pin that cannot switch a relay, when the cutter is opened, then the error names it", async () => {
      const board = await SimavrBoard.plugIn(hex);
      const wrong = { name: "relays", driver: "relay", serialPort: board.path, firmware: "firmata" } as const;
      await expect(openRelayCutter(wrong, benchOf(cablesAt(1, 7)), signal)).rejects.toThrow(
        /relays:1 is not a pin of the board/,
      );
      await board.dispose();
    });
  });
});

async function open(board: SimavrBoard): Promise<OpenCutter> {
  const settings = { name: "relays", driver: "relay", serialPort: board.path, firmware: "firmata" } as const;
  return await openRelayCutter(settings, benchOf(cables), signal);
}

function relayPin(channel: number): PinName {
  return channel === 7 ? "D7" : "B4";
}
