/** The command-line tools of libgpiod 1.6 and 2, which differ in their arguments and output. */

import { CutterFailure } from "../cutter.ts";
import type { CommandHost } from "../cutter-context.ts";
import { quoted } from "../hosts/quoted.ts";

/** The consumer name of lines held by this driver. libgpiod 1.6 cannot set it. */
const consumer = "adrift";

/** The kernel's information about a line. */
type LineInfo = { readonly direction: "input" | "output"; readonly heldBy: string | null };

/** Detects the installed version. @throws {CutterFailure} if it is missing or not supported */
export async function findTools(host: CommandHost, activeLow: boolean, signal: AbortSignal): Promise<Tools> {
  const { status, out } = await host.run(["gpioset", "--version"], "", signal);
  const version = /\bv([0-9]+\.[0-9]+[0-9.]*)/.exec(out)?.[1];
  if (status === 0 && version?.startsWith("1.")) return new ToolsV1(host, version, activeLow);
  if (status === 0 && version?.startsWith("2.")) return new ToolsV2(host, version, activeLow);
  const reason = version === undefined ? "gpioset is missing" : `libgpiod ${version} is not supported`;
  throw new CutterFailure(
    `${host.name}: ${reason}. Install libgpiod 1.6 or 2 there (Debian and Raspberry Pi OS: apt install gpiod).`,
  );
}

/** Returns the output of a command. @throws {CutterFailure} if the command fails */
async function outputOf(host: CommandHost, command: readonly string[], signal: AbortSignal): Promise<string> {
  const { status, out, err } = await host.run(command, "", signal);
  if (status === 0) return out;
  const reason = err.trim() || `it ended with ${status}`;
  const advice = /denied|permitted/.test(reason) ? " The user must be root or a member of the group gpio." : "";
  throw new CutterFailure(`${host.name}: ${command.join(" ")}: ${reason}.${advice}`);
}

/** The tools on one machine. All promises reject with a `CutterFailure`. */
abstract class Tools {
  readonly version: string;
  protected readonly host: CommandHost;
  /** The options that make the relay rest while the line is inactive. */
  protected readonly polarity: readonly string[];

  constructor(host: CommandHost, version: string, activeLow: boolean) {
    this.host = host;
    this.version = version;
    this.polarity = activeLow ? ["--active-low"] : [];
  }

  protected abstract setCommand(chip: string, line: string, value: 0 | 1, stays: boolean): readonly string[];
  protected abstract inputCommand(chip: string, line: string): readonly string[] | null;
  protected abstract info(chip: string, line: string, signal: AbortSignal): Promise<LineInfo>;
  protected abstract isDriven(chip: string, line: string, signal: AbortSignal): Promise<boolean>;
  protected abstract readonly holder: string;

  /** The kernel's current name for the chip with this label, such as `gpiochip0`. */
  async chipName(label: string, signal: AbortSignal): Promise<string> {
    const text = await outputOf(this.host, ["gpiodetect"], signal);
    // On a Raspberry Pi 5, /dev/gpiochip4 is a link to gpiochip0, and libgpiod 1.6 lists that chip twice.
    const rows = [...new Set(text.split("\n"))].join("\n");
    const chips = Array.from(rows.matchAll(/^(\S+) \[(.*)\] \([0-9]+ lines\)$/gm), ([, name = "", own = ""]) => ({
      name,
      own,
    }));
    const [chip, ...others] = chips.filter(({ own }) => own === label);
    if (chip !== undefined && others.length === 0) return chip.name;
    const there = chips.map(({ own }) => own).join(", ") || "none that this user may read";
    const what = chip === undefined ? "has no GPIO chip" : `has ${others.length + 1} GPIO chips`;
    throw new CutterFailure(`${this.host.name} ${what} with the label ${label}. Its chips: ${there}.`);
  }

  /** The command that keeps a line active while it runs. It ends with its standard input, and then makes the line inactive. */
  holdCommand(chip: string, line: string): readonly string[] {
    return ["sh", "-c", holdScript(this.setCommand(chip, line, 1, true), this.#released(chip, line))];
  }

  /** Makes a line inactive that no process holds. */
  async release(chip: string, line: string, signal: AbortSignal): Promise<void> {
    await outputOf(this.host, this.#released(chip, line), signal);
    const input = this.inputCommand(chip, line);
    if (input !== null) await outputOf(this.host, input, signal);
  }

  /** Whether `holdCommand` holds the line. */
  async isHeld(chip: string, line: string, signal: AbortSignal): Promise<boolean> {
    const { direction, heldBy } = await this.info(chip, line, signal);
    return direction === "output" && heldBy === this.holder;
  }

  /** Whether the line is active: held by `holdCommand`, or still driven by the chip after its process has ended. */
  async isActive(chip: string, line: string, signal: AbortSignal): Promise<boolean> {
    const { direction, heldBy } = await this.info(chip, line, signal);
    if (heldBy === null) return direction === "output" && (await this.isDriven(chip, line, signal));
    if (direction === "output" && heldBy === this.holder) return true;
    throw new CutterFailure(
      `${this.host.name}: the line ${line} of ${chip} is held as ${direction} by "${heldBy}". No other program can read or ` +
        "change it. End that program, or choose another line for the cable.",
    );
  }

  #released(chip: string, line: string): readonly string[] {
    return this.setCommand(chip, line, 0, false);
  }
}

/** libgpiod 1.6. */
class ToolsV1 extends Tools {
  /** `gpioset` 1.6 always uses its own name as the consumer. */
  protected readonly holder = "gpioset";

  protected setCommand(chip: string, line: string, value: 0 | 1, stays: boolean): readonly string[] {
    return ["gpioset", ...this.polarity, `--mode=${stays ? "signal" : "exit"}`, chip, `${line}=${value}`];
  }

  /** Reading a line makes it an input. This version can report the state of a line without a holder only if it is an input. */
  protected inputCommand(chip: string, line: string): readonly string[] {
    return ["gpioget", ...this.polarity, chip, line];
  }

  protected async info(chip: string, line: string, signal: AbortSignal): Promise<LineInfo> {
    const text = await outputOf(this.host, ["gpioinfo", chip], signal);
    const row = text.split("\n").find((each) => new RegExp(`^\\s*line\\s+${line}:`).test(each));
    const [, user = "", direction] =
      /^\s*line\s+[0-9]+:\s+(?:"[^"]*"|unnamed)\s+("[^"]*"|unused|kernel)\s+(input|output)\b/.exec(row ?? "") ?? [];
    if (direction !== "input" && direction !== "output") throw unknownLine(this.host.name, chip, line, row ?? text);
    return { direction, heldBy: user === "unused" ? null : user.replaceAll('"', "") };
  }

  protected isDriven(chip: string, line: string): Promise<boolean> {
    return Promise.reject(
      new CutterFailure(
        `${this.host.name}: the line ${line} of ${chip} is an output that no process holds, and libgpiod 1 cannot read its ` +
          "level. Heal its cable: this makes the line an input.",
      ),
    );
  }
}

/** libgpiod 2. */
class ToolsV2 extends Tools {
  protected readonly holder = consumer;

  protected setCommand(chip: string, line: string, value: 0 | 1, stays: boolean): readonly string[] {
    // With a toggle time of 0, gpioset sets the line and ends.
    return ["gpioset", ...this.polarity, ...(stays ? [] : ["-t", "0"]), "-C", consumer, "-c", chip, `${line}=${value}`];
  }

  protected inputCommand(): null {
    return null;
  }

  protected async info(chip: string, line: string, signal: AbortSignal): Promise<LineInfo> {
    const text = await outputOf(this.host, ["gpioinfo", "-c", chip, line], signal);
    const [, direction, rest = ""] = /^\S+ [0-9]+\t(?:"[^"]*"|unnamed)\s+(input|output)\b(.*)$/m.exec(text) ?? [];
    if (direction !== "input" && direction !== "output") throw unknownLine(this.host.name, chip, line, text);
    // Up to libgpiod 2.2.1, the consumer of a line without a name has no quotes.
    return { direction, heldBy: /\bconsumer="?([^"]*)/.exec(rest)?.[1] ?? null };
  }

  protected async isDriven(chip: string, line: string, signal: AbortSignal): Promise<boolean> {
    const command = ["gpioget", ...this.polarity, "--as-is", "--numeric", "-C", consumer, "-c", chip, line];
    return (await outputOf(this.host, command, signal)).trim() === "1";
  }
}

function unknownLine(host: string, chip: string, line: string, output: string): CutterFailure {
  return new CutterFailure(
    `${host}: gpioinfo does not report the state of the line ${line} of ${chip}: ${output.trim().slice(0, 200)}`,
  );
}

/**
 * A POSIX shell script that runs `hold`, and after it `release`. It ends `hold` when the script receives a signal, or when
 * its standard input ends, which means that the controller has died. The script ignores SIGPIPE: the shell reports on
 * standard error that `hold` was killed, and after the controller's death that pipe is broken.
 */
function holdScript(hold: readonly string[], release: readonly string[]): string {
  return `
trap '' PIPE
exec 3<&0
${quoted(hold)} </dev/null &
holder=$!
trap 'kill "$holder" 2>/dev/null' TERM INT HUP
{ while read -r line; do :; done; kill "$holder"; } <&3 >/dev/null 2>&1 &
watcher=$!
while kill -0 "$holder" 2>/dev/null; do wait "$holder"; status=$?; done
kill "$watcher" 2>/dev/null
${quoted(release)} </dev/null
exit "$status"
`;
}
