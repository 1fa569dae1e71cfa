/** A growing table of numbers, stored by column in typed arrays: a million rows of a film need little memory. */

import { countLeading } from "../../../device/lists.ts";

const arrays = { f64: Float64Array, u32: Uint32Array, u16: Uint16Array, u8: Uint8Array } as const;

/** The columns of a table with their types. The first column is the time by which rows are ordered. */
export type ColumnTypes = Readonly<Record<string, keyof typeof arrays>>;
/** One row. */
export type Row<Types extends ColumnTypes> = { readonly [Name in keyof Types]: number };
/** A part of a table, by column. Can be posted to another thread, or sent as JSON with plain arrays. */
export type Rows<Types extends ColumnTypes> = { readonly [Name in keyof Types]: ArrayLike<number> };

type ColumnArray = InstanceType<(typeof arrays)[keyof typeof arrays]>;

const firstCapacity = 256;
/** Grow slowly, so that a large table wastes little memory. */
const growth = 1.25;
const roomMax = 65_536;

/** A table to which rows are only appended, in the order of their first column. */
export class Columns<Types extends ColumnTypes> {
  readonly #types: Types;
  readonly #names: readonly (keyof Types & string)[];
  readonly #time: keyof Types & string;
  #arrays: Record<string, ColumnArray>;
  #length = 0;

  constructor(types: Types) {
    const [time, ...others] = Object.keys(types);
    if (time === undefined) throw new RangeError("A table needs at least one column.");
    this.#types = types;
    this.#names = [time, ...others];
    this.#time = time;
    this.#arrays = this.#allocate(firstCapacity);
  }

  get length(): number {
    return this.#length;
  }

  /** A column's array. Only its first `length` numbers are rows; it is replaced when the table grows. */
  column(name: keyof Types & string): ArrayLike<number> {
    return this.#arrays[name] ?? [];
  }

  append(row: Row<Types>): void {
    this.#reserve(this.#length + 1);
    for (const name of this.#names) {
      const column = this.#arrays[name];
      if (column !== undefined) column[this.#length] = row[name];
    }
    this.#length += 1;
  }

  appendRows(rows: Rows<Types>): void {
    const added = rows[this.#time].length;
    this.#reserve(this.#length + added);
    for (const name of this.#names) this.#arrays[name]?.set(rows[name], this.#length);
    this.#length += added;
  }

  /** Removes all rows and returns them. */
  take(): Rows<Types> {
    const rows = this.slice(0, this.#length);
    this.#length = 0;
    // Reallocate, or the arrays would stay large after a long part.
    this.#arrays = this.#allocate(firstCapacity);
    return rows;
  }

  /** Removes the rows from `atUs` on. */
  cut(atUs: number): void {
    this.#length = this.countBefore(atUs);
  }

  /** A copy of the rows from index `from` up to, but not including, `to`. */
  slice(from: number, to: number): Rows<Types> {
    const slices = this.#names.map((name) => [name, this.#arrays[name]?.slice(from, to)]);
    return Object.fromEntries(slices) as Rows<Types>;
  }

  /** A copy of the rows from `fromUs` to `toUs`. */
  between(fromUs: number, toUs: number): Rows<Types> {
    return this.slice(this.countBefore(fromUs), this.countBefore(toUs + 1));
  }

  /** Removes the first rows. */
  forget(count: number): void {
    for (const name of this.#names) this.#arrays[name]?.copyWithin(0, count, this.#length);
    this.#length -= count;
  }

  /** The number of rows with a time before `atUs`, which is also the index of the first row at or after it. */
  countBefore(atUs: number): number {
    return countLeading(this.#arrays[this.#time]?.subarray(0, this.#length) ?? [], (timeUs) => timeUs < atUs);
  }

  #reserve(length: number): void {
    const capacity = this.#arrays[this.#time]?.length ?? 0;
    if (length <= capacity) return;
    const old = this.#arrays;
    this.#arrays = this.#allocate(Math.max(length, Math.min(Math.ceil(growth * capacity), capacity + roomMax)));
    for (const name of this.#names) this.#arrays[name]?.set(old[name] ?? []);
  }

  #allocate(capacity: number): Record<string, ColumnArray> {
    return Object.fromEntries(this.#names.map((name) => [name, new arrays[this.#types[name] ?? "f64"](capacity)]));
  }
}
