/** Draws scenes of up to three faults, and crash loops. Each choice of a kind, a shape or a moment takes the one with the fewest turns. */

import { type Random, shuffled } from "../../../device/random.ts";
import type { NodeFaultKind } from "../workload/trial-result.ts";
import { type FaultGroup, type Group, type Moment, type Shape, shapesOf } from "./scenes.ts";

/** How often each choice has led to a fault that began. The runs of one command share it. */
export type Tried = Map<string, number>;

/** What a scene is drawn from. */
export type Drawing = {
  readonly kinds: readonly NodeFaultKind[];
  readonly tried: Tried;
  readonly random: Random;
  /** Otherwise a fault lasts for one interval, and fewer faults overlap. */
  readonly hasAllFaults: boolean;
  readonly sparesMajority: boolean;
  readonly isSingleNode: boolean;
  /** How long the nodes need to serve again after a fault, in intervals. */
  readonly recovery: number;
  /** How long a node takes from its start until it is ready, in intervals. */
  readonly startUp: number;
  readonly intervalUs: number;
};

/** Kinds whose effect depends much on their nodes and their moment get more turns. */
const frequentKinds: readonly string[] = ["partition", "crash", "power-cut"];
const restartingKinds: readonly string[] = ["crash", "power-cut"];
const stoppingKinds: readonly string[] = [...restartingKinds, "pause"];
const deposingKinds: readonly string[] = [...stoppingKinds, "partition"];
const leadersSide: readonly string[] = ["leader", "leader's minority"];
const majorities: readonly string[] = ["all", "leader's majority", "followers' majority"];
const overlapping: readonly Moment[] = ["together", "midway", "ending"];
/** How long before a majority stops the clients begin to write keys of their own, in intervals. */
const writesBefore = 0.05;
/** A crash loop is due after `scenesBetween` other scenes. Its nodes stay down for `down` intervals each time. */
const crashLoop = { scenesBetween: 5, down: 0.05, marginUs: 500_000 } as const;
/** The gaps of a crash loop grow in steps of at most `stepUsMax`, as far as their number allows. */
const gapLimits = { countMin: 4, countMax: 8, stepUsMax: 350_000 } as const;
const sinceLoopKey = "scenes since a crash loop";

/** Counts the fault at this place of a scene. */
export function noteTried(tried: Tried, scene: FaultGroup, place: number): void {
  const [before, shape] = [scene[place - 1], scene[place]];
  if (shape === undefined) return;
  // Counted as turns of their kind, repeats would displace its other scenes.
  if (shape.isRepeat) {
    tried.set(sinceLoopKey, 0);
    if (!before?.isRepeat) tried.set(loopKey(shape), (tried.get(loopKey(shape)) ?? 0) + 1);
    return;
  }
  const { kind, moment = "together" } = shape;
  const further = before === undefined ? [sinceLoopKey] : [momentKey(before, moment), pairKey(before, moment, kind)];
  for (const key of [kind, shapeKey(shape), ...further]) tried.set(key, (tried.get(key) ?? 0) + 1);
}

/** A fault, and up to two more, each at a moment of the one before it. */
export function drawScene(drawing: Drawing): FaultGroup {
  const { kinds, random, hasAllFaults, sparesMajority } = drawing;
  const first = drawShape(
    leastTried(drawing, kinds, (kind) => [kind, weightOf(kind)]),
    drawing,
  );
  const scene = [timed(first, hasAllFaults ? writesBefore : 0, drawing)];
  for (let more = random.pick(hasAllFaults ? [0, 1, 1, 2, 2] : [0, 1]); more > 0; more -= 1) {
    scene.push(drawFollowing(scene.at(-1) ?? first, drawing));
  }
  // A second liar, or a second minority, would be more than the nodes have promised to survive.
  return sparesMajority || scene.some(({ kind }) => kind === "lie") ? onOneNode(scene, random) : scene;
}

/** A majority or all nodes stop again and again. `null` unless that is due, and possible with these kinds. */
export function drawCrashLoop(drawing: Drawing): FaultGroup | null {
  const { kinds, tried } = drawing;
  const shapes = kinds
    .filter((kind) => restartingKinds.includes(kind))
    .flatMap(shapesOf)
    .filter((shape) => majorities.includes(groupOf(shape)));
  if (shapes.length === 0 || (tried.get(sinceLoopKey) ?? 0) < crashLoop.scenesBetween) return null;
  const shape = leastTried(drawing, shapes, (each) => [loopKey(each), groupOf(each) === "all" ? 4 : 1]);
  return withRepeats(
    { ...shape, during: [writesBefore, writesBefore + crashLoop.down], writesFrom: 0 },
    shape,
    drawing,
  );
}

/** A fault, followed by repeats of `repeated`. */
export function withRepeats(first: Shape, repeated: Shape, drawing: Drawing): FaultGroup {
  const { down } = crashLoop;
  let end = first.during?.[1] ?? 1;
  const repeats = drawGaps(drawing).map((gap): Shape => {
    end += gap + down;
    return { ...repeated, isRepeat: true, during: [end - down, end] };
  });
  return [first, ...repeats];
}

/**
 * The times from each start to the next stop, which cover the start-up and a margin after it. They share one drawn offset, since
 * independent ones leave holes of up to two steps. A slow start-up gets two more: just after its beginning, and just after its end.
 */
function drawGaps({ random, startUp, intervalUs }: Drawing): readonly number[] {
  const { countMin, countMax, stepUsMax } = gapLimits;
  const margin = crashLoop.marginUs / intervalUs;
  const needed = Math.ceil(((startUp + margin) * intervalUs) / stepUsMax);
  const isSlow = needed > countMax;
  const count = isSlow ? countMin : Math.max(countMin, needed);
  const offset = random.between(1, 1_000) / 1_000;
  const gaps = Array.from({ length: count }, (_, at) => ((at + offset) * (startUp + margin)) / count);
  if (isSlow) gaps.push(offset * margin, startUp + offset * margin);
  return gaps.sort((one, other) => one - other);
}

/** With all faults, every second one of a kind has its most revealing nodes: a lost write shows only if no node has kept it. */
function drawShape(kind: NodeFaultKind, drawing: Drawing): Shape {
  const { tried, hasAllFaults, isSingleNode } = drawing;
  const groups = restartingKinds.includes(kind) || isSingleNode ? ["all"] : leadersSide;
  const revealing = shapesOf(kind).filter((shape) => groups.includes(groupOf(shape)));
  const isTheirTurn = isSingleNode || (hasAllFaults && (tried.get(kind) ?? 0) % 2 === 0);
  return leastTried(drawing, isTheirTurn && revealing.length > 0 ? revealing : shapesOf(kind), (shape) => [
    shapeKey(shape),
    1,
  ]);
}

/** A further fault, at a moment of the one before it. */
export function drawFollowing(before: Shape, drawing: Drawing): Shape {
  const { kinds, random } = drawing;
  const restarts = restartingKinds.includes(before.kind);
  // While all nodes are down, none is left to stop.
  const isVoid = (kind: string): boolean => restarts && groupOf(before) === "all" && stoppingKinds.includes(kind);
  const others = kinds.filter((kind) => kind !== before.kind && !isVoid(kind));
  const moments: readonly Moment[] = [
    ...(others.length > 0 ? overlapping : []),
    ...(deposes(before) ? (["election"] as const) : []),
    ...(deposingKinds.includes(before.kind) ? (["recovery", "service"] as const) : []),
    ...(isVoid(before.kind) ? [] : (["handover"] as const)),
  ];
  const moment = leastTried(drawing, moments, (each) => [
    momentKey(before, each),
    restarts && each === "recovery" ? 20 : each === "election" || (!restarts && each === "together") ? 4 : 1,
  ]);
  const overlaps = overlapping.includes(moment);
  const kind = leastTried(drawing, overlaps ? others : kinds, (each) => [
    pairKey(before, moment, each),
    overlaps ? 1 : restarts && restartingKinds.includes(each) ? 30 : weightOf(each) ** 2,
  ]);
  const drawn = drawShape(kind, drawing);
  const aim = aimOf(before, moment, random);
  const aimed = shapesOf(kind).filter((each) => groupOf(each) === aim);
  return placed({ ...(aimed.length > 0 ? random.pick(aimed) : drawn), moment }, before, drawing);
}

/** The group that a further fault should hit; `null` for any. Nodes that are starting, or were just elected, have work half done. */
function aimOf(before: Shape, moment: Moment, random: Random): string | null {
  if (moment === "election") return random.chance(2, 3) ? "leader" : null;
  if (restartingKinds.includes(before.kind)) return moment === "recovery" ? groupOf(before) : null;
  return random.chance(1, 3) ? groupOf(before) : null;
}

function placed(shape: Shape & { readonly moment: Moment }, { during = [0, 1] }: Shape, drawing: Drawing): Shape {
  const [from, to] = during;
  const share = drawing.random.between(5, 95) / 100;
  const start = {
    together: from + 0.02,
    election: from + 0.02,
    midway: from + share * (to - from),
    ending: Math.max(from, to - 0.05),
    handover: to,
    service: to,
    recovery: to + share * drawing.recovery,
  }[shape.moment];
  return timed(shape, start, drawing, shape.moment === "together" ? to : start);
}

/** Draws a fault's length. Clients learn nothing while a majority is down, and a node falls far behind only in a long fault. */
function timed(shape: Shape, from: number, { random, hasAllFaults }: Drawing, toMin = from): Shape {
  const stopsService = restartingKinds.includes(shape.kind) && majorities.includes(groupOf(shape));
  const length = hasAllFaults ? random.pick(stopsService ? [0.05, 0.2] : [0.15, 0.3, 0.5, 0.5, 0.8, 1.6]) : 1;
  const hasWrites = stopsService && (shape.moment === undefined || shape.moment === "ending");
  return {
    ...shape,
    during: [from, Math.max(toMin, from + length)],
    ...(deposes(shape) && length > 0.15 && { awaitsFailover: true }),
    ...(hasWrites && { writesFrom: Math.max(0, from - writesBefore) }),
  };
}

function onOneNode(scene: FaultGroup, random: Random): FaultGroup {
  if (scene.length === 1 || scene.some((shape) => !("of" in shape) && shape.kind !== "noise")) return scene.slice(0, 1);
  const of = random.pick<Group>(["leader", "follower"]);
  return scene.map((shape) => ("of" in shape ? { ...shape, of, keepsCast: true } : shape));
}

/** The option with the fewest turns for its weight. Among untried ones, a heavier one is more likely to come first. */
function leastTried<Option>(
  { tried, random }: Drawing,
  options: readonly Option[],
  describe: (option: Option) => readonly [key: string, weight: number],
): Option {
  const rated = shuffled(options, random).map((option) => {
    const [key, weight] = describe(option);
    return { option, turns: ((tried.get(key) ?? 0) + random.between(0, 100) / 400) / weight };
  });
  return rated.reduce((least, each) => (each.turns < least.turns ? each : least)).option;
}

function weightOf(kind: string): number {
  return frequentKinds.includes(kind) ? 3 : 1;
}

function groupOf(shape: Shape): string {
  return "of" in shape ? shape.of : "";
}

function deposes(shape: Shape): boolean {
  return deposingKinds.includes(shape.kind) && leadersSide.includes(groupOf(shape));
}

function shapeKey({ during, awaitsFailover, writesFrom, moment, keepsCast, ...shape }: Shape): string {
  return JSON.stringify(shape);
}

function loopKey(shape: Shape): string {
  return `loop of ${shape.kind} of ${groupOf(shape)}`;
}

function momentKey({ kind }: Shape, moment: Moment): string {
  return `${moment} of ${kind}`;
}

function pairKey(before: Shape, moment: Moment, kind: string): string {
  return overlapping.includes(moment)
    ? [before.kind, kind].sort().join(" with ")
    : `${kind} at ${momentKey(before, moment)}`;
}
