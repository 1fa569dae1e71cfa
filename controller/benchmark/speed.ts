/** The whole benchmark: starts the clusters, measures them, and ends them. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { CleanupProcess } from "../base/child/cleanup-process.ts";
import { checkHistoryFile, type Verdict } from "../check/index.ts";
import { startAdrift } from "./adrift-cluster.ts";
import { type Layout, type PartName, partNames } from "./choices.ts";
import type { ComparisonSettings, OwnComparison } from "./comparison.ts";
import type { Contestant } from "./contestant.ts";
import { type CommandLine, startLoadProgram } from "./load/load-program.ts";
import {
  type Contest,
  inFlightLevels,
  measureFailOvers,
  measureIdle,
  measureStarts,
  measureThroughput,
  type OnStep,
  peerFaultsMax,
  prime,
} from "./measure.ts";
import type { Peer } from "./peers.ts";

/** The settings of the benchmark. */
export type SpeedSettings = ComparisonSettings & {
  /** The version of Adrift. */
  readonly version: string;
  /** The system to compare with; `null` for none. */
  readonly peer: Peer | OwnComparison | null;
  /** The compiled program of the peer's own client; `null` for none. */
  readonly loadProgram: CommandLine | null;
  /** The folder for the clients' histories, which are judged at the end; `null` for none. */
  readonly historyFolder: string | null;
};

/** The verdict on a recorded history. */
export type HistoryVerdict = { readonly file: string; readonly verdict: Verdict };

const startsMax = 5;

/** Runs the benchmark. Always ends all clusters. @throws errors of `onStep`, and of clusters that fail */
export async function measureSpeed(settings: SpeedSettings, onStep: OnStep): Promise<readonly HistoryVerdict[]> {
  const { parts, peer, historyFolder } = settings;
  if (historyFolder !== null) mkdirSync(historyFolder, { recursive: true });
  const files: string[] = [];
  if (peer !== null && "measure" in peer) {
    await peer.measure(settings, onStep);
    return [];
  }

  // Adrift as a peer has a layout too, so each layout is a contest of its own.
  const against = peer?.against;
  const groups = against === undefined ? [settings.layouts] : settings.layouts.map((layout) => [layout]);
  // Each part gets new clusters. After an election, a client is no longer connected to the intended member, and heavy
  // writes leave a peer with a larger database for its reads.
  for (const [at, part] of partNames.filter((each) => parts.includes(each)).entries()) {
    const cables = part === "cut";
    const historyFileOf = (layout: Layout): string | null => {
      if (historyFolder === null || part === "start") return null;
      const file = join(historyFolder, `history-${at + 1}-${layout}.jsonl`);
      files.push(file);
      return file;
    };
    for (const layouts of groups) {
      await withContest(
        { settings: { ...settings, layouts, parts: [part] }, peer, cables, historyFileOf, onStep },
        async (contest) => {
          if (against !== undefined && !cables && at === 0)
            settings.onRows(await measureIdle(contest, settings, onStep));
          await measurePart(contest, part, peer, settings, onStep);
        },
      );
    }
  }

  const verdicts: HistoryVerdict[] = [];
  for (const file of files) {
    onStep(`judging ${file}`);
    verdicts.push({ file, verdict: await checkHistoryFile(file) });
  }
  return verdicts;
}

/** Whether any of these parts runs closed loops. */
export function hasRates(parts: readonly PartName[]): boolean {
  return parts.includes("writes") || parts.includes("reads");
}

type ContestSettings = {
  readonly settings: SpeedSettings;
  readonly peer: Peer | null;
  readonly cables: boolean;
  readonly historyFileOf: (layout: Layout) => string | null;
  readonly onStep: OnStep;
};

/** Starts the clusters, measures, and ends them. Another system has no cables, so it is left out if cables are cut. */
async function withContest(
  { settings, peer: system, cables, historyFileOf, onStep }: ContestSettings,
  measure: (contest: Contest) => Promise<void>,
): Promise<void> {
  const running: Contestant[] = [];
  const cleanup = new CleanupProcess();
  const isForRates = hasRates(settings.parts);

  /** Boards that speak the peer's protocol get the peer's client too. */
  function withGenerator(contestant: Contestant): Contestant {
    const { target } = contestant;
    if (!isForRates || settings.loadProgram === null || target.kind === "adrift") return contestant;
    return {
      ...contestant,
      generator: startLoadProgram([...settings.loadProgram, target.endpoints[0] ?? ""], cleanup),
    };
  }

  try {
    const common = {
      version: settings.version,
      protocol: system?.protocol ?? "mqtt",
      replication: system?.against ?? "push",
      cables,
      inFlightMax: Math.max(...inFlightLevels),
    };
    const adrift = new Map<Layout, Contestant>();
    for (const layout of settings.layouts) {
      onStep(`starting three boards, ${layout}`);
      const cluster = await startAdrift({ ...common, layout, historyFile: historyFileOf(layout) });
      running.push(cluster);
      adrift.set(layout, withGenerator(cluster));
    }
    let peer: Contestant | null = null;
    if (system !== null && (!cables || system.against !== undefined)) {
      const [layout = "one-broker"] = settings.layouts;
      onStep(`starting three members of ${system.title}`);
      peer = await system.start({ ...common, layout, historyFile: null }, isForRates ? "rates" : "elections");
      running.push(peer);
    }
    await measure({ adrift, peer: peer && withGenerator(peer) });
    for (const { load } of adrift.values()) await load.close();
  } finally {
    await cleanup.release();
    await Promise.all(running.map((contestant) => contestant.close()));
  }
}

async function measurePart(
  contest: Contest,
  part: PartName,
  peer: Peer | null,
  settings: SpeedSettings,
  onStep: OnStep,
): Promise<void> {
  const { faults, onRows } = settings;
  if (part === "start") {
    onRows(await measureStarts(contest, Math.min(startsMax, faults), onStep));
  } else if (part === "kill" || part === "cut") {
    const times = { adrift: faults, peer: peer?.against === undefined ? Math.min(faults, peerFaultsMax) : faults };
    onRows(await measureFailOvers(contest, part, times, onStep));
  } else {
    const operation = part === "writes" ? "write" : "read";
    await prime(contest, operation, peer?.firstWarmUps ?? 1, settings, onStep);
    await measureThroughput(contest, operation, settings, onStep);
  }
}
