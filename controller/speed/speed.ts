/** The whole benchmark: starts the clusters, measures them, and ends them. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { checkHistoryFile, type Verdict } from "../check/index.ts";
import { startAdrift } from "./adrift-cluster.ts";
import type { Layout, PartName } from "./choices.ts";
import type { ComparisonSettings, OwnComparison } from "./comparison.ts";
import type { Contestant, FaultName } from "./contestant.ts";
import {
  type Contest,
  inFlightLevels,
  measureFailOvers,
  measureIdle,
  measureStarts,
  measureThroughput,
  type OnStep,
  peerFaultsMax,
} from "./measure.ts";
import type { Peer } from "./peers.ts";
import type { Row } from "./row.ts";

/** The settings of the benchmark. */
export type SpeedSettings = ComparisonSettings & {
  /** The version of Adrift. */
  readonly version: string;
  /** The system to compare with; `null` for none. */
  readonly peer: Peer | OwnComparison | null;
  /** The folder for the clients' histories, which are judged at the end; `null` for none. */
  readonly historyFolder: string | null;
};

/** The results. */
export type SpeedReport = {
  readonly adrift: string;
  readonly peer: string | null;
  readonly rows: readonly Row[];
  /** One for each recorded history. */
  readonly verdicts: readonly { readonly file: string; readonly verdict: Verdict }[];
};

const startsMax = 5;

/** Runs the benchmark. Always ends all clusters. @throws errors of `onStep`, and of clusters that fail */
export async function measureSpeed(settings: SpeedSettings, onStep: OnStep): Promise<SpeedReport> {
  const { parts, peer, historyFolder } = settings;
  if (historyFolder !== null) mkdirSync(historyFolder, { recursive: true });
  const rows: Row[] = [];
  const files: string[] = [];
  const names = { adrift: `adrift ${settings.version}`, peer: peer?.title ?? null };
  if (peer !== null && "measure" in peer) return { ...names, rows: await peer.measure(settings, onStep), verdicts: [] };

  // Adrift as a peer has a layout too, so each layout is a contest of its own.
  const against = peer?.against;
  const groups = against === undefined ? [settings.layouts] : settings.layouts.map((layout) => [layout]);
  for (const [at, cables] of [false, true].entries()) {
    const here = parts.filter((part) => (part === "cut") === cables);
    if (here.length === 0) continue;
    const historyFileOf = (layout: Layout): string | null => {
      if (historyFolder === null) return null;
      const file = join(historyFolder, `history-${at + 1}-${layout}.jsonl`);
      files.push(file);
      return file;
    };
    for (const layouts of groups) {
      await withContest(
        { settings: { ...settings, layouts }, peer, cables, historyFileOf, onStep },
        async (contest) => {
          if (against !== undefined && !cables) rows.push(...(await measureIdle(contest, settings, onStep)));
          rows.push(...(await measureParts(contest, here, settings, onStep)));
        },
      );
    }
  }

  const verdicts: { file: string; verdict: Verdict }[] = [];
  for (const file of files) {
    onStep(`judging ${file}`);
    verdicts.push({ file, verdict: await checkHistoryFile(file) });
  }
  return { ...names, ...(against === undefined ? {} : { adrift: against }), rows, verdicts };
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
      adrift.set(layout, cluster);
    }
    let peer: Contestant | null = null;
    if (system !== null && (!cables || system.against !== undefined)) {
      const [layout = "one-broker"] = settings.layouts;
      onStep(`starting three members of ${system.title}`);
      peer = await system.start({ ...common, layout, historyFile: null });
      running.push(peer);
    }
    await measure({ adrift, peer });
    for (const { load } of adrift.values()) await load.close();
  } finally {
    await Promise.all(running.map((contestant) => contestant.close()));
  }
}

async function measureParts(
  contest: Contest,
  parts: readonly PartName[],
  settings: SpeedSettings,
  onStep: OnStep,
): Promise<readonly Row[]> {
  const rows: Row[] = [];
  if (parts.includes("start"))
    rows.push(...(await measureStarts(contest, Math.min(startsMax, settings.faults), onStep)));
  if (parts.includes("writes")) rows.push(...(await measureThroughput(contest, "write", settings, onStep)));
  if (parts.includes("reads")) rows.push(...(await measureThroughput(contest, "read", settings, onStep)));
  for (const fault of ["kill", "cut"] satisfies FaultName[]) {
    if (!parts.includes(fault)) continue;
    const isAdrift = settings.peer !== null && "against" in settings.peer;
    const times = {
      adrift: settings.faults,
      peer: isAdrift ? settings.faults : Math.min(settings.faults, peerFaultsMax),
    };
    rows.push(...(await measureFailOvers(contest, fault, times, onStep)));
  }
  return rows;
}
