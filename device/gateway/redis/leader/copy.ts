/**
 * The leader's copy: its board's machine, overlaid with the batches that are not applied yet. Nothing is copied when a
 * board takes over, and a batch leaves the overlay when the machine has it.
 */

import { Queue } from "../../../client/queue.ts";
import {
  type Answer,
  bytesOf,
  type CacheMachine,
  type Contents,
  databaseCount,
  type Item,
  scriptDatabase,
  type Uploaded,
} from "../../../machine/cache/index.ts";
import type { Steps } from "../commands/index.ts";
import type { RespVersion } from "../resp/index.ts";
import { Batch, type Change } from "./batch.ts";
import type { Moment } from "./clock.ts";
import { Journal } from "./journal.ts";
import { type CopySettings, Layer, type Shared } from "./layer.ts";

/** A batch of this size takes no further commands, so that it usually fits into one entry. */
const batchBytes = 128 * 1_024;

/** The most changes that leave the overlay in one step. */
const sweptMax = 4_096;

/** The keys and saved replies as the leader's clients see them. */
export class Copy implements Contents, Shared {
  readonly settings: CopySettings;
  machine: CacheMachine;
  nowMs = 0;
  wallAheadMs = 0;
  isReading = false;
  respVersion: RespVersion = 2;
  journal: Journal | null = null;
  /** The last batch whose changes the current command has made or seen. */
  shown = 0;
  open = new Batch(1);
  /** The batches before `open` that the machine lacks. */
  readonly sealed = new Queue<Batch>();
  sealedBytes = 0;
  /** The complete uploads, as the machine has them after those of `open`. */
  uploaded: Uploaded = [];
  logged = 0;
  changes = 0;
  /** The number of changes by clients that the machine has. */
  loggedChanges = 0;
  keyCount = 0;
  usedBytes = 0;
  readonly counts = { hits: 0, misses: 0, expired: 0, evicted: 0 };
  /** The changes of logged batches that are still in the overlay. They agree with the machine, and only take memory. */
  readonly #retired: Change[][] = [];
  readonly #layers: (Layer | undefined)[] = [];
  /** The saved replies that the machine lacks. */
  readonly #answers = new Map<string, { readonly answer: Answer; readonly batch: number }>();
  #answerBytes = 0;
  #changesBefore = 0;

  constructor(machine: CacheMachine, settings: CopySettings) {
    this.machine = machine;
    this.settings = settings;
    for (let index = 0; index <= scriptDatabase; index += 1) {
      this.keyCount += machine.database(index)?.items.size ?? 0;
      this.usedBytes += machine.database(index)?.bytes ?? 0;
    }
  }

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
  begin({ nowMs, wallAheadMs }: Moment): void {
    this.nowMs = nowMs;
    this.wallAheadMs = wallAheadMs;
    this.shown = 0;
    this.#changesBefore = this.changes;
  }

  /** Runs steps whose changes are kept only if `keeps` accepts their result. */
  *attempt<Result>(steps: Steps<Result>, keeps: (result: Result) => boolean): Steps<Result> {
    const { changes } = this;
    const journal = new Journal();
    this.journal = journal;
    const result = yield* steps;
    if (!keeps(result)) {
      yield* journal.undo();
      this.changes = changes;
    }
    this.journal = null;
    return result;
  }

  show(batch: number): void {
    if (batch > this.shown) this.shown = batch;
  }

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

  sealIfLarge(): void {
    if (this.open.bytes >= batchBytes) this.seal();
  }

  /** Must not be called between two changes of one command. */
  seal(): void {
    const { open } = this;
    if (open.flushes.size > 0)
      open.changes = open.changes.filter((change) => this.database(change.database).has(change));
    // A patch is short in the log, but each waiting batch keeps its own version of the value in memory.
    if (this.sealed.size > 0)
      for (const { ranges, key, item } of open.changes) if (ranges !== null) open.bytes += bytesOf(key, item);
    open.nowMs = this.nowMs;
    open.uploaded = this.uploaded;
    open.clientChanges = this.changes;
    this.sealed.add(open);
    this.sealedBytes += open.bytes;
    this.open = new Batch(open.number + 1);
    this.settings.onSealed?.(open.number);
  }

  /** Call as soon as the machine has the oldest sealed batch. */
  retire(): void {
    const batch = this.sealed.first;
    if (batch === undefined) return;
    this.sealed.removeFirst();
    this.sealedBytes -= batch.bytes;
    this.logged = batch.number;
    this.loggedChanges = batch.clientChanges;
    for (const answer of batch.answers) {
      this.#answers.delete(answer.id);
      this.#answerBytes -= unloggedBytesOf(answer);
    }
    this.#retired.push(batch.changes);
    this.sweep();
  }

  /** Removes some logged changes from the overlay. The machine's items get the uses since their writes. */
  sweep(): void {
    const changes = this.#retired.at(-1);
    if (changes === undefined) return;
    for (const { database, key, item, owner, isReplaced } of changes.splice(-sweptMax)) {
      if (isReplaced) continue;
      owner.delete(key);
      if (item === undefined || item.use === item.write) continue;
      const stored = this.machine.item(database, key);
      if (stored?.write === item.write) stored.use = item.use;
    }
    if (changes.length === 0) this.#retired.pop();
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
