import { spawn } from "node:child_process";
import { once } from "node:events";
import { test as baseTest, describe, expect } from "vitest";
import type { Cable } from "../../../../hardware/bench.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { builtProgram } from "../../../base/command.fixture.ts";
import { type CutterPeer, describeCutter } from "../cutter.suite.ts";
import type { OpenCutter } from "../cutter.ts";
import { SimavrBoard, simavrParts } from "./avr-board.fixture.ts";
import type { PinName } from "./avr-chip.fixture.ts";
import { openRelayCutter, type RelaySettings } from "./relay.ts";
import { benchOf, cablesAt, openOn, peerOf } from "./relay-bench.fixture.ts";
import { relayHex } from "./relay-firmware.fixture.ts";
import { encodeLine } from "./relay-line.ts";
import { connectSerial } from "./serial-port.ts";

/** Never aborted. */
const { signal } = new AbortController();

const cables = cablesAt(2, 6);
const [first] = cables;

describe.skipIf(lacks(...simavrParts))("boards by simavr", () => {
  describeCutter("the relay firmware", async () => {
    const board = await SimavrBoard.plugIn(relayHex);
    return { cutter: await openOn(board, () => open(board)), cables, peer: withButtons(board) };
  });

  // Concurrent, because most of them wait for the firmware's own timeouts.
  describe.concurrent("given a board that runs the relay firmware", () => {
    const test = baseTest.extend<{ board: SimavrBoard }>({
      board: async ({ task: _ }, use) => {
        const board = await SimavrBoard.plugIn(relayHex);
        await use(board);
        await board.dispose();
      },
    });
    const pin = relayPin(2);

    test("when the process that holds a cut is killed with SIGKILL, then the cable heals by itself", async ({
      board,
      expect,
    }) => {
      const host = spawn(process.execPath, [holder, board.path], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      await once(host.stdout, "data");
      await expect.poll(() => board.pin(pin)).toBe("high");
      host.kill("SIGKILL");
      await expect.poll(() => board.pin(pin)).toBe("low");
    });

    test("when the host runs but does not renew a cut, then the cut lasts for its whole lease", async ({
      board,
      expect,
    }) => {
      const cutter = await open(board);
      const leaseMs = 7_000;
      await cutter.cut(first, "both", leaseMs, signal);
      await expect.poll(() => board.pin(pin)).toBe("high");
      await expect.poll(() => board.pin(pin)).toBe("low");
      // The firmware needs up to two milliseconds to switch the relay on.
      expect(board.highMs(pin)).toBeGreaterThan(leaseMs - 5);
      await cutter.close();
    });

    test("when the line is noisy, then nothing is cut, and later requests are answered", async ({ board, expect }) => {
      const connection = await connectSerial(board.path, 38_400);
      let received = "";
      connection.onBytes((bytes) => {
        received += Buffer.from(bytes).toString("latin1");
      });
      const request = encodeLine("1 set 2 cut 60000");
      let seed = 1;
      const random = (below: number): number => {
        seed = (Math.imul(seed, 1_103_515_245) + 12_345) & 0x7fff_ffff;
        return (seed >>> 8) % below;
      };
      for (let line = 0; line < 30; line++) {
        const bytes = Buffer.from(request);
        bytes[random(bytes.length - 1)] = 0x80 + random(0x80);
        await connection.write(bytes);
        await connection.write(Buffer.from(Array.from({ length: random(80) }, () => random(256))));
        await connection.write(Buffer.from("\n"));
      }
      await expect
        .poll(async () => {
          await connection.write(Buffer.from(encodeLine("2 read 2")));
          return received;
        })
        .toContain(encodeLine("2 ok 2 whole"));
      expect(board.output.filter((line) => line.startsWith("pins ")).some(hasRelays)).toBe(false);
      await connection.close();
    });

    test("when a second program opens its port, then that fails, and the first program keeps its cut", async ({
      board,
      expect,
    }) => {
      const cutter = await open(board);
      await cutter.cut(first, "both", 60_000, signal);
      await expect(open(board)).rejects.toThrow(/another program uses it/);
      expect(await cutter.read(first, signal)).toBe("both");
      await cutter.close();
    });

    test("when its firmware hangs while a cable is cut, then it restarts with all cables whole and reports the cause", async ({
      board,
      expect,
    }) => {
      const cutter = await open(board);
      await cutter.cut(first, "both", 60_000, signal);
      await expect.poll(() => board.pin(pin)).toBe("high");
      board.command("hang");
      await expect.poll(() => board.pin(pin)).toBe("low");
      expect(await cutter.read(first, signal)).toBe("whole");
      expect((await cutter.identify(signal)).remarks.join()).toMatch(/it hung/);
      await cutter.close();
    });

    test("when the firmware setting or the serial port is wrong, then opening fails and says what to do", async ({
      board,
      expect,
    }) => {
      const wrongFirmware: RelaySettings = {
        name: "relays",
        driver: "relay",
        serialPort: board.path,
        firmware: "firmata",
      };
      await expect(openRelayCutter(wrongFirmware, benchOf(cables), signal)).rejects.toThrow(
        /StandardFirmata.*firmware: adrift/,
      );
      const nowhere: RelaySettings = { ...wrongFirmware, firmware: "adrift", serialPort: "/dev/adrift-nowhere" };
      await expect(openRelayCutter(nowhere, benchOf(cables), signal)).rejects.toThrow(
        /There is no serial port \/dev\/adrift-nowhere/,
      );
    });
  });
});

const holder = await builtProgram(new URL("./relay-holder.fixture.ts", import.meta.url));

async function open(board: SimavrBoard): Promise<OpenCutter> {
  const settings: RelaySettings = { name: "relays", driver: "relay", serialPort: board.path, firmware: "adrift" };
  return await openRelayCutter(settings, benchOf(cables), signal);
}

/** Adds `change`, which presses the board's buttons. */
function withButtons(board: SimavrBoard): CutterPeer {
  const peer = peerOf(board, relayPin);
  const change = async (cable: Cable, state: "whole" | "both"): Promise<void> => {
    if ((await peer.look(cable)) === state) return;
    const button: PinName = cable === first ? "C1" : "C5";
    board.hold(button, true);
    await expect.poll(() => peer.look(cable)).toBe(state);
    board.hold(button, false);
    // The firmware ignores the next press until it has debounced this release, which cannot be observed.
    await new Promise((resolve) => setTimeout(resolve, 100));
  };
  return { ...peer, change };
}

function relayPin(channel: number): PinName {
  return channel === 2 ? "D3" : "D7";
}

/** Whether any of the relays' pins is high, in a line `pins <cycle> <DDRB> <PORTB> <DDRC> <PORTC> <DDRD> <PORTD>`. */
function hasRelays(line: string): boolean {
  return (Number.parseInt(line.split(" ")[7] ?? "0", 16) & 0xfc) !== 0;
}
