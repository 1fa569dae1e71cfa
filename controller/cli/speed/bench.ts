/** `adrift bench`: measures three boards on this machine, alone or beside another system. */

import { statfsSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, relative } from "node:path";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { terminal } from "../../base/terminal.ts";
import { version } from "../../base/version.ts";
import { painter } from "../../report/paint.ts";
import { verdictWord, wrapped } from "../../report/text.ts";
import { type Layout, layouts, type PartName, type PeerName, partNames } from "../../speed/choices.ts";
import type { OwnComparison } from "../../speed/comparison.ts";
import { findPeer, type Peer } from "../../speed/peers.ts";
import { measureSpeed, type SpeedReport } from "../../speed/speed.ts";
import { tableText } from "../../speed/table.ts";
import { statusOf } from "../status.ts";

/** The options of `adrift bench`. */
export type BenchOptions = {
  readonly vs?: PeerName;
  readonly layout?: readonly Layout[];
  readonly allLayouts?: true;
  readonly seconds: number;
  readonly warmUp?: number;
  readonly rounds: number;
  readonly faults: number;
  readonly only?: readonly PartName[];
  readonly check?: true;
  readonly json?: true;
};

type SpeedOptions = BenchOptions & { readonly warmUp: number };

const warmUpSecondsMax = 10;

/** The type of a tmpfs, as reported by `statfs`. */
const tmpfsType = 0x01021994;

/** Ctrl-C was pressed. */
class Interrupted extends Error {}

/** Measures, and prints a table. */
export async function bench(shell: Shell, given: BenchOptions): Promise<ExitStatus> {
  const options = { warmUp: Math.min(2 * given.seconds, warmUpSecondsMax), ...given };
  const peer = options.vs === undefined ? null : findPeer(options.vs);
  if (peer !== null) checkOptions(options, peer);
  const interruption = shell.noteInterruption();
  const folder = options.check === true ? join(shell.folder, "runs", `${timestamp(new Date())}-bench`) : null;
  try {
    const report = await measureSpeed(
      {
        parts: options.only ?? partNames,
        layouts: [...new Set<Layout>(options.layout ?? (options.allLayouts === true ? layouts : ["one-broker"]))],
        seconds: options.seconds,
        rounds: options.rounds,
        warmUpSeconds: options.warmUp,
        faults: options.faults,
        version,
        peer,
        historyFolder: folder,
      },
      (step) => {
        if (interruption.isRequested) throw new Interrupted();
        shell.err.write(shell.err.isTerminal ? terminal.clearLine + step : `${step}\n`);
      },
    );
    if (shell.err.isTerminal) shell.err.write(terminal.clearLine);
    if (options.json === true) shell.out.write(`${JSON.stringify(documentOf(report, options), null, 2)}\n`);
    else print(shell, report, options, peer);
    return statusOf(worstOf(report));
  } catch (error) {
    if (error instanceof Interrupted) return exitStatus.unknown;
    throw error;
  }
}

function checkOptions({ check, only = [], vs }: BenchOptions, peer: Peer | OwnComparison): void {
  if ("measure" in peer) {
    if (check === true) throw new UserError(`--vs ${vs} records no history for --check: leave out one of the two.`);
    const other = only.find((part) => !peer.parts.includes(part));
    if (other !== undefined)
      throw new UserError(`--vs ${vs} does not measure "${other}". Its parts are: ${peer.parts.join(", ")}.`);
  } else if (check === true && peer.protocol === "zookeeper") {
    throw new UserError(
      "--check expects linearizable reads, which ZooKeeper's protocol does not promise: leave out one of the two.",
    );
  }
}

function print(
  { out, folder }: Shell,
  report: SpeedReport,
  options: SpeedOptions,
  peer: Peer | OwnComparison | null,
): void {
  const paint = painter(out.isColoured);
  out.write(`${tableText(report, paint)}\n`);
  for (const line of wrapped(notes(options, peer).join(" "), Math.min(out.columns, 100))) out.write(`${line}\n`);
  for (const { file, verdict } of report.verdicts) {
    out.write(`\n${verdictWord(verdict.verdict, paint)}  ${relative(folder, file)}: ${verdict.reason}\n`);
  }
}

function notes({ seconds, rounds, warmUp }: SpeedOptions, peer: Peer | OwnComparison | null): readonly string[] {
  const count = `${rounds} ${rounds === 1 ? "round" : "rounds"}`;
  const ownLoad = peer !== null && "measure" in peer ? peer.load?.(seconds) : undefined;
  const all = [
    `Three members on this machine (${availableParallelism()} cores),`,
    ownLoad === undefined
      ? `256-byte values on 1,000 keys, clients in a separate process; ${count} of ${seconds} s after a warm-up of ${warmUp} s.`
      : `${count} of ${ownLoad}`,
    "Each figure is the median of its rounds; spread: the lowest and the highest.",
  ];
  if (peer === null || !("measure" in peer)) {
    all.push(
      "Data is flushed to disk before it is acknowledged.",
      ...(peer?.protocol === "zookeeper" ? [] : ["Reads are linearizable."]),
      "Fail-over: from the fault to the next acknowledged write of a client that has one write in flight and retries it.",
      "Start: from the start of all three processes until one leads, which takes two votes.",
    );
  }
  if (peer !== null) all.push("Ratio: ours divided by theirs.", peer.note);
  if (isInMemory(tmpdir())) {
    all.push(
      `${tmpdir()} is in memory, so flushes do not reach a disk: set TMPDIR to a folder on the disk to measure.`,
    );
  }
  return all;
}

function documentOf(report: SpeedReport, { seconds, rounds, warmUp, faults }: SpeedOptions) {
  return {
    ...report,
    settings: { seconds, rounds, warmUp, faults },
    machine: { cores: availableParallelism(), node: process.version, platform: process.platform, arch: process.arch },
    verdicts: report.verdicts.map(({ file, verdict: { verdict, reason, statistics } }) => ({
      file,
      verdict,
      reason,
      statistics,
    })),
  };
}

function worstOf({ verdicts }: SpeedReport) {
  const all = verdicts.map(({ verdict }) => verdict.verdict);
  if (all.includes("invalid")) return "invalid";
  return all.includes("unknown") ? "unknown" : "valid";
}

function isInMemory(folder: string): boolean {
  return process.platform === "linux" && statfsSync(folder).type === tmpfsType;
}

/** The format that the names of run folders have. */
function timestamp(now: Date): string {
  return now.toISOString().slice(0, 19).replaceAll(":", "-");
}
