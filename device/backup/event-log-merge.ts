/**
 * Decides which replica supplies which offsets of a partition, and which offsets are lost.
 *
 * The replica with the latest leader epoch defines the history. Two replicas with records of the same epoch have both
 * copied that epoch's leader, so they are equal up to the earlier of those records (KIP-101).
 */

import type { SavedMark } from "../partitions/log/checkpoint.ts";
import { clip, contradicts, type EpochRange, type OffsetRange } from "../partitions/log/ranges.ts";
import type { Extent, LogSurvey } from "../partitions/log/survey.ts";
import type { LostRange } from "./backup.ts";

/** The part of `restoreRules` that concerns records. */
export const mergeRules = {
  /** The replicas of a partition that may supply batches, of those in `ranked`, where the most up-to-date one is first. */
  replicasToMerge<Replica>(ranked: readonly Replica[]): readonly Replica[] {
    return ranked;
  },

  /** The intact batches behind a lost one are kept. */
  continuesAfterLoss(): boolean {
    return true;
  },

  /** The plan names all offsets that a partition has lost. */
  reportedLosses(losses: readonly LostRange[]): readonly LostRange[] {
    return losses;
  },
};

/** The set of rules that a merge uses. */
export type MergeRules = typeof mergeRules;

/** One replica of a partition. */
export type ReplicaCopy = LogSurvey & {
  /** The last high watermark that its board has saved. */
  readonly mark: SavedMark | undefined;
  /** Whether the metadata shows that it had all committed records. */
  readonly isComplete: boolean;
};

/** A partition that is put together from its replicas. */
export type MergedPartition<Copy> = {
  readonly startOffset: number;
  readonly endOffset: number;
  /** In order. The offsets of each may be only a part of those at its position. */
  readonly pieces: readonly (Extent & { readonly copy: Copy })[];
  readonly losses: readonly LostRange[];
};

/** A replica, with what its high watermark adds to its survey. */
type Source<Copy> = {
  readonly copy: Copy;
  readonly epochs: readonly EpochRange[];
  readonly committedOffset: number;
  /** -1 without a batch. */
  readonly lastEpoch: number;
  readonly endOffset: number;
};

/** A replica whose records below `trustedOffset` belong to the history. Its later ones may have diverged. */
type Trusted<Copy> = Source<Copy> & { readonly trustedOffset: number };

/** Merges any number of replicas. `consumedOffset` is the highest that a group has committed. */
export function mergeReplicas<Copy extends ReplicaCopy>(
  copies: readonly Copy[],
  consumedOffset: number,
  rules: MergeRules,
): MergedPartition<Copy> {
  const sources = trust(rules.replicasToMerge(rank(copies.map(sourceOf))));
  const startOffset = startOf(sources);
  const runs = sources.flatMap(runsOf);
  const pieces: (Extent & { readonly copy: Copy })[] = [];
  const losses: LostRange[] = [];
  let offset = startOffset;
  for (let run = nextRun(runs, offset); run !== undefined; run = nextRun(runs, offset)) {
    if (run.fromOffset > offset) {
      if (!rules.continuesAfterLoss()) break;
      losses.push({ fromOffset: offset, endOffset: run.fromOffset });
    }
    for (const extent of clip(run.copy.extents, offset, run.endOffset)) pieces.push({ ...extent, copy: run.copy });
    offset = run.endOffset;
  }
  return {
    startOffset,
    endOffset: offset,
    pieces,
    losses: [...losses, ...lossesAfter(offset, sources, consumedOffset)],
  };
}

function sourceOf<Copy extends ReplicaCopy>(copy: Copy): Source<Copy> {
  const [offset = 0, epoch = -1] = copy.mark ?? [];
  const marked = { epoch, fromOffset: offset - 1, endOffset: offset };
  // A mark may be older than the truncation after an unclean election.
  const isValid = offset > copy.startOffset && !contradicts(marked, copy.epochs);
  const epochs = isValid ? [...copy.epochs, marked] : copy.epochs;
  return {
    copy,
    epochs,
    committedOffset: isValid ? offset : 0,
    lastEpoch: Math.max(-1, ...epochs.map((range) => range.epoch)),
    endOffset: Math.max(copy.startOffset, ...epochs.map((range) => range.endOffset)),
  };
}

/** Sorts the most up-to-date replica first. One whose records are all deleted has no epoch, and wins only by its end. */
function rank<Copy>(sources: readonly Source<Copy>[]): readonly Source<Copy>[] {
  const sorted = sources.toSorted((one, other) => other.lastEpoch - one.lastEpoch || other.endOffset - one.endOffset);
  const emptied = sorted.find(({ lastEpoch }) => lastEpoch === -1);
  if (emptied === undefined || emptied.endOffset < (sorted[0]?.endOffset ?? 0)) return sorted;
  return [emptied, ...sorted.filter((source) => source !== emptied)];
}

/** Each replica's trusted part adds to the known history, and can so vouch for an older replica. */
function trust<Copy>(ranked: readonly Source<Copy>[]): readonly Trusted<Copy>[] {
  const history = [...(ranked[0]?.epochs ?? [])];
  return ranked.map((source) => {
    const { epochs, committedOffset } = source;
    let provenOffset = clip(epochs, 0, committedOffset).some((own) => contradicts(own, history)) ? 0 : committedOffset;
    for (const own of epochs) {
      for (const known of history) {
        if (known.epoch === own.epoch) provenOffset = Math.max(provenOffset, Math.min(own.endOffset, known.endOffset));
      }
    }
    history.push(...clip(epochs, 0, provenOffset));
    return { ...source, trustedOffset: provenOffset };
  });
}

/** A deletion counts even if only one replica has recorded it, unless that replica may have another history. */
function startOf(sources: readonly Trusted<ReplicaCopy>[]): number {
  const best = sources[0]?.copy;
  const firstOffset = Math.max(best?.startOffset ?? 0, best?.extents[0]?.fromOffset ?? Infinity);
  const valid = sources.filter(({ copy, trustedOffset }) => copy.startOffset <= Math.max(firstOffset, trustedOffset));
  return Math.max(0, ...valid.map(({ copy }) => copy.startOffset));
}

/** Offsets that one replica has without a break. */
type Run<Copy> = OffsetRange & { readonly copy: Copy };

function runsOf<Copy extends ReplicaCopy>({ copy, trustedOffset }: Trusted<Copy>): readonly Run<Copy>[] {
  const runs: Run<Copy>[] = [];
  for (const { fromOffset, endOffset } of clip(copy.extents, 0, trustedOffset)) {
    const continued = runs.at(-1)?.endOffset === fromOffset ? runs.pop() : undefined;
    runs.push({ copy, fromOffset: continued?.fromOffset ?? fromOffset, endOffset });
  }
  return runs;
}

/** The longest of the runs that continue first. Replicas compact independently, so they are mixed as little as possible. */
function nextRun<Copy>(runs: readonly Run<Copy>[], offset: number): Run<Copy> | undefined {
  const rest = clip(runs, offset, Infinity);
  return rest.toSorted((one, other) => one.fromOffset - other.fromOffset || other.endOffset - one.endOffset)[0];
}

/** The offsets that are known to have followed `endOffset`, and an open range if there may have been more. */
function lossesAfter(endOffset: number, sources: readonly Trusted<ReplicaCopy>[], consumedOffset: number): LostRange[] {
  const [best] = sources;
  const committed = sources.map(({ committedOffset, trustedOffset }) => Math.min(committedOffset, trustedOffset));
  const knownOffset = Math.max(endOffset, consumedOffset, best?.copy.reachedOffset ?? 0, ...committed);
  const losses: LostRange[] = knownOffset > endOffset ? [{ fromOffset: endOffset, endOffset: knownOffset }] : [];
  const isVouchedFor = sources.some(({ copy }) => copy.isComplete && copy.hasIntactEnd);
  const isCertain = isVouchedFor && knownOffset === endOffset && (best?.endOffset ?? 0) <= endOffset;
  if (isCertain) return losses;
  // A replica that was not in sync may end with uncommitted records, in whose place a later leader has written others.
  const mayHaveDiverged = best !== undefined && !best.copy.isComplete && !isVouchedFor;
  const fromOffset = mayHaveDiverged ? Math.max(best.copy.startOffset, ...committed) : knownOffset;
  return [...losses, { fromOffset, endOffset: null }];
}
