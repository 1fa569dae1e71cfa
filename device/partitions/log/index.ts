/**
 * The logs of a board's replicas, on a `SegmentDisk`. `log.ts` has the interface; `openLogs` starts it.
 *
 * The files are a stored format. Its version is the 1 in their names, and a disk with another version is not opened.
 * LOG is the log's name, BASE the end offset of the previous segment in 16 digits.
 *
 *     partition1.LOG.BASE.GENERATION.batches   a segment: frames, possibly followed by zeros
 *     partition1.LOG.BASE.index                describes a closed segment, so that a start need not read it
 *     partition1.LOG.start                     the start offset, written before the segments below it are deleted
 *     partition1.LOG.lost                      empty; exists from a loss of durable batches until the next flush
 *     partition1.LOG.….END.EPOCH.remnant       a segment that a repair has removed: see `remnants.ts`
 *     checkpoint                               the high watermarks and the ages of all logs, a few seconds or minutes ago
 *
 * A frame is two big-endian uint32 and a batch as received. The first number is the CRC-32C of the next 25 bytes, XOR
 * the frame's position; it protects the base offset and the epoch, which the batch's own checksum leaves out. The second
 * is the durable length of the file when the frame was written; it distinguishes a torn write from later damage.
 *
 * The other files are JSON in sealed text (`storage/sealed-text.ts`). The start has `log` and `startOffset`. The
 * checkpoint has a list of [end offset, epoch, age in ms] for each LOG. An index has:
 *
 *     log, baseOffset, generation, endOffset, sizeBytes, newestMs
 *     positions, offsets, times   a frame in every 64 KiB, with the end offset and the newest timestamp before it
 *     epochs                      [epoch, first offset in this segment]
 *     producers                   [id, epoch, first sequence, last sequence, base offset, last offset, time], at its end
 *
 * Once the cluster has an identity, the JSON also has its id as `founding`, and a frame's first number is also XORed with the
 * CRC-32C of that id, a space and LOG. The data folder then has the label 6, so earlier releases do not read these files.
 *
 * An index exists only while its segment and the next one do. A missing index is rebuilt. Compaction writes the next
 * generation of one or more segments, then replaces the index of the first. The generation that an index names counts,
 * or else the lowest. A segment whose base lies inside another is a leftover.
 *
 * A segment's first batch starts at BASE + GENERATION at the latest. So recovery can distinguish a gap that a follower has copied
 * from a file with the frames of a later segment. Releases up to 0.3.0 began each segment as generation 0, so it keeps such a file.
 */

export {
  defaultLogSettings,
  type Log,
  type LogDamage,
  type LogSettings,
  type Logs,
  type Maintenance,
  type Read,
  type Refusal,
  type SequenceCheck,
  type TimedOffset,
} from "./log.ts";
export { type LogsOptions, openLogs } from "./logs.ts";
export { type LogRules, logRules, type OldestSegment } from "./rules.ts";
