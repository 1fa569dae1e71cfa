/**
 * The leader's copy: its board's machine, overlaid with the batches that are not applied yet. Nothing is copied when a
 * board takes over, and a batch leaves the overlay when the machine has it.
 */

import { Queue } from "../../../client/queue.ts";
import {
  type Answer,
  type CacheMachine,
  type Contents,
  databaseCount,
  type Item,
} from "../../../machine/cache/index.ts";
import type { Random } from "../../../random.ts";
import { Batch } from "./batch.ts";
import { Layer } from "./layer.ts";

/** Settings of a copy. */
export type CopySettings = {
  readonly random: Random;
  /** Whether an expired key is deleted when it is found. Otherwise it is only hidden. */
  readonly deletesExpired: boolean;
  /** Called before a key changes, or with `null` all keys of a database. */
  readonly onChange?: (database: number, key: string | null) => void;
  readonly onRemoved?: (database: number, key: string, reason: "expired" | "evicted") => void;
  readonly onSealed?: (batch: number) => void;
};

/** A batch of this size takes no further commands, so that it usually fits into one entry. */
const batchBytes = 128 * 1_024;

/** The keys and saved replies as the leader's clients see them. */
export class Copy implements Contents {
  readonly settings: CopySettings;
  machine: CacheMachine;
  /** The time of the current command. */
  nowMs = 0;
  /** Whether the current command only reads, so that its hits and misses count. */
  isReading = false;
  /** The last batch whose changes the current command has made or seen. */
  shown = 0;
  /** The batch that collects changes, and the earlier ones that the machine lacks. */
  open = new Batch(1);
  readonly sealed = new Queue<Batch>();
  sealedBytes = 0;
  /** The last batch that the machine has. */
  logged = 0;
  /** The number of changes by clients, and of those that the machine has. Expiry and eviction do not count. */
  changes = 0;
  loggedChanges = 0;
  /** The sums over all databases. */
  keyCount = 0;
  usedBytes = 0;
  readonly counts = { hits: 0, misses: 0, expired: 0, evicted: 0 };
  readonly #layers: (Layer | undefined)[] = [];
  /** The saved replies that the machine lacks. */
  readonly #answers = new Map<string, { readonly answer: Answer; readonly batch: number }>();
  #answerBytes = 0;
  #changesBefore = 0;

  constructor(machine: CacheMachine, settings: CopySettings) {
    this.machine = machine;
    this.settings = settings;
    for (let index = 0; index < databaseCount; index += 1) {
      this.keyCount += machine.database(index)?.items.size ?? 0;
      this.usedBytes += machine.database(index)?.bytes ?? 0;
    }
  }

  /** The number of changes by the current command. */
  get ownChanges(): number {
    return this.changes - this.#changesBefore;
  }

  get answerBytes(): number {
    return this.machine.answerBytes + this.#answerBytes;
  }

  /** The databases that have keys. */
  get databases(): readonly Layer[] {
    const indexes = Array.from({ length: databaseCount }, (_, index) => index);
    const known = indexes.filter((index) => (this.#layers[index] ?? this.machine.database(index)) !== undefined);
    return known.map((index) => this.database(index)).filter((layer) => layer.keyCount > 0);
  }

  database(index: number): Layer {
    this.#layers[index] ??= new Layer(this, index);
    return this.#layers[index];
  }

  item(database: number, key: string): Item | undefined {
    return this.database(database).peek(key);
  }

  *entries(): Generator<readonly [database: number, key: string, item: Item]> {
    for (const layer of this.databases) for (const [key, item] of layer.entries()) yield [layer.index, key, item];
  }

  /** Starts a command or a transaction. */
  begin(nowMs: number): void {
    this.nowMs = nowMs;
    this.shown = 0;
    this.#changesBefore = this.changes;
  }

  /** Notes that the current command has seen a batch. */
  show(batch: number): void {
    if (batch > this.shown) this.shown = batch;
  }

  /** Notes that the current command's reply depends on all keys. */
  showAll(): void {
    this.show(this.open.bytes > 0 ? this.open.number : this.open.number - 1);
  }

  /** The first reply to a `ONCE`, in RESP3. */
  answer(id: string): string | undefined {
    const unlogged = this.#answers.get(id);
    this.show(unlogged?.batch ?? 0);
    return (unlogged?.answer ?? this.machine.answer(id))?.reply;
  }

  saveAnswer(id: string, reply: string): void {
    const { open } = this;
    const answer = { id, reply, atMs: this.nowMs };
    this.#answers.set(id, { answer, batch: open.number });
    this.#answerBytes += unloggedBytesOf(answer);
    open.answers.push(answer);
    open.bytes += unloggedBytesOf(answer);
    this.show(open.number);
    if (this.ownChanges === 0) this.changes += 1;
  }

  /** Has the open batch logged even without changes, for its time and its token. */
  requireEntry(): void {
    this.open.bytes += 1;
  }

  /** Must not be called between two changes of one command. */
  sealIfLarge(): void {
    if (this.open.bytes >= batchBytes) this.seal();
  }

  /** Must not be called between two changes of one command. */
  seal(): void {
    const { open } = this;
    if (open.flushes.size > 0)
      open.changes = open.changes.filter((change) => this.database(change.database).has(change));
    open.nowMs = this.nowMs;
    open.clientChanges = this.changes;
    this.sealed.add(open);
    this.sealedBytes += open.bytes;
    this.open = new Batch(open.number + 1);
    this.settings.onSealed?.(open.number);
  }

  /** Removes the oldest sealed batch from the overlay. Call as soon as the machine has it. */
  retire(): void {
    const batch = this.sealed.first;
    if (batch === undefined) return;
    this.sealed.removeFirst();
    this.sealedBytes -= batch.bytes;
    this.logged = batch.number;
    this.loggedChanges = batch.clientChanges;
    for (const { database, key, item, owner, isReplaced } of batch.changes) {
      if (isReplaced) continue;
      owner.delete(key);
      if (item === undefined || item.use === item.write) continue;
      const stored = this.machine.item(database, key);
      if (stored !== undefined) stored.use = item.use;
    }
    for (const answer of batch.answers) {
      this.#answers.delete(answer.id);
      this.#answerBytes -= unloggedBytesOf(answer);
    }
  }

  /** Continues on a machine that a snapshot has put in the place of the former one. */
  rebase(machine: CacheMachine): void {
    machine.lastUse = Math.max(machine.lastUse, this.machine.lastUse);
    this.machine = machine;
  }

  /** Takes over the changes that another copy has not logged. */
  adopt(other: Copy): void {
    for (const layer of other.#layers) {
      for (const { database, key, item } of layer?.unlogged() ?? []) this.database(database).put(key, item);
    }
  }
}

function unloggedBytesOf({ id, reply }: Answer): number {
  return 64 + id.length + reply.length;
}
