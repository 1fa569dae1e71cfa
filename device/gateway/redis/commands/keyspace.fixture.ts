/** A keyspace in memory, for tests of the commands. */

import { overheadBytes } from "../../../machine/cache/index.ts";
import { createRandom } from "../../../random.ts";
import type { Reply, Request } from "../resp/index.ts";
import { wrongArity } from "./arguments.ts";
import { type Hash, isSteps, type Keyspace, type Page } from "./keyspace.ts";
import { commands, hasArity } from "./table.ts";
import { unknownCommand } from "./unknown.ts";

type Entry = { value: string | Fields; expiresAtMs: number | null };

/** Database 0 of a new cache. Tests advance `clock.nowMs`. */
export class MemoryKeyspace implements Keyspace {
  readonly index: number;
  readonly clock: { nowMs: number };
  readonly #databases: MemoryKeyspace[];
  readonly #entries = new Map<string, Entry>();
  readonly #random = createRandom("keyspace");

  constructor(clock = { nowMs: 1_800_000_000_000 }, index = 0, databases: MemoryKeyspace[] = []) {
    this.clock = clock;
    this.index = index;
    this.#databases = databases;
    databases[index] = this;
  }

  /** Executes a request to its end, and counts its steps. */
  execute(request: Request): { readonly reply: Reply; readonly steps: number } {
    const command = commands.get(request[0]?.toLowerCase() ?? "");
    if (command === undefined) return { reply: unknownCommand(request), steps: 1 };
    const result = hasArity(command, request) ? command.run(this, request) : wrongArity(command.name);
    if (!isSteps(result)) return { reply: result, steps: 1 };
    for (let steps = 1; ; steps += 1) {
      const step = result.next();
      if (step.done) return { reply: step.value, steps };
    }
  }

  database(index: number): MemoryKeyspace {
    return this.#databases[index] ?? new MemoryKeyspace(this.clock, index, this.#databases);
  }

  nowMs(): number {
    return this.clock.nowMs;
  }

  wallAheadMs(): number {
    return 0;
  }

  randomBelow(count: number): number {
    return this.#random.between(0, count);
  }

  get(key: string): string | Hash | undefined {
    return this.#entry(key)?.value;
  }

  expiresAtMs(key: string): number | null | undefined {
    return this.#entry(key)?.expiresAtMs;
  }

  typeOf(key: string): "string" | "hash" | undefined {
    const value = this.get(key);
    if (value === undefined) return undefined;
    return typeof value === "string" ? "string" : "hash";
  }

  bytesOf(key: string): number | undefined {
    const value = this.get(key);
    if (value === undefined) return undefined;
    const entries = typeof value === "string" ? [[key, value]] : [[key], ...value];
    return entries.reduce((sum, texts) => sum + overheadBytes + texts.join("").length, 0);
  }

  size(): number {
    return this.#entries.size;
  }

  scan(cursor: number): Page {
    const keys = [...this.#entries.keys()].filter((key) => this.#entry(key) !== undefined);
    return pageOf(keys, cursor);
  }

  set(key: string, value: string, expiresAtMs: number | null): void {
    this.#entries.set(key, { value, expiresAtMs });
  }

  patch(key: string, value: string): void {
    this.set(key, value, this.expiresAtMs(key) ?? null);
  }

  copy(key: string, database: number, newKey: string): boolean {
    const entry = this.#entry(key);
    if (entry === undefined) return false;
    const value = typeof entry.value === "string" ? entry.value : new Fields(entry.value);
    this.database(database).#entries.set(newKey, { ...entry, value });
    return true;
  }

  expire(key: string, expiresAtMs: number | null): void {
    const entry = this.#entry(key);
    if (entry === undefined) throw new Error(`The key ${key} does not exist.`);
    entry.expiresAtMs = expiresAtMs;
  }

  delete(key: string): boolean {
    return this.#entry(key) !== undefined && this.#entries.delete(key);
  }

  setField(key: string, field: string, value: string): void {
    if (this.#entry(key) === undefined) this.#entries.set(key, { value: new Fields(), expiresAtMs: null });
    this.#fields(key).set(field, value);
  }

  deleteField(key: string, field: string): void {
    const fields = this.#fields(key);
    if (!fields.delete(field)) throw new Error(`The field ${field} does not exist.`);
    if (fields.size === 0) this.#entries.delete(key);
  }

  flush(): void {
    this.#entries.clear();
  }

  #entry(key: string): Entry | undefined {
    if ((this.#entries.get(key)?.expiresAtMs ?? Number.POSITIVE_INFINITY) < this.nowMs()) this.#entries.delete(key);
    return this.#entries.get(key);
  }

  #fields(key: string): Fields {
    const value = this.#entry(key)?.value;
    if (!(value instanceof Fields)) throw new Error(`The key ${key} holds no hash.`);
    return value;
  }
}

class Fields extends Map<string, string> implements Hash {
  scan(cursor: number): Page {
    return pageOf([...this.keys()], cursor);
  }
}

const pageCount = 16;

function pageOf(names: readonly string[], cursor: number): Page {
  const onPage = names.filter((name) => (name.charCodeAt(name.length - 1) || 0) % pageCount === cursor);
  return { names: onPage, next: cursor + 1 < pageCount ? cursor + 1 : 0 };
}
