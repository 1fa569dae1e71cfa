/**
 * The content of a file, twice: as a program reads it from the page cache, and as it is on the disk.
 *
 * The disk has the content of the last flush. Each later write and truncation waits in a list, and a power cut applies only a
 * part of that list. A sector is never torn. But the file's new size can reach the disk without its new bytes, which then read
 * as zeros.
 */

import type { Random } from "../../../../device/random.ts";
import { drawTear, sectorBytes, sectorRanges } from "../../../../sim/kernel/tears.ts";
import type { Fate, Operation } from "./operation.ts";

/** An operation on a file's content. */
export type Change = Extract<Operation, { readonly kind: "write" | "truncate" }>;

type Write = Extract<Change, { readonly kind: "write" }>;

/** A truncation, or the part of a write that lies in one sector. */
type Piece = { readonly change: Change; readonly part: Change };

/** The smallest block of ext4. */
const blockBytes = 1_024;

/** A regular file. */
export class CachedFile {
  readonly kind = "file";
  /** Reads the content of a file that the project has; `null` for a new file, and after the first change. */
  #readOriginal: (() => Uint8Array) | null;
  /** `null` until they are needed, since a program leaves most files of its project alone. */
  #loaded: { cached: Content; readonly stored: Content } | null = null;
  /** The changes since the last flush, in order. Applied to the stored content, they give the cached one. */
  #unflushed: Change[] = [];

  constructor(readOriginal: (() => Uint8Array) | null = null) {
    this.#readOriginal = readOriginal;
  }

  /** Whether it is a file of the project that has never been changed. */
  get isOriginal(): boolean {
    return this.#readOriginal !== null;
  }

  /** What a program reads. Valid until the next change. */
  get bytes(): Uint8Array {
    return this.#contents.cached.bytes;
  }

  /** Whether the unflushed changes, if any, need neither a new size nor a new block. */
  get isOnlyOverwritten(): boolean {
    return this.#unflushed.every((change) => change.kind === "write" && this.#stored.hasBlocksFor(change));
  }

  change(change: Change): void {
    this.#contents.cached.apply(change);
    this.#readOriginal = null;
    this.#unflushed.push(change);
  }

  flush(): void {
    for (const change of this.#unflushed.splice(0)) this.#stored.apply(change);
  }

  /** Keeps a random part of the unflushed changes, and returns the fate of each. */
  cutPower(random: Random): ReadonlyMap<Change, Fate> {
    const pieces = this.#unflushed.splice(0).flatMap(piecesOf);
    const drawn = drawTear(random);
    // A single piece cannot end anywhere.
    const tear = drawn === "anywhere" && pieces.length === 1 ? "holes" : drawn;
    const keptCount = { lost: 0, anywhere: random.between(0, Math.max(1, pieces.length)), whole: pieces.length };
    const kept = tear === "holes" ? withHoles(pieces, random) : new Set(pieces.slice(0, keptCount[tear]));
    const fates = new Map<Change, Fate>();
    for (const piece of pieces) {
      const { change, part } = piece;
      const isHole = tear === "holes" && !kept.has(piece) && this.#stored.growFor(part);
      if (kept.has(piece)) this.#stored.apply(part);
      const fate = kept.has(piece) ? "kept" : isHole ? "torn" : "lost";
      fates.set(change, (fates.get(change) ?? fate) === fate ? fate : "torn");
    }
    this.#contents.cached = this.#stored.copy();
    return fates;
  }

  get #stored(): Content {
    return this.#contents.stored;
  }

  get #contents(): { cached: Content; readonly stored: Content } {
    if (this.#loaded !== null) return this.#loaded;
    const stored = new Content();
    stored.apply({ kind: "write", path: [], position: 0, bytes: this.#readOriginal?.() ?? new Uint8Array(0) });
    this.#loaded = { cached: stored.copy(), stored };
    return this.#loaded;
  }
}

function piecesOf(change: Change): readonly Piece[] {
  if (change.kind === "truncate") return [{ change, part: change }];
  const { position, bytes } = change;
  return Array.from(sectorRanges(position, position + bytes.length), ([start, end]) => ({
    change,
    part: { ...change, position: start, bytes: bytes.subarray(start - position, end - position) },
  }));
}

/** The pieces that survive if each sector was last stored at a moment of its own. Once a sector misses one, it misses all later ones. */
function withHoles(pieces: readonly Piece[], random: Random): ReadonlySet<Piece> {
  const behind = new Set<number>();
  const missing = random.between(0, Math.max(1, pieces.length));
  const isKept = ({ part }: Piece, at: number): boolean => {
    if (part.kind === "truncate") return true;
    const sector = Math.floor(part.position / sectorBytes);
    if (at === missing || random.chance(1, 3)) behind.add(sector);
    return !behind.has(sector);
  };
  return new Set(pieces.filter(isKept));
}

function blocksOf({ position, bytes }: Write): readonly number[] {
  const first = Math.floor(position / blockBytes);
  return Array.from({ length: Math.ceil((position + bytes.length) / blockBytes) - first }, (_, at) => first + at);
}

/** Bytes that grow by doubling. */
class Content {
  /** Zeros from `#length` on. */
  #buffer = new Uint8Array(0);
  #length = 0;
  /** By block, `true` if it was written. The others are holes. */
  #isAllocated: boolean[] = [];

  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  apply(change: Change): void {
    if (change.kind === "truncate") this.#resize(change.length);
    else {
      this.growFor(change);
      this.#buffer.set(change.bytes, change.position);
      for (const block of blocksOf(change)) this.#isAllocated[block] = true;
    }
  }

  /** Whether a write lies within the size, and fills no hole. */
  hasBlocksFor(write: Write): boolean {
    return (
      write.position + write.bytes.length <= this.#length && blocksOf(write).every((block) => this.#isAllocated[block])
    );
  }

  /** Makes room for a write, and returns whether that was necessary. */
  growFor(change: Change): boolean {
    const end = change.kind === "write" ? change.position + change.bytes.length : 0;
    if (end <= this.#length) return false;
    this.#resize(end);
    return true;
  }

  copy(): Content {
    const copy = new Content();
    copy.#buffer = this.bytes.slice();
    copy.#length = this.#length;
    copy.#isAllocated = this.#isAllocated.slice();
    return copy;
  }

  #resize(length: number): void {
    if (length > this.#buffer.length) {
      const larger = new Uint8Array(Math.max(length, 2 * this.#buffer.length));
      larger.set(this.bytes);
      this.#buffer = larger;
    }
    this.#buffer.fill(0, length, this.#length);
    this.#isAllocated.splice(Math.ceil(length / blockBytes));
    this.#length = length;
  }
}
