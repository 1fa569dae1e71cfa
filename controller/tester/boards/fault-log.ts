/** The faults of a run on boards as they really were: agents report afterwards which nodes a fault has spared. */

import { listed } from "../../base/words.ts";
import type { IdleFault, NodeFault } from "../plan/faults/kinds.ts";
import type { FaultChange } from "../plan/faults/plan.ts";

/** A fault, and the nodes that it has not spared so far. `toUs` is infinite while it lasts. For `offUs`, see `noteOff`. */
type Entry = Pick<IdleFault, "line"> & { fault: NodeFault; readonly hit: Set<string>; offUs?: number };

/** The faults of one run. */
export class FaultLog {
  readonly idle: IdleFault[] = [];
  readonly #nowUs: () => number;
  readonly #notify: (sentence: string) => void;
  readonly #entries = new Set<Entry>();
  /** The latest fault with each id of the plan, or at each cable that was observed. */
  readonly #latest = new Map<number | string, Entry>();
  /** The nodes of which each remark is true, by its text after their names. */
  readonly #remarks = new Map<string, Set<string>>();

  /** @param notify Called with a sentence when a fault begins or ends. */
  constructor(nowUs: () => number, notify: (sentence: string) => void) {
    this.#nowUs = nowUs;
    this.#notify = notify;
  }

  /** All faults that have begun. */
  get past(): readonly NodeFault[] {
    const faults = Array.from(this.#entries, ({ fault }) => ({ ...fault, toUs: Math.min(fault.toUs, this.#nowUs()) }));
    return faults.sort((one, other) => one.fromUs - other.fromUs);
  }

  get remarks(): readonly string[] {
    return Array.from(this.#remarks, ([text, nodes]) => `On ${listed([...nodes].sort())}, ${text}`);
  }

  hasDamaged(node: string): boolean {
    return [...this.#entries].some(({ fault, hit }) => ["bit-rot", "lost-flush"].includes(fault.kind) && hit.has(node));
  }

  isOpen(key: number | string): boolean {
    return this.#latest.get(key)?.fault.toUs === Number.POSITIVE_INFINITY;
  }

  begin(
    key: number | string,
    { line, ...words }: NonNullable<FaultChange["begins"]>,
    nodes: readonly string[] = [],
  ): void {
    const entry = {
      fault: { ...words, fromUs: this.#nowUs(), toUs: Number.POSITIVE_INFINITY },
      line,
      hit: new Set(nodes),
    };
    this.#entries.add(entry);
    this.#latest.set(key, entry);
    this.#notify(words.text);
  }

  end(key: number | string): void {
    const entry = this.#latest.get(key);
    if (entry === undefined || !this.isOpen(key)) return;
    entry.fault = { ...entry.fault, toUs: this.#nowUs() };
    if (this.#entries.has(entry)) this.#notify(entry.fault.endText);
  }

  /** Moves the end of a fault that is over to the present. */
  prolong(id: number): void {
    const entry = this.#latest.get(id);
    if (entry !== undefined && !this.isOpen(id)) entry.fault = { ...entry.fault, toUs: this.#nowUs() };
  }

  /** Dates a power cut by the last node that it stops. Nodes run on for a moment after the order, while their flushes hang. */
  noteOff(id: number, atUs: number): void {
    const entry = this.#latest.get(id);
    if (entry === undefined) return;
    entry.offUs = Math.max(entry.offUs ?? 0, atUs);
    entry.fault = { ...entry.fault, fromUs: entry.offUs, toUs: Math.max(entry.fault.toUs, entry.offUs) };
  }

  /** Adds a fault that is already over. */
  add(fault: NodeFault): void {
    this.#entries.add({ fault, hit: new Set() });
  }

  /** A fault that spares all its nodes has not happened. */
  spare(id: number, node: string, why: string): void {
    const entry = this.#latest.get(id);
    if (entry === undefined) return;
    const { fault, line, hit } = entry;
    if (fault.kind !== "wipe" && fault.kind !== "replace" && hit.delete(node) && hit.size === 0) {
      this.#entries.delete(entry);
      this.idle.push({ kind: fault.kind, line, why });
    }
  }

  remark(node: string, text: string): void {
    this.#remarks.getOrInsert(text, new Set()).add(node);
  }
}
