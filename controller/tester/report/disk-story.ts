/** Shows what a node did to its files just before the stop that probably explains a failure. */

import { printable } from "../../../device/printable.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { count } from "../../base/words.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { endOfWait } from "../../experiment/analysis/machine-stalls.ts";
import { spanOf } from "../verdict/answers.ts";
import type { DiskStop } from "../world/disk/node-directory.ts";
import type { ReportedRun } from "./figures.ts";

/** One line of the story. `isDamage` marks what was lost, and the stop itself. */
export type DiskLine = { readonly atUs: number; readonly text: string; readonly isDamage: boolean };

const stopsMax = 2;
const fateWords = { kept: "not flushed, but kept", torn: "not flushed: TORN", lost: "not flushed: LOST" } as const;

/**
 * The stops that may explain a failure, those that did damage first. None for a valid run. The stop of a node that merely took part
 * in the calls counts only if it did damage meanwhile, and if no such stop hit a node that failed.
 */
export function suspectStops({ result, judged }: Pick<ReportedRun, "result" | "judged">): readonly DiskStop[] {
  const broken = judged.promises.find(({ verdict }) => verdict === "invalid");
  if (broken === undefined || broken.name === "availability") return [];
  const { diskStops = [], failure, events } = result;
  const calls = failure === null ? broken.calls : [];
  if (calls.length === 0) {
    // A program that fails has read what the last stop left.
    const failed = events.findLast((event) => event.kind === "fails")?.node;
    return worstOf(diskStops.filter(({ node }) => node === (failed ?? node)).toReversed());
  }
  const { fromUs, toUs } = spanOf(calls);
  const wrong = calls.filter((_, at) => at === (broken.deadEnd?.wrong ?? at));
  const before = diskStops.filter(({ atUs }) => atUs <= toUs);
  const own = before.filter(({ node }) => wrong.some((call) => call.node === node));
  // A lost write has met the first harmful stop after it.
  const ownBetween = own.filter(({ atUs }) => atUs >= fromUs);
  if (ownBetween.some(isHarmful)) return worstOf(ownBetween);
  const involved = nodesInvolved(calls, events);
  const others = before.filter((stop) => stop.atUs >= fromUs && isHarmful(stop) && involved.has(stop.node));
  return worstOf([others, ownBetween].find(({ length }) => length > 0) ?? own.toReversed());
}

function isHarmful({ damaged, isMidUpdate }: DiskStop): boolean {
  return damaged > 0 || isMidUpdate;
}

/** The first harmful stops, or else the first stop. */
function worstOf(stops: readonly DiskStop[]): readonly DiskStop[] {
  const harmful = stops.filter(isHarmful);
  const chosen = harmful.length > 0 ? harmful.slice(0, stopsMax) : stops.slice(0, 1);
  return chosen.toSorted((one, other) => one.atUs - other.atUs);
}

/** The nodes that got these calls, and those that they reached while they worked on them. */
function nodesInvolved(calls: readonly Call[], events: readonly NodeEvent[]): ReadonlySet<string> {
  const reached = events
    .filter((event) => event.kind === "message")
    .filter(({ lost }) => lost === null)
    .filter(({ by, atUs }) =>
      calls.some((call) => call.node === by && call.invokedAtUs <= atUs && atUs <= endOfWait(call)),
    );
  return new Set([...calls.map(({ node }) => node), ...reached.map(({ message }) => message.dest)]);
}

/** The title of a stop's story. */
export function diskTitle({ node, kind }: DiskStop): string {
  return `The last file operations of ${node} before a ${kind === "crash" ? "crash" : "power cut"}`;
}

/** The operations, and then the stop. */
export function diskLines({ node, kind, atUs, operations, damaged }: DiskStop): readonly DiskLine[] {
  const texts = operations.map(({ text }) => printable(text));
  const width = Math.max(0, ...texts.map(({ length }) => length));
  const lines = operations.map(({ atUs: doneUs, fate }, at) => ({
    atUs: doneUs,
    text: fate === undefined ? (texts[at] ?? "") : `${texts[at]?.padEnd(width)}  ${fateWords[fate]}`,
    isDamage: fate === "lost" || fate === "torn",
  }));
  const earlier = damaged - lines.filter(({ isDamage }) => isDamage).length;
  const rest = earlier === 0 ? "" : ` That also damages ${count(earlier, "earlier operation")} without a flush.`;
  const text =
    kind === "crash"
      ? `${node} is killed here. All that it has written stays.`
      : `${node} loses its power here.${rest}`;
  return [...lines, { atUs, text, isDamage: true }];
}
