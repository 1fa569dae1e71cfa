/** The past of a scripted run, as a space-time diagram that grows with each move. */

import type { Message } from "../../cluster-view/model.ts";
import { progressOf } from "../../diagram/arrows.ts";
import type { Arrow, Band, DiagramData, Mark } from "../../diagram/model.ts";

/** Words at a moment of a node's row. */
export type Note = Pick<Mark, "tone" | "look"> & { readonly label: string };

/** What a running node's row shows. */
export type RowState = {
  /** A role that lasts, such as `locked`. */
  readonly band?: Pick<Band, "label" | "tone"> | null;
  /** What the node knows or has done. Each is marked at the move that adds it to this list. */
  readonly notes?: readonly (Note | string)[];
};

/** The diagram after a move. The pasts of one run share their `rows`. */
export type Past = DiagramData & { readonly now: number };

/** A node after a move. */
export type NodeState = RowState & {
  readonly row: string;
  readonly isAlive: boolean;
  readonly cutFrom: readonly string[];
};
type MovedMessage = Message & { readonly id: number; readonly sentMove: number };
type OpenBand = Omit<Band, "start" | "end">;

/** The time that a move takes in the diagram. */
const durations = { travel: 1, change: 0.5, other: 0.25 } as const;
const waitingProgresses = [0.55, 0.82, 0.28] as const;

/** Collects the moves of one run. */
export class PastRecorder {
  #past: Past;
  /** By move. */
  readonly #times: number[] = [];
  /** By message. An arrow keeps its place in the list. */
  readonly #arrows = new Map<number, Arrow>();
  /** By row, in the last move in which its node ran. */
  readonly #labels = new Map<string, readonly string[]>();
  readonly #pending: Omit<Mark, "at">[] = [];

  constructor(rows: readonly string[]) {
    this.#past = { rows, arrows: [], bands: [], marks: [], now: 0 };
  }

  /** A recorder that goes on from the last move, independently of this one. */
  copy(): PastRecorder {
    const copy = new PastRecorder([]);
    copy.#past = this.#past;
    copy.#times.push(...this.#times);
    for (const [id, arrow] of this.#arrows) copy.#arrows.set(id, arrow);
    for (const [row, labels] of this.#labels) copy.#labels.set(row, labels);
    return copy;
  }

  /** Adds a mark to the next move. */
  mark(mark: Omit<Mark, "at">): void {
    this.#pending.push(mark);
  }

  /** Adds a move, with its ended and held messages, and the states after it. */
  add(messages: readonly MovedMessage[], nodes: readonly NodeState[]): Past {
    const before = this.#past;
    const marks = [...this.#pending.splice(0), ...nodes.flatMap((node) => this.#newNotes(node))];
    const lasting = nodes.flatMap((node) => bandsOf(node, nodes));
    const begun = lasting.filter((band) => !before.bands.some((old) => old.end === null && isSame(old, band)));
    const otherwise =
      marks.length + begun.length > 0 || messages.some(({ id }) => !this.#arrows.has(id))
        ? durations.change
        : durations.other;
    const now = before.now + (messages.some(({ progress }) => progress === 1) ? durations.travel : otherwise);
    for (const { id, sentMove, from, to, label, tone = 0, variant, isReply = false, progress, loss } of messages) {
      const start = this.#arrows.get(id)?.start ?? this.#times[sentMove] ?? before.now;
      const end = progress === 1 ? now : null;
      const waiting = end === null && { progress: this.#arrows.get(id)?.progress ?? this.#freeProgress(to) };
      this.#arrows.set(id, {
        from,
        to,
        label,
        tone: variant || tone,
        isReply,
        start,
        end,
        isLost: loss !== undefined,
        ...waiting,
      });
    }
    this.#times.push(now);
    const isOver = (old: Band): boolean => old.end === null && !lasting.some((band) => isSame(old, band));
    this.#past = {
      rows: before.rows,
      now,
      arrows: [...this.#arrows.values()],
      bands: [
        ...before.bands.map((band) => (isOver(band) ? { ...band, end: now } : band)),
        ...begun.map((band) => ({ ...band, start: now, end: null })),
      ],
      marks: [...before.marks, ...marks.map((mark) => ({ ...mark, at: now }))],
    };
    return this.#past;
  }

  /** Messages for one receiver wait at different distances, so that each can be seen. */
  #freeProgress(receiver: string): number {
    const taken = [...this.#arrows.values()].filter(({ to }) => to === receiver).map(({ progress }) => progress);
    return waitingProgresses.find((progress) => !taken.includes(progress)) ?? waitingProgresses[0];
  }

  #newNotes({ row, isAlive, notes = [] }: NodeState): readonly Omit<Mark, "at">[] {
    if (!isAlive) return [];
    const all = notes.map((note) => (typeof note === "string" ? { row, label: note } : { row, ...note }));
    const known = this.#labels.get(row) ?? [];
    const labels = all.map(({ label }) => label);
    this.#labels.set(row, labels);
    return all.filter(({ label }) => label !== "" && !known.includes(label));
  }
}

/** The diagram during a move. Its arrows grow, and nothing shows yet what they will cause, or whether they arrive. */
export function pastBetween(before: Past, after: Past, part: number): Past {
  const between = (from: number, to: number): number => from + (to - from) * part;
  const arrows = after.arrows.map((arrow, at) => {
    const old = before.arrows[at];
    if (old !== undefined && old.end !== null) return old;
    const [end, progress] = old === undefined ? [arrow.start, 0] : [before.now, progressOf(old)];
    return { ...arrow, end: between(end, after.now), progress: between(progress, progressOf(arrow)) };
  });
  return { ...before, arrows, now: between(before.now, after.now) };
}

/** Emphasizes what has happened since an earlier past of the same run. */
export function emphasizeSince(earlier: Past, past: Past): Past {
  const strongIf = <Part>(isNew: boolean, part: Part): Part => (isNew ? { ...part, emphasis: "strong" } : part);
  const hasMoved = (arrow: Arrow, old?: Arrow): boolean => old === undefined || progressOf(old) !== progressOf(arrow);
  return {
    ...past,
    arrows: past.arrows.map((arrow, at) => strongIf(hasMoved(arrow, earlier.arrows[at]), arrow)),
    bands: past.bands.map((band) => strongIf(band.start > earlier.now, band)),
    marks: past.marks.map((mark) => strongIf(mark.at > earlier.now, mark)),
  };
}

/** A cut is shown on the side that has lost more of its peers, or else on the side with the later name. */
function bandsOf({ row, isAlive, band, cutFrom }: NodeState, nodes: readonly NodeState[]): readonly OpenBand[] {
  if (!isAlive) return [{ row, look: "down", label: "down" }];
  const bands: OpenBand[] = band ? [{ ...band, row, look: "bar" }] : [];
  const losesMore = (other: NodeState): boolean =>
    other.cutFrom.length === cutFrom.length ? other.row < row : other.cutFrom.length < cutFrom.length;
  if (nodes.some((other) => cutFrom.includes(other.row) && losesMore(other))) {
    const label = cutFrom.length === nodes.length - 1 ? "cut off" : `cut off from ${cutFrom.join(", ")}`;
    bands.push({ row, look: "cut", label });
  }
  return bands;
}

function isSame(one: OpenBand, other: OpenBand): boolean {
  return one.row === other.row && one.look === other.look && one.label === other.label && one.tone === other.tone;
}
