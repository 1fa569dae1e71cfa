import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { describe, expect, test, vi } from "vitest";
import type { Cable } from "../../../../hardware/bench.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { type CutterPeer, describeCutter } from "../cutter.suite.ts";
import type { OpenCutter } from "../cutter.ts";
import { openHost } from "../hosts/command-host.ts";
import { cableTo, contextFor } from "../switch/switch-bench.fixture.ts";
import { openGpioCutter } from "./gpio.ts";
import { FileChip, type Generation, type GpioTrouble } from "./gpio-peer.fixture.ts";
import { findTools } from "./gpio-tools.ts";

/** Never aborted. */
const { signal } = new AbortController();

const cables: [Cable, Cable] = [withLine("pi-1", "3"), withLine("pi-2", "4")];

describeCutter("the driver gpio with libgpiod 1.6, on a chip whose released lines become inputs", async () => {
  const chip = new FileChip("1.6.3", false);
  return { cutter: await open(chip, false), cables, peer: peerOf(chip, false) };
});

describeCutter(
  "the driver gpio with libgpiod 2, on a chip whose released lines keep their level, with active-low relays",
  async () => {
    const chip = new FileChip("2.2.1", true);
    return { cutter: await open(chip, true), cables, peer: { ...peerOf(chip, true), change: changer(chip) } };
  },
);

describe("errors of a GPIO chip", () => {
  const withChip = async (
    generation: Generation,
    keepsDriving: boolean,
    scenario: (chip: FileChip) => Promise<void>,
  ) => {
    const chip = new FileChip(generation, keepsDriving);
    try {
      await scenario(chip);
    } finally {
      await chip.dispose();
    }
  };

  test("given an unknown label, then the error lists all chips", () =>
    withChip("2.2.1", true, async (chip) => {
      await expect(open(chip, false, "pinctrl-rp1")).rejects.toThrow(
        /no GPIO chip with the label pinctrl-rp1. Its chips: another-chip, pinctrl-test/,
      );
    }));

  test.each([
    ["read", "whole"],
    ["renewal", "both"],
  ])("given an expired cut whose script is slow to end, then a %s waits for it, and the cable is %s", (call, state) =>
    withChip("1.6.3", false, async (chip) => {
      const steps = new EventEmitter();
      const [expired, mayEnd, ended] = ["expired", "may end", "ended"].map((step) => once(steps, step));
      const { hold } = chip.host;
      vi.spyOn(chip.host, "hold").mockImplementationOnce((command) => {
        const script = hold(command);
        const end = async () => {
          steps.emit("expired");
          await mayEnd.then(script.end);
          steps.emit("ended");
        };
        return { ...script, end };
      });
      const cutter = await open(chip, false);
      const read = () => cutter.read(cables[0], signal);
      await cutter.cut(cables[0], "both", 1, signal);
      await expired;
      const result =
        call === "read" ? read() : Promise.all([cutter.cut(cables[0], "both", 60_000, signal), ended]).then(read);
      // A call that did not wait would end during these.
      for (const _ of [1, 2, 3]) await cutter.read(cables[1], signal);
      steps.emit("may end");
      expect(await result).toBe(state);
      await cutter.close();
    }),
  );

  test("given a line that another program holds, then reading and cutting fail, and the error names the program", () =>
    withChip("2.2.1", true, async (chip) => {
      const cutter = await open(chip, false);
      const other = chip.host.hold(["gpioset", "-C", "somebody", "-c", "gpiochip0", "3=1"]);
      await expect.poll(() => chip.holder("3")).not.toBeNull();
      await expect(cutter.read(cables[0], signal)).rejects.toThrow(/held as output by "somebody"/);
      await expect(cutter.cut(cables[0], "both", 60_000, signal)).rejects.toThrow(/somebody|busy/);
      await other.end();
      await cutter.close();
    }));

  for (const generation of ["1.6.3", "2.2.1"] as const) {
    for (const keepsDriving of [false, true]) {
      test(`given libgpiod ${generation} and a chip whose released lines ${keepsDriving ? "keep their level" : "become inputs"}, when the controller is killed, then its cuts heal`, () =>
        withChip(generation, keepsDriving, async (chip) => {
          const commands: string[][] = [];
          const recording = {
            ...chip.host,
            hold: (command: readonly string[]) => {
              commands.push([...command]);
              return chip.host.hold(command);
            },
          };
          const recorder = await openGpioCutter(
            settingsOf(false),
            {
              ...contextFor("/", cables),
              hostOf: () => recording,
            },
            signal,
          );
          await recorder.cut(cables[0], "both", 60_000, signal);
          await recorder.close();
          const [command = []] = commands;

          // A separate controller process, which holds the line with the driver's command until it is killed.
          const { path } = chip;
          const controller = spawn(process.execPath, ["-e", controllerProgram, JSON.stringify(command)], {
            env: { ...process.env, PATH: path },
            stdio: "ignore",
          });
          await expect.poll(() => chip.level("3"), { timeout: 10_000 }).toBe(1);
          const ended = once(controller, "exit");
          controller.kill("SIGKILL");
          await ended;
          await expect.poll(() => chip.level("3"), { timeout: 10_000 }).toBe(0);
          await expect.poll(() => chip.holder("3"), { timeout: 10_000 }).toBeNull();
        }));
    }
  }

  test.skipIf(lacks("gpioset"))("given no chip, then the simulated tools answer as the real ones do", async () => {
    const real = openHost("here", { kind: "here" });
    const { version } = await findTools(real, true, signal);
    const generation = version.startsWith("1.") ? "1.6.3" : "2.2.1";
    await withChip(generation, false, async ({ host }) => {
      for (const command of withoutChip[generation].map((line) => line.split(" "))) {
        expect(await host.run(command, "", signal)).toEqual(await real.run(command, "", signal));
      }
      const [ours, theirs] = await Promise.all(
        [host, real].map(({ run }) => run(["gpioset", "--version"], "", signal)),
      );
      expect(theirs?.out).toContain(ours?.out.replace(generation, version));
    });
  });
});

/** Commands with all options that the driver uses. */
const withoutChip: Readonly<Record<Generation, readonly string[]>> = {
  "1.6.3": [
    "gpioset --active-low --mode=signal no-chip 1=1",
    "gpioset --mode=exit no-chip 1=0",
    "gpioget --active-low no-chip 1",
    "gpioinfo no-chip",
  ],
  "2.2.1": [
    "gpioset --active-low -t 0 -C adrift -c no-chip 1=0",
    "gpioget --active-low --as-is --numeric -C adrift -c no-chip 1",
    "gpioinfo -c no-chip 1",
  ],
};

const controllerProgram = `
  const [program, ...parameters] = JSON.parse(process.argv[1]);
  require("node:child_process").spawn(program, parameters, { stdio: ["pipe", "pipe", "pipe"], detached: true });
  setInterval(() => {}, 1_000);
`;

function withLine(board: string, line: string): Cable {
  return { ...cableTo(line, board, "lines"), cutter: { name: "lines", channel: line } };
}

function settingsOf(activeLow: boolean, chip = "pinctrl-test") {
  return { name: "lines", driver: "gpio", chip, activeLow, host: null } as const;
}

function open(chip: FileChip, activeLow: boolean, label?: string): Promise<OpenCutter> {
  return openGpioCutter(settingsOf(activeLow, label), { ...contextFor("/", cables), hostOf: () => chip.host }, signal);
}

function peerOf(chip: FileChip, activeLow: boolean): CutterPeer {
  const trouble = (kind: GpioTrouble) => ({ begin: () => chip.begin(kind), end: () => chip.end(kind) });
  return {
    look: ({ cutter }) => {
      const line = cutter.channel ?? "";
      if (activeLow && !chip.isDriven(line)) return "whole";
      return chip.level(line) === (activeLow ? 0 : 1) ? "both" : "whole";
    },
    change: null,
    troubles: { unplugged: trouble("gone"), silent: trouble("silent"), slow: trouble("slow"), wrong: trouble("busy") },
    leaseMsMin: 2_000,
    dispose: () => chip.dispose(),
  };
}

/** Changes a line like another program: kills its holder, or sets a level without holding it. */
function changer(chip: FileChip): CutterPeer["change"] {
  return async ({ cutter: { channel } }, state) => {
    const holder = chip.holder(channel ?? "");
    if (holder !== null) {
      process.kill(holder, "SIGKILL");
      await expect.poll(() => chip.level(channel ?? "")).toBe(1);
      return;
    }
    const value = state === "both" ? 1 : 0;
    await chip.host.run(["gpioset", "-l", "-t", "0", "-c", "gpiochip0", `${channel}=${value}`], "", signal);
  };
}
