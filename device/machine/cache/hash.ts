/**
 * The fields of a hash, as an immutable tree: a change copies one path, so snapshots and the leader's copy share the rest.
 *
 * Up to 128 fields are one list in the order of their creation, as in Redis. A larger hash has 16 branches, chosen by the
 * fields' codes. The shape depends only on the fields, so it is the same after a snapshot.
 */

/** What `maxmemory` counts for each key, field, element and member, besides their bytes. */
export const overheadBytes = 64;

/**
 * One step of an iteration, which begins with the cursor 0 and ends when `next` is 0. It returns each name that exists
 * throughout exactly once, whatever changes meanwhile. So a name's page must depend only on the name, as a bucket of a hash
 * table of a fixed size does. A page may be empty, and has a few thousand names at most. Any cursor is valid.
 */
export type Page = { readonly names: readonly string[]; readonly next: number };

const listedMax = 128;
const codeBits = 28;
const branchBits = 4;
const branchCount = 1 << branchBits;

/** A hash, or a branch of one. */
export class Hash {
  // tsc compiles the name of this class to an alias that is still undefined here.
  static readonly empty: Hash = new this([], [], 0, 0);

  readonly size: number;
  /** As counted for `maxmemory`. */
  readonly bytes: number;
  /** Each field followed by its value. Empty if there are branches. */
  readonly #pairs: readonly string[];
  readonly #branches: readonly Hash[];

  private constructor(pairs: readonly string[], branches: readonly Hash[], size: number, bytes: number) {
    this.#pairs = pairs;
    this.#branches = branches;
    this.size = size;
    this.bytes = bytes;
  }

  get type(): "hash" {
    return "hash";
  }

  get(field: string): string | undefined {
    const pairs = this.#branches.length === 0 ? this.#pairs : this.#listAt(codeOf(field)).pairs;
    return pairs[placeOf(field, pairs) + 1];
  }

  /** The field at a position in `entries`. */
  nameAt(position: number): string {
    let rest = position;
    for (const branch of this.#branches) {
      if (rest < branch.size) return branch.nameAt(rest);
      rest -= branch.size;
    }
    return this.#pairs[2 * rest] ?? "";
  }

  /** Returns the hash in which a field has this value, or with `null` is absent. */
  with(field: string, value: string | null): Hash {
    return this.#with(field, value, codeBits);
  }

  /** The fields from the code `cursor` to the end of its list, and the code after that; 0 at the end. */
  scan(cursor: number): Page {
    if (cursor >= 1 << codeBits) return { names: [], next: 0 };
    const { pairs, bits } = this.#listAt(cursor);
    const names = pairs.filter((name, at) => at % 2 === 0 && (cursor === 0 || codeOf(name) >= cursor));
    return { names, next: (((cursor >> bits) + 1) << bits) % (1 << codeBits) };
  }

  *entries(): Generator<readonly [field: string, value: string]> {
    for (let at = 0; at < this.#pairs.length; at += 2) yield [this.#pairs[at] ?? "", this.#pairs[at + 1] ?? ""];
    for (const branch of this.#branches) yield* branch.entries();
  }

  /** `bits`: how many bits of a code the branches above have not used. */
  #with(field: string, value: string | null, bits: number): Hash {
    if (this.#branches.length === 0) return this.#listWith(field, value).#split(bits);
    const place = branchOf(codeOf(field), bits);
    const before = this.#branches[place] ?? Hash.empty;
    const after = before.#with(field, value, bits - branchBits);
    const branches = this.#branches.map((branch, at) => (at === place ? after : branch));
    const hash = new Hash(
      none,
      branches,
      this.size + after.size - before.size,
      this.bytes + after.bytes - before.bytes,
    );
    return hash.size > listedMax ? hash : new Hash([...hash.entries()].flat(), none, hash.size, hash.bytes);
  }

  #listWith(field: string, value: string | null): Hash {
    const pairs = this.#pairs.slice();
    const at = placeOf(field, pairs);
    const bytes = this.bytes + fieldBytesOf(field, value) - fieldBytesOf(field, pairs[at + 1] ?? null);
    if (value === null) pairs.splice(at, 2);
    else pairs.splice(at, 2, field, value);
    return new Hash(pairs, none, pairs.length / 2, bytes);
  }

  #split(bits: number): Hash {
    if (this.size <= listedMax || bits === 0) return this;
    const branches = new Array<Hash>(branchCount).fill(Hash.empty);
    for (const [field, value] of this.entries()) {
      const place = branchOf(codeOf(field), bits);
      branches[place] = (branches[place] ?? Hash.empty).#with(field, value, bits - branchBits);
    }
    return new Hash(none, branches, this.size, this.bytes);
  }

  #listAt(code: number, bits = codeBits): { readonly pairs: readonly string[]; readonly bits: number } {
    const branch = this.#branches.length === 0 ? undefined : this.#branches[branchOf(code, bits)];
    return branch === undefined ? { pairs: this.#pairs, bits } : branch.#listAt(code, bits - branchBits);
  }
}

const none: readonly never[] = [];

/** The position of a field in a list; its length if the field is absent. */
function placeOf(field: string, pairs: readonly string[]): number {
  let at = 0;
  while (at < pairs.length && pairs[at] !== field) at += 2;
  return at;
}

function fieldBytesOf(field: string, value: string | null): number {
  return value === null ? 0 : overheadBytes + field.length + value.length;
}

function branchOf(code: number, bits: number): number {
  return (code >> (bits - branchBits)) % branchCount;
}

/** FNV-1a, with a last step that spreads the final characters over the high bits. */
function codeOf(field: string): number {
  let code = 0x811c9dc5;
  for (let at = 0; at < field.length; at += 1) code = Math.imul(code ^ field.charCodeAt(at), 0x01000193);
  return Math.imul(code ^ (code >>> 15), 0x85ebca6b) >>> (32 - codeBits);
}
