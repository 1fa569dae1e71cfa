/** The names of a log's files. `index.ts` describes their content. */

const label = "partition1";

/** What the names of logs consist of. */
export const logNamePattern = /^[a-z0-9-]{1,100}$/;

/** The one file that belongs to all logs. */
export const checkpointFile = "checkpoint";

/** The file with a segment's batches. */
export function batchesFile(log: string, baseOffset: number, generation: number): string {
  return `${label}.${log}.${digits(baseOffset)}.${generation}.batches`;
}

/** The file that describes a closed segment. */
export function indexFile(log: string, baseOffset: number): string {
  return `${label}.${log}.${digits(baseOffset)}.index`;
}

/** The file with the start offset. */
export function startFile(log: string): string {
  return `${label}.${log}.start`;
}

/** The file that records a loss of durable batches. */
export function lostFile(log: string): string {
  return `${label}.${log}.lost`;
}

/** Whether a name is that of `batchesFile`. */
export function isBatchesFile(file: string): boolean {
  return file.endsWith(".batches");
}

/** The copy that a repair keeps of a segment's file, named after the end and the epoch of its last intact batch. */
export function remnantFile(segmentFile: string, endOffset: number, epoch: number): string {
  return segmentFile.replace(/batches$/, `${endOffset}.${epoch}.remnant`);
}

/** What the name of such a copy states. */
export type Remnant = {
  readonly file: string;
  readonly baseOffset: number;
  readonly generation: number;
  readonly endOffset: number;
  readonly epoch: number;
};

/** The remnants among the files of one log, in the order of their offsets. */
export function findRemnants(files: Iterable<string>): readonly Remnant[] {
  return [...files].sort().flatMap((file) => {
    const numbers = /\.(\d{16})\.(\d+)\.(\d+)\.(\d+)\.remnant$/.exec(file)?.map(Number);
    if (numbers === undefined) return [];
    const [, baseOffset = 0, generation = 0, endOffset = 0, epoch = 0] = numbers;
    return [{ file, baseOffset, generation, endOffset, epoch }];
  });
}

/** The log to which a file belongs; `null` if to none. */
export function logOf(file: string): string | null {
  const [first, log = ""] = file.split(".");
  return first === label && logNamePattern.test(log) ? log : null;
}

/** Whether a file belongs to a log in a format that this version cannot read. */
export function hasUnknownFormat(file: string): boolean {
  return /^partition\d+\./.test(file) && !file.startsWith(`${label}.`);
}

/** The files of one segment that exist. `generations` ascend. */
export type FoundSegment = { readonly baseOffset: number; readonly generations: number[]; hasIndex: boolean };

/** Groups the files of one log by segment, oldest first. */
export function findSegments(files: readonly string[]): readonly FoundSegment[] {
  const found = new Map<number, FoundSegment>();
  for (const file of files) {
    const [, base, generation] = /\.(\d{16})\.(?:(\d+)\.batches|index)$/.exec(file) ?? [];
    if (base === undefined) continue;
    const baseOffset = Number(base);
    const segment: FoundSegment = found.get(baseOffset) ?? { baseOffset, generations: [], hasIndex: false };
    found.set(baseOffset, segment);
    if (generation === undefined) segment.hasIndex = true;
    else segment.generations.push(Number(generation));
    segment.generations.sort((one, other) => one - other);
  }
  return [...found.values()].sort((one, other) => one.baseOffset - other.baseOffset);
}

function digits(offset: number): string {
  return String(offset).padStart(16, "0");
}
