/** The facts about the cables of a live bench: what was requested, what was observed, and when. */

import { type CableState, type FilmCable, silentAfterUs } from "../film/film.ts";

type Known = {
  /** The current entry. */
  entry: FilmCable;
  /** The latest observation. */
  seenUs: number;
  /** Until this time, observations may still lag behind a confirmed change. */
  settlesUs: number;
};

/** Brokers detect a lost connection after 1.5 to 3 s. After a cable was plugged in, its link needs up to 5 s. */
const settlingUs = { cut: 4_000_000, whole: 10_000_000 } as const;

export class LiveCables {
  readonly #observe: (cable: string) => CableState | null;
  readonly #known: ReadonlyMap<string, Known>;
  #all: FilmCable[] = [];

  constructor(cables: readonly { readonly name: string }[], observe: (cable: string) => CableState | null) {
    this.#observe = observe;
    this.#known = new Map(cables.map(({ name }) => [name, this.#begin(name)]));
  }

  /** All entries, in chronological order. */
  get all(): readonly FilmCable[] {
    return this.#all;
  }

  /** The last entry of a cable. */
  now(cable: string): FilmCable | null {
    return this.#known.get(cable)?.entry ?? null;
  }

  /** Records a requested state, which the cable may not have yet. */
  request(cable: string, requested: CableState, atUs: number): void {
    this.#change(cable, { requested }, atUs);
  }

  /** Records a state that the cable's cutter has confirmed. */
  confirm(cable: string, observed: CableState, atUs: number): void {
    const known = this.#known.get(cable);
    if (known === undefined) return;
    Object.assign(known, { seenUs: atUs, settlesUs: atUs + settlingUs[observed] });
    this.#change(cable, { observed, lastSeenUs: null }, atUs);
  }

  /** Observes all cables. Returns those whose state has changed without a confirmation. */
  look(atUs: number): readonly FilmCable[] {
    const changed: FilmCable[] = [];
    for (const [cable, known] of this.#known) {
      const observed = this.#observe(cable);
      const before = known.entry.observed;
      if (observed === null) {
        if (before !== null && atUs - known.seenUs >= silentAfterUs) {
          this.#change(cable, { lastSeenUs: known.seenUs }, known.seenUs);
        }
        continue;
      }
      if (observed !== before && atUs < known.settlesUs) continue;
      known.seenUs = atUs;
      this.#change(cable, { observed, lastSeenUs: null }, atUs);
      if (before !== null && observed !== before) changed.push(known.entry);
    }
    return changed;
  }

  /** Forgets the entries that ended before `atUs`. */
  forgetBefore(atUs: number): void {
    const present = new Set(Array.from(this.#known.values(), ({ entry }) => entry));
    this.#all = this.#all.filter((entry) => entry.fromUs >= atUs || present.has(entry));
  }

  #begin(cable: string): Known {
    const entry: FilmCable = { cable, fromUs: 0, requested: "whole", observed: null, lastSeenUs: null };
    this.#all.push(entry);
    return { entry, seenUs: 0, settlesUs: 0 };
  }

  #change(cable: string, change: Partial<FilmCable>, atUs: number): void {
    const known = this.#known.get(cable);
    if (known === undefined) return;
    const { entry } = known;
    const changed = { ...entry, ...change };
    const isSame =
      changed.requested === entry.requested &&
      changed.observed === entry.observed &&
      changed.lastSeenUs === entry.lastSeenUs;
    if (isSame) return;
    known.entry = { ...changed, fromUs: Math.max(atUs, entry.fromUs) };
    this.#all.push(known.entry);
  }
}
