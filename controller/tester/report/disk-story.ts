/** Shows what a node did to its files just before the stop that probably explains a failure. */

import { printable } from "../../../device/printable.ts";
import { count } from "../../base/words.ts";
import { endOfWait } from "../../experiment/analysis/machine-stalls.ts";
import type { DiskStop } from "../world/disk/node-directory.ts";
import type { ReportedRun } from "./figures.ts";

/** One line of the story. `isDamage` marks what was lost, and the stop itself. */
export type DiskLine = { readonly atUs: number; readonly text: string; readonly isDamage: boolean };

const stopsMax = 2;
const fateWords = { kept: "not flushed, but kept", torn: "not flushed: TORN", lost: "not flushed: LOST" } as const;

/** The stops between the first and the last call that show the failure, those that did damage first. None for a valid run. */
export function suspectStops({ result, judged }: Pick<ReportedRun, "result" | "judged">): readonly DiskStop[] {
  const broken = judged.promises.find(({ verdict }) => verdict === "invalid");
  if (broken === undefined) return [];
  const { diskStops = [], failure, events } = result;
  const failed = events.findLast((event) => event.kind === "fails")?.node;
  const hasCalls = failure === null && broken.calls.length > 0;
  const fromUs = hasCalls ? Math.min(...broken.calls.map(({ invokedAtUs }) => invokedAtUs)) : 0;
  const toUs = hasCalls ? Math.max(...broken.calls.map(endOfWait)) : Number.POSITIVE_INFINITY;
  const before = diskStops.filter(({ node, atUs }) => atUs <= toUs && node === (failed ?? node));
  const between = before.filter(({ atUs }) => atUs >= fromUs);
  // A lost write has met the first harmful stop after it. A program that fails has read what the last one left.
  const inOrder = hasCalls && between.length > 0 ? between : before.toReversed();
  const harmful = inOrder.filter(({ damaged, isMidUpdate }) => damaged > 0 || isMidUpdate);
  const chosen = harmful.length > 0 ? harmful.slice(0, stopsMax) : inOrder.slice(0, 1);
  return chosen.toSorted((one, other) => one.atUs - other.atUs);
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
