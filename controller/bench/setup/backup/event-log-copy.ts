/** Appends partitions to a backup. Each comes from its leader, and what that cannot read comes from the other replicas. */

import { appendFileSync, statSync, truncateSync } from "node:fs";
import { endOf } from "../../../../device/backup/event-log-records.ts";
import type { PlacedPartition } from "../../../../device/backup/index.ts";
import { messageOf } from "../../../../device/errors.ts";
import type { EpochRange } from "../../../../device/partitions/log/ranges.ts";
import type { RequestedRecords } from "../../../../device/transport/envelope.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { listed } from "../../../base/words.ts";
import { decodeLine, encodeLine, type RecordLine } from "./event-log-lines.ts";
import { isTransient, TransferFailure } from "./transfer.ts";

/** What one transfer from a leader has added to the file. */
export type Copied = {
  readonly logs: readonly string[];
  /** The leaders that could not read a batch. */
  readonly damaged: readonly { readonly board: string; readonly partition: string }[];
};

/** Settings of a copy. */
export type CopySettings = {
  readonly path: string;
  /** Whether to leave out damaged batches although a replica that does not answer may have them. */
  readonly isPartial: boolean;
  fetch(board: string | null, records: Omit<RequestedRecords, "index">): AsyncIterable<string>;
};

type VerifiedLine = RecordLine & { readonly endOffset: number };

/** A follower is left out of a partition's copy after this many failed transfers. */
const failuresMax = 2;

/** Copies the first partition, and as many of the others as its leader sends. After a failure, the caller truncates the file. */
export async function copyPartitions(
  settings: CopySettings,
  partitions: readonly [PlacedPartition, ...PlacedPartition[]],
): Promise<Copied> {
  const [first, ...more] = partitions;
  const copies: PartitionCopy[] = [];
  for await (const line of linesIn(settings.fetch(first.leader, { ...idOf(first), more: more.map(idOf) }))) {
    const { log } = line.records;
    if (copies.at(-1)?.placed.log !== log) {
      const placed = partitions.find((each) => each.log === log);
      if (placed === undefined) throw new TransferFailure(`${first.leader} sent a partition that was not requested.`);
      copies.at(-1)?.end();
      copies.push(new PartitionCopy(settings, placed));
    }
    await copies.at(-1)?.addFromLeader(line);
  }
  copies.at(-1)?.end();
  const damaged = copies.filter(({ isDamaged }) => isDamaged);
  return {
    logs: copies.map(({ placed }) => placed.log),
    damaged: damaged.map(({ placed }) => ({ board: placed.leader ?? "", partition: placed.title })),
  };
}

/** Writes the lines of one partition. */
class PartitionCopy {
  readonly placed: PlacedPartition;
  isDamaged = false;
  readonly #settings: CopySettings;
  /** By board. */
  readonly #failures = new Map<string, number>();
  /** Always the leader's. */
  #startOffset = 0;
  /** All offsets below it are in the file, or lost. */
  #offset = 0;

  constructor(settings: CopySettings, placed: PlacedPartition) {
    this.placed = placed;
    this.#settings = settings;
  }

  async addFromLeader(line: VerifiedLine): Promise<void> {
    const followers = this.placed.boards.filter((board) => board !== this.placed.leader);
    this.#startOffset = line.records.startOffset;
    this.isDamaged ||= line.unreadable !== undefined;
    await this.#add(line, followers);
  }

  end(): void {
    this.#write(new Uint8Array(0), true);
  }

  async #add({ records, unreadable, endOffset }: VerifiedLine, others: readonly string[]): Promise<void> {
    if (unreadable !== undefined) return await this.#fill(unreadable, others);
    if (records.batches.length === 0) return;
    this.#write(records.batches, false);
    this.#offset = endOffset;
  }

  /** Requests a range from the first of these boards, and whatever that lacks from the next. */
  async #fill(range: EpochRange, boards: readonly string[]): Promise<void> {
    const [board, ...others] = boards.filter((each) => this.#failures.get(each) !== failuresMax);
    if (board === undefined) return this.#leaveOut(range);
    const before = { bytes: statSync(this.#settings.path).size, offset: this.#offset };
    try {
      const text = this.#settings.fetch(board, { ...idOf(this.placed), more: [], range });
      for await (const line of linesIn(text)) await this.#add(line, others);
    } catch (error) {
      if (!isTransient(error)) throw error;
      truncateSync(this.#settings.path, before.bytes);
      this.#offset = before.offset;
      this.#failures.set(board, (this.#failures.get(board) ?? 0) + 1);
      await this.#fill(range, [...others, board]);
    }
  }

  #leaveOut({ fromOffset, endOffset }: EpochRange): void {
    const { boards, title } = this.placed;
    const unavailable = boards.filter((board) => this.#failures.get(board) === failuresMax);
    if (unavailable.length > 0 && !this.#settings.isPartial) {
      throw new BenchFailure(
        `The offsets ${fromOffset} to ${endOffset - 1} of ${title} are damaged, and only ${listed(unavailable)} may have a copy. ` +
          "Start and update all boards, or leave these records out with --partial.",
      );
    }
    this.#offset = endOffset;
  }

  #write(batches: Uint8Array, isLast: boolean): void {
    const records = { log: this.placed.log, startOffset: this.#startOffset, batches };
    appendFileSync(this.#settings.path, encodeLine({ records, fromOffset: this.#offset, isLast }));
  }
}

function idOf({ topic, partition }: PlacedPartition): Pick<PlacedPartition, "topic" | "partition"> {
  return { topic, partition };
}

async function* linesIn(pieces: AsyncIterable<string>): AsyncGenerator<VerifiedLine, void> {
  let rest = "";
  for await (const piece of pieces) {
    const [first, ...others] = piece.split("\n");
    const lines = [rest + first, ...others];
    rest = lines.pop() ?? "";
    yield* lines.map(verify);
  }
}

function verify(text: string): VerifiedLine {
  try {
    const line = decodeLine(text);
    return { ...line, endOffset: endOf(line.records) };
  } catch (error) {
    throw new TransferFailure(`The records were damaged on their way: ${messageOf(error)}`);
  }
}
