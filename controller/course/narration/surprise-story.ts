/**
 * Describes what the search for surprises has found: a row for each node, and what happened in short sentences.
 *
 * ```text
 * n1  ──● A ──✝
 * n2  ──────────  never delivers "A"
 * n3  ──────────  never delivers "A"
 *
 * n1 delivers "A", and a client reads it.
 * n1 dies. Its last messages, to n2 and n3, are lost.
 * ```
 */

import type { Body, Message } from "../../../device/node/index.ts";
import type { Call, Moment, Place, Search, SmallRun } from "../../../sim/nodes/surprises.ts";
import { capitalized, count, listed, ordinal } from "../../base/words.ts";

/** The wording for one kind of case. */
export type Narrator = {
  /** What a node has done if its clients see `now` instead of `before`. A view's `place` is the learner's line that did it. */
  readonly view?: (before: Body, now: Body) => Deed | null;
  /** What a node has done if it answers this call. */
  readonly answer?: (call: Call) => Deed | null;
  /** What a message between nodes is about. Example: `"A"`. */
  readonly topic: (message: Message) => string;
  /** What is remarkable about a node at the end, or an empty text. Example: `never delivers "A"`. */
  readonly remark?: (run: SmallRun, node: string) => string;
};

/** Something that a node did: a label for its row, and a part of a sentence, such as `delivers "A"`. */
export type Deed = { readonly label: string; readonly text: string };

/** A moment in words. `mark` is for a row of text, and `label` for a picture. Both can be empty. */
export type Step = { readonly node: string; readonly mark: string; readonly label: string; readonly text: string };

/** The row of each node. `moments` must come from the same run. */
export function surpriseRows(run: SmallRun, moments: readonly Moment[], narrator: Narrator): readonly string[] {
  const steps = moments.flatMap((moment) => stepOf(moment, run, narrator) ?? []);
  const columns = steps.filter(({ mark }) => mark !== "");
  const width = Math.max(...Array.from(run.views.keys(), (node) => node.length));
  return [...run.views.keys()].sort().map((node) => {
    const end = run.dead.has(node) ? columns.findLastIndex((step) => step.node === node) : columns.length;
    const cells = columns.slice(0, end + 1).map(({ node: owner, mark }) => {
      return owner === node ? `──${mark} ` : "─".repeat(mark.length + 3);
    });
    const remark = narrator.remark?.(run, node) ?? "";
    return `${node.padEnd(width)}  ${cells.join("")}${run.dead.has(node) ? "" : "──"}${remark && `  ${remark}`}`.trimEnd();
  });
}

/** The result of a search in a few words. */
export function searchText({ runs, failure }: Search<unknown>, surprisesMax: number): string {
  if (failure === null) return `holds in all ${count(runs, "run")} with up to ${count(surprisesMax, "surprise")}`;
  return `${count(failure.run.surprises.length, "surprise")}, found in the ${ordinal(runs)} run`;
}

/** Returns `null` for a moment that needs no words. */
export function stepOf(moment: Moment, run: SmallRun, narrator: Narrator): Step | null {
  if (moment.kind === "surprise") return surpriseStep(moment.place, narrator);
  const node = moment.kind === "answer" ? moment.call.node : moment.node;
  const deed = moment.kind === "answer" ? narrator.answer?.(moment.call) : narrator.view?.(moment.before, moment.now);
  if (!deed) return null;
  // What a dead node did still counts, because a client observed it.
  const witness = moment.kind === "view" && run.dead.has(node) ? ", and a client reads it" : "";
  return { node, mark: `● ${deed.label}`, label: deed.label, text: `${node} ${deed.text}${witness}.` };
}

const fates = { late: "is late", lost: "is lost", repeated: "is duplicated", overdue: "is held up for a long time" };

const outages = {
  dies: { mark: "✝", label: "dies", deed: "dies" },
  restarts: { mark: "↻", label: "restarts", deed: "restarts, without what it had not saved" },
  down: { mark: "↻", label: "is down", deed: "is down for a long time, and loses what it had not saved" },
};

function surpriseStep(place: Place, { topic }: Narrator): Step {
  if ("node" in place) {
    const { mark, label, deed } = outages[place.kind];
    return { node: place.node, mark, label, text: `${place.node} ${deed}.${lossText(place.lost)}` };
  }
  const { by, message } = place.flight;
  const text =
    place.kind === "cut"
      ? `The cable between ${by} and ${message.dest} is cut while ${topic(message)} is on it.`
      : capitalized(`${topic(message)} ${fates[place.kind]} on its way from ${by} to ${message.dest}.`);
  return { node: by, mark: "", label: "", text };
}

function lossText(lost: readonly { readonly message: Message }[]): string {
  const receivers = lost.map(({ message }) => message.dest);
  if (receivers.length === 0) return "";
  const [messages, are] = receivers.length === 1 ? ["message", "is"] : ["messages", "are"];
  return ` Its last ${messages}, to ${listed([...new Set(receivers)])}, ${are} lost.`;
}
