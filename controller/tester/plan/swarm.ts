/**
 * The runs of a series, which is the default test of a model file.
 *
 * With all kinds of faults in one long run, each hides the damage of the others: a restart renews a dead connection, and fetches
 * a lost write again. So each run has only a few kinds, and ends with a look at the data. That is swarm testing (Groce et al., 2012).
 * A run's profile fixes its tempo and its main kind, so that every series covers them all. Its seed draws the rest.
 */

import { createRandom, shuffled } from "../../../device/random.ts";
import { whyImpossible } from "../../experiment/fault-kinds.ts";
import type { NodeFaultKind } from "./faults/kinds.ts";
import { drawnKinds } from "./faults/nemesis.ts";
import type { RunSettings, TestSettings } from "./settings.ts";

/** The settings that the user's options can fix for all runs. */
export type Tunable = "requestsPerSecond" | "clientCount" | "faultIntervalUs";

/** The settings in which the runs of a series differ. */
export type Draw = Required<Pick<RunSettings, Tunable | "durationUs" | "faults" | "hasAllFaults" | "swarm">>;

/** What the draws depend on. */
export type SwarmBasis = {
  readonly settings: TestSettings & Pick<RunSettings, "lacksWallClock">;
  readonly fixed: readonly Tunable[];
  /** How long the nodes take from their start until a request succeeds. */
  readonly warmUpUs: number;
};

/** Idle time costs little, so all tempos have a similar number of requests, and differ in how far those are spread. */
type Tempo = { readonly seconds: number; readonly intervalSeconds: number; readonly requests: number };

const tempos = {
  /** Requests overlap even if each takes only milliseconds. */
  burst: { seconds: 1.5, intervalSeconds: 0.4, requests: 160 },
  short: { seconds: 8, intervalSeconds: 2, requests: 120 },
  /** Faults outlast leases and slow timeouts. */
  long: { seconds: 75, intervalSeconds: 20, requests: 200 },
} as const satisfies Record<string, Tempo>;

type Profile = {
  readonly tempo: Tempo;
  /** `null` for a run without faults. */
  readonly kind: NodeFaultKind | null;
  /** Whether it also draws other kinds. */
  readonly isMixed?: true;
  /** See `RunSettings.swarm`. */
  readonly fileStopsMax?: number;
};

const { burst, short, long } = tempos;
const calm: Profile = { tempo: burst, kind: null };

/** The first run is repeated, and the last ones should end together, so those are cheap. */
const profiles: readonly Profile[] = [
  { tempo: short, kind: "partition" },
  { tempo: short, kind: "power-cut" },
  calm,
  { tempo: short, kind: "pause", isMixed: true },
  { tempo: long, kind: "partition" },
  { tempo: short, kind: "crash", fileStopsMax: 6 },
  { tempo: short, kind: "noise" },
  { tempo: burst, kind: "power-cut", fileStopsMax: 10 },
  { tempo: long, kind: "pause", isMixed: true },
  { tempo: short, kind: "crash", isMixed: true },
  { tempo: short, kind: "one-way", isMixed: true },
  { tempo: short, kind: "power-cut", isMixed: true },
  { tempo: short, kind: "clock-jump", isMixed: true },
  { tempo: burst, kind: "partition", isMixed: true },
];

/** If few kinds were asked for, their profiles repeat. */
const runsMin = 6;
/** Each costs the start of a process, and repairs what other faults have broken. */
const restartingKinds: readonly NodeFaultKind[] = ["crash", "power-cut"];
/** Nodes that warm up for longer than this get slower runs. */
const usualWarmUpUs = 1_500_000;
const secondUs = 1_000_000;

/** The seeds of a series, and their draws. A seed gives the same run in whichever series it is. */
export function drawSeries(basis: SwarmBasis, firstSeed: number): readonly { seed: number; draw: Draw }[] {
  const { settings } = basis;
  const asked = drawnKinds(settings);
  const possible = asked.filter((kind) => whyImpossible(kind, settings, true) === null);
  const listed = profiles.filter(({ kind }) => kind === null || possible.includes(kind));
  const unlisted = possible.filter((kind) => listed.every((profile) => profile.kind !== kind));
  const all = [...listed, ...unlisted.map((kind): Profile => ({ tempo: short, kind, isMixed: true }))];
  const cycle = possible.length > 0 ? all : [calm, { ...calm, tempo: short }, { ...calm, tempo: long }];
  // A run records why these did not happen.
  const impossible = asked.filter((kind) => !possible.includes(kind));
  return Array.from({ length: Math.max(runsMin, cycle.length) }, (_, at) => {
    const seed = firstSeed + at;
    const draw = drawRun(cycle.at((seed - 1) % cycle.length) ?? calm, seed, possible, basis);
    return { seed, draw: { ...draw, faults: [...draw.faults, ...impossible] } };
  });
}

function drawRun(profile: Profile, seed: number, possible: readonly NodeFaultKind[], basis: SwarmBasis): Draw {
  const { settings, fixed, warmUpUs } = basis;
  const { tempo, kind, isMixed, fileStopsMax = 0 } = profile;
  const random = createRandom(seed).fork("swarm");
  const others = possible.filter((other) => other !== kind && !restartingKinds.includes(other));
  const added = isMixed ? shuffled(others, random).slice(0, random.between(1, 3)) : [];
  const usualIntervalUs = Math.min(
    Math.max(1, warmUpUs / usualWarmUpUs) * tempo.intervalSeconds * secondUs,
    Math.max(long.intervalSeconds * secondUs, warmUpUs),
  );
  const chosen = (name: Tunable, drawn: number): number => (fixed.includes(name) ? settings[name] : drawn);
  const faultIntervalUs = chosen("faultIntervalUs", Math.round(usualIntervalUs));
  const seconds = Math.ceil(
    (tempo.seconds * Math.max(faultIntervalUs / secondUs, tempo.intervalSeconds)) / tempo.intervalSeconds,
  );
  const rate = (tempo.requests * random.between(70, 140)) / 100 / seconds;
  return {
    durationUs: seconds * secondUs,
    requestsPerSecond: chosen("requestsPerSecond", Math.ceil(rate)),
    clientCount: chosen("clientCount", settings.bench.boards.length * random.between(2, 6)),
    faultIntervalUs,
    faults: kind === null ? [] : [kind, ...added],
    // Otherwise each fault lasts for one interval, as that option promises.
    hasAllFaults: settings.hasAllFaults === true || !fixed.includes("faultIntervalUs"),
    swarm: { fileStopsMax },
  };
}
