/** `adrift bench`: measures three boards on this machine, alone or beside another system. */

import { statfsSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, relative } from "node:path";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { terminal } from "../../base/terminal.ts";
import { version } from "../../base/version.ts";
import { type Layout, layouts, type PartName, type PeerName, partNames } from "../../benchmark/choices.ts";
import type { OwnComparison } from "../../benchmark/comparison.ts";
import { buildClient } from "../../benchmark/load/build-client.ts";
import { findPeer, type Peer } from "../../benchmark/peers.ts";
import type { Row } from "../../benchmark/row.ts";
import { type HistoryVerdict, hasRates, measureSpeed } from "../../benchmark/speed.ts";
import { headText, rowText, type TableShape } from "../../benchmark/table.ts";
import { verdictWord, wrapped } from "../../experiment/report/text.ts";
import { ignoreInGit } from "../../runs/git-ignore.ts";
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

/** The results so far. */
type SpeedReport = Pick<TableShape, "adrift" | "peer"> & {
  readonly rows: Row[];
  readonly notes: string[];
  verdicts: readonly HistoryVerdict[];
  interrupted: boolean;
};

const warmUpSecondsMax = 10;

/** The type of a tmpfs, as reported by `statfs`. */
const tmpfsType = 0x01021994;

/** Ctrl-C was pressed. */
class Interrupted extends Error {}

/** Measures, and prints each row at once. With `--json`, the table goes to standard error. */
export async function bench(shell: Shell, given: BenchOptions): Promise<ExitStatus> {
  const options = { warmUp: Math.min(2 * given.seconds, warmUpSecondsMax), ...given };
  const peer = options.vs === undefined ? null : findPeer(options.vs);
  if (peer !== null) checkOptions(options, peer);
  const interruption = shell.noteInterruption();
  const folder = options.check === true ? join(shell.folder, "runs", `${timestamp(new Date())}-bench`) : null;
  if (folder !== null) ignoreInGit(folder);
  const { seconds, rounds, warmUp: warmUpSeconds, faults, only: parts = partNames } = options;
  const shape = shapeOf(options, peer);
  const report: SpeedReport = {
    adrift: shape.adrift,
    peer: shape.peer,
    rows: [],
    notes: notes(options, peer),
    verdicts: [],
    interrupted: false,
  };
  const out = options.json === true ? shell.err : shell.out;
  const paint = painter(out.isColoured);

  function print(text: string): void {
    if (shell.err.isTerminal) shell.err.write(terminal.clearLine);
    out.write(text);
  }

  function onStep(step: string): void {
    if (interruption.isRequested) throw new Interrupted();
    shell.err.write(shell.err.isTerminal ? terminal.clearLine + step : `${step}\n`);
  }

  function onRows(rows: readonly Row[]): void {
    report.rows.push(...rows);
    print(rows.map((row) => rowText(shape, row)).join(""));
  }

  const cleanup = new CleanupProcess();
  try {
    const client = peer !== null && "client" in peer && hasRates(parts) ? peer.client : undefined;
    const built = client === undefined ? null : await buildClient(client, cleanup, onStep);
    if (interruption.isRequested) throw new Interrupted();
    if (built !== null) report.notes.push(built.note);
    for (const note of report.notes) print(`${wrapped(note, Math.min(out.columns, 100)).join("\n")}\n\n`);
    print(headText(shape, paint));
    const settings = { parts, layouts: shape.layouts, seconds, rounds, warmUpSeconds, faults, version, peer, onRows };
    const loadProgram = built?.command ?? null;
    report.verdicts = await measureSpeed({ ...settings, loadProgram, historyFolder: folder }, onStep);
  } catch (error) {
    // Ctrl-C also ends a stock load generator, which fails its round.
    if (!interruption.isRequested) throw error;
    report.interrupted = true;
  } finally {
    print("");
    await cleanup.release();
  }
  for (const { file, verdict } of report.verdicts)
    print(`\n${verdictWord(verdict.verdict, paint)}  ${relative(shell.folder, file)}: ${verdict.reason}\n`);
  if (options.json === true) shell.out.write(`${JSON.stringify(documentOf(report, options), null, 2)}\n`);
  return report.interrupted ? exitStatus.unknown : statusOf(worstOf(report));
}

function shapeOf({ layout, allLayouts }: BenchOptions, peer: Peer | OwnComparison | null): TableShape {
  return {
    adrift: (peer !== null && "against" in peer ? peer.against : null) ?? `adrift ${version}`,
    peer: peer?.title ?? null,
    layouts: [...new Set<Layout>(layout ?? (allLayouts === true ? layouts : ["one-broker"]))],
    isWide: peer !== null && "measure" in peer,
  };
}

function checkOptions({ check, only = [], vs }: BenchOptions, peer: Peer | OwnComparison): void {
  if ("measure" in peer) {
    if (check === true) throw new UserError(`--vs ${vs} records no history for --check: leave out one of the two.`);
    const other = only.find((part) => !peer.parts.includes(part));
    if (other !== undefined)
      throw new UserError(`--vs ${vs} does not measure "${other}". Its parts are: ${peer.parts.join(", ")}.`);
  } else if (check === true && peer.protocol === "zookeeper") {
    throw new UserError(
      "--check expects linearizable reads, which the ZooKeeper protocol does not guarantee: leave out one of the two.",
    );
  }
}

/** The method, in paragraphs. */
function notes({ seconds, rounds, warmUp }: SpeedOptions, peer: Peer | OwnComparison | null): string[] {
  const count = `${rounds} ${rounds === 1 ? "round" : "rounds"}`;
  const ownLoad = peer !== null && "measure" in peer ? peer.load?.(seconds) : undefined;
  const all = [
    `Three members on this machine (${availableParallelism()} cores),`,
    ownLoad === undefined
      ? `256-byte values on 1,000 keys, clients in a separate process; ${count} of ${seconds} s after a warm-up of ${warmUp} s.`
      : `${count} of ${ownLoad}`,
    "Each figure is the median of its rounds; spread: the lowest and the highest.",
    process.platform === "linux"
      ? `Load: the share of the machine's CPU time that the load generator took; one core is ${Math.round(100 / availableParallelism())} %.`
      : "Load: the load generator's share of CPU time is measured only on Linux.",
  ];
  if (ownLoad === undefined)
    all.push("Each: an operation's share of all payloads between boards, and of the time of boards and brokers.");
  if (peer === null || !("measure" in peer)) {
    all.push(
      "Data is flushed to disk before it is acknowledged.",
      ...(peer?.protocol === "zookeeper" ? [] : ["Reads are linearizable."]),
      "Failover: from the fault to the next acknowledged write of a client that has one write in flight and retries it.",
      "Start: from the start of all three processes until one leads, which takes two votes.",
      "Memory: a broker in a process of its own is not counted.",
    );
  }
  if (isInMemory(tmpdir())) {
    all.push(
      `${tmpdir()} is in memory, so flushes do not reach a disk: set TMPDIR to a folder on the disk to measure.`,
    );
  }
  return [all.join(" "), ...(peer === null ? [] : [`Ratio: ours divided by theirs. ${peer.note}`])];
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
