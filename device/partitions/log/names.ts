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
