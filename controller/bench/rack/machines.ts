/** The boards of a rack: systemd controls their processes, over SSH, and a power source their power. */

import { messageOf } from "../../../device/errors.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import { rackPauseUsMax } from "../../experiment/feasibility/problems.ts";
import type { CommandHost } from "../cutters/cutter-context.ts";
import { abortedAfter } from "../cutters/deadline.ts";
import { asRoot } from "../cutters/hosts/as-root.ts";
import type { Cutters } from "../cutters/leases/cutters.ts";
import type { MachineOrder, Machines } from "../real-bench.ts";

const unit = "adrift.service";
const commandMsMax = 30_000;

/**
 * systemd's watchdog counts on while a process is stopped, and would kill it. So root extends the timeout in the process's
 * name, and restores it from the process's environment. If the controller dies meanwhile, the watchdog still ends the pause.
 */
const watchdog = [
  `pid=$(systemctl show --property=MainPID --value ${unit})`,
  `usual=$(tr '\\0' '\\n' <"/proc/$pid/environ" | grep '^WATCHDOG_USEC=') || true`,
  'notify() { [ -z "$usual" ] || NOTIFY_SOCKET=/run/systemd/notify systemd-notify --pid="$pid" "$1"; }',
].join("; ");
const pauseScript = `${watchdog}; notify WATCHDOG_USEC=${2 * rackPauseUsMax}; systemctl kill -s STOP ${unit}`;
const resumeScript = `${watchdog}; systemctl kill -s CONT ${unit}; notify "$usual"`;
/** One command, because systemd restarts the process after 2 s, and a second login can take longer. */
const killScript = `systemctl kill --signal=KILL ${unit}; systemctl stop ${unit}`;

type HostOf = (board: string) => Pick<CommandHost, "name" | "run">;

/** Stops and starts the boards. */
export class RackMachines implements Machines {
  readonly #bench: Bench;
  readonly #hostOf: HostOf;
  readonly #power: Pick<Cutters, "switchOff" | "switchOn">;
  /** The boards that this run has stopped, and how. */
  readonly #stopped = new Map<string, "killed" | "paused" | "without power">();

  constructor(bench: Bench, hostOf: HostOf, power: Pick<Cutters, "switchOff" | "switchOn">) {
    this.#bench = bench;
    this.#hostOf = hostOf;
    this.#power = power;
  }

  get running(): readonly string[] {
    return this.#bench.boards.map(({ name }) => name).filter((name) => !this.#stopped.has(name));
  }

  /** Kills the process as in a crash, and prevents systemd from restarting it. */
  async kill(board: string): Promise<void> {
    this.#stopped.set(board, "killed");
    await this.#asRoot(board, "a crash", ["sh", "-ec", killScript]);
  }

  async powerOff(board: string): Promise<void> {
    this.#stopped.set(board, "without power");
    await this.#power.switchOff(board);
  }

  async start(board: string): Promise<void> {
    if (this.#stopped.get(board) === "without power") await this.#power.switchOn(board);
    else await this.#systemctl(board, "start", unit);
    this.#stopped.delete(board);
  }

  async pause(board: string): Promise<void> {
    if (this.#stopped.has(board)) return;
    this.#stopped.set(board, "paused");
    await this.#asRoot(board, "a pause", ["sh", "-ec", pauseScript]);
  }

  /** Does nothing if the board was killed or lost its power meanwhile. */
  async resume(board: string): Promise<void> {
    if (this.#stopped.get(board) !== "paused") return;
    await this.#asRoot(board, "the end of a pause", ["sh", "-ec", resumeScript]);
    this.#stopped.delete(board);
  }

  order(_action: MachineOrder): Promise<void> {
    return Promise.reject(new BenchFailure("A rack does not support this action."));
  }

  /** Starts all boards that the run has stopped. Returns a sentence for each that failed. */
  async startAll(): Promise<readonly string[]> {
    const starts = [...this.#stopped].map(async ([board, how]) => {
      try {
        await (how === "paused" ? this.resume(board) : this.start(board));
        return [];
      } catch (error) {
        const why = messageOf(error);
        return [
          `${board} is still stopped (${why}). Start it by hand: switch it off and on, or "systemctl restart adrift".`,
        ];
      }
    });
    return (await Promise.all(starts)).flat();
  }

  /** Starts or continues a board's service, which a run that was killed can leave stopped. Returns whether it was started. */
  async startIfStopped(board: string): Promise<boolean> {
    try {
      const command = ["systemctl", "is-active", unit];
      const { out } = await this.#hostOf(board).run(command, "", abortedAfter(commandMsMax));
      if (out.trim() === "active") await this.#asRoot(board, "the end of a pause", ["sh", "-ec", resumeScript]);
      if (!["inactive", "failed"].includes(out.trim())) return false;
      await this.#systemctl(board, "start", unit);
      return true;
    } catch {
      // It may still boot, or have no address. The run waits for it, and reports it if it stays away.
      return false;
    }
  }

  #systemctl(board: string, ...args: readonly string[]): Promise<void> {
    return this.#asRoot(board, `"systemctl ${args.join(" ")}"`, ["systemctl", ...args]);
  }

  async #asRoot(board: string, what: string, command: readonly string[]): Promise<void> {
    const host = this.#hostOf(board);
    const { status, err } = await host.run(asRoot(command), "", abortedAfter(commandMsMax));
    if (status === 0) return;
    throw new BenchFailure(`${host.name}: ${what} failed with ${status}: ${err.trim()}`);
  }
}
