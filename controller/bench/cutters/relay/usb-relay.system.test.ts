import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { lacks } from "../../../../test/parts.fixture.ts";
import { describeCutter } from "../cutter.suite.ts";
import { CutterFailure, type OpenCutter } from "../cutter.ts";
import { openRelayCutter } from "./relay.ts";
import { benchOf, cablesAt, openOn } from "./relay-bench.fixture.ts";
import type { SerialConnection } from "./serial-port.ts";
import { lcusBoard } from "./usb-relay.ts";
import { UsbRelayPeer } from "./usb-relay-peer.fixture.ts";

/** Never aborted. */
const { signal } = new AbortController();

const cables = cablesAt(1, 4);
const [first] = cables;

describe.skipIf(lacks("socat"))("boards behind a pair of pseudo-terminals (socat)", () => {
  describeCutter("a USB relay board that reports the state of its relays", async () => {
    const peer = await UsbRelayPeer.plugIn("lines");
    return {
      cutter: await openOn(peer, () => open(peer)),
      cables,
      peer: {
        look: (cable) => peer.look(Number(cable.cutter.channel)),
        change: (cable, state) => peer.set(Number(cable.cutter.channel), state),
        troubles: {
          unplugged: { begin: () => peer.unplug(), end: () => peer.plugIn() },
          silent: switched((isOn) => {
            peer.isSilent = isOn;
          }),
          slow: switched((isOn) => {
            peer.delayMs = isOn ? 250 : 0;
          }),
          wrong: switched((isOn) => {
            peer.isWrong = isOn;
          }),
        },
        leaseMsMin: null,
        dispose: () => peer.dispose(),
      },
    };
  });

  test.each(["bytes", "frame"] as const)(
    "given a board that answers with %s, then its cuts are read back",
    async (answers) => {
      const peer = await UsbRelayPeer.plugIn(answers);
      onTestFinished(() => peer.dispose());
      const cutter = await open(peer);
      onTestFinished(() => cutter.close());
      const [, last = first] = cables;
      await cutter.cut(last, "both", 60_000, signal);
      expect([await cutter.read(first, signal), await cutter.read(last, signal)]).toEqual(["whole", "both"]);
      peer.isWrong = true;
      await expect(cutter.heal(last, signal)).rejects.toThrow(/did not heal with relay 4/);
    },
  );

  describe("given a board that does not report the state of its relays", () => {
    let peer: UsbRelayPeer;
    let cutter: OpenCutter;

    beforeEach(async () => {
      peer = await UsbRelayPeer.plugIn(null);
      peer.set(1, "both");
      cutter = await openOn(peer, () => open(peer));
    });
    afterEach(async () => {
      await cutter.close();
      await peer.dispose();
    });

    test("when it is opened, then its cables are healed, and its identity says that it cannot be read back", async () => {
      await expect.poll(() => peer.frames).toEqual(["a00105a6", "a00100a1", "a00400a4"]);
      expect(peer.look(1)).toBe("whole");
      expect((await cutter.identify(signal)).remarks.join()).toMatch(/cannot be read back/);
    });

    test("when a cable is cut and healed, then the relay follows, and reading the cable fails", async () => {
      await cutter.cut(first, "both", 60_000, signal);
      await expect.poll(() => peer.look(1)).toBe("both");
      await expect(cutter.read(first, signal)).rejects.toThrow(CutterFailure);
      expect(peer.look(1)).toBe("both");
      await cutter.heal(first, signal);
      await expect.poll(() => peer.look(1)).toBe("whole");
    });

    test("when it is unplugged, then a cut fails, and works again once the board is plugged in", async () => {
      await peer.unplug();
      await expect(cutter.cut(first, "both", 60_000, signal)).rejects.toThrow(CutterFailure);
      await peer.plugIn();
      await expect
        .poll(() =>
          cutter.cut(first, "both", 60_000, signal).then(
            () => true,
            () => false,
          ),
        )
        .toBe(true);
      await expect.poll(() => peer.look(1)).toBe("both");
    });
  });
});

test("given commands without a pause between them, then their frames are at least 50 ms apart", async () => {
  const timesMs: number[] = [];
  const port: SerialConnection = {
    closed: signal,
    onBytes: () => () => {},
    write: () => Promise.resolve(void timesMs.push(performance.now())),
    close: () => Promise.resolve(),
  };
  const board = lcusBoard();
  for (const channel of [1, 2]) await board.set(port, channel, 60_000, signal);
  const [firstMs = 0, secondMs = 0] = timesMs;
  expect(secondMs - firstMs).toBeGreaterThan(50);
});

function open(peer: UsbRelayPeer): Promise<OpenCutter> {
  return openRelayCutter({ name: "relays", driver: "usb-relay", serialPort: peer.path }, benchOf(cables), signal);
}

function switched(turn: (isOn: boolean) => void): { begin(): void; end(): void } {
  return { begin: () => turn(true), end: () => turn(false) };
}
