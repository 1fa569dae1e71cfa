/**
 * Records which cards were written for a bench, in `.adrift/cards.json`. Only the first card of an initial member contains a vote.
 * A second one must not, because the board has lost the votes and entries that it had acknowledged.
 */

import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import * as z from "zod/mini";
import { readTextFileOrNull } from "../../../../device/board/text-file.ts";
import { parseJson } from "../../../../device/json.ts";
import type { Bench, NodeName } from "../../../../hardware/bench.ts";
import { UserError } from "../../../base/shell.ts";
import { leaveToOwner, replaceFile } from "../../../base/whole-file.ts";
import { findSshLogin } from "../../keys/ssh-logins.ts";
import type { FormerBoard } from "./former-board.ts";

const record = z.object({
  format: z.literal([1, 7]),
  cluster: z.string(),
  founders: z.array(z.string()),
  /** The time of each board's latest card. */
  written: z.record(z.string(), z.string()),
  /** Format 7: present if the cluster is older than this record. No card may then contain a vote. */
  isJoined: z.optional(z.literal(true)),
});

/** The content of the file. */
export type CardRecord = z.output<typeof record>;

/** The choice for boards that have cards already: a new cluster, or the present one. */
export type Intent = "found" | "join" | null;

/** The initial members of a cluster, and which of the new cards contain a vote. */
export type BootstrapDecision = {
  readonly founders: readonly NodeName[];
  readonly bootstraps: (board: NodeName) => boolean;
  /** Whether the cards bootstrap a cluster only because this folder shows no earlier one. */
  readonly isAssumed: boolean;
  /** Boards that are not written now, and whose cards belong to the replaced cluster. */
  readonly outdated: readonly NodeName[];
  /** The initial members without a card. */
  readonly missing: () => readonly NodeName[];
  /** Records a card. Called just before it becomes usable. */
  readonly note: (board: NodeName, now: Date) => void;
  /** Whether this is the recorded card of another board, and has never run. Such a card has acknowledged nothing. */
  readonly isUnused: (card: FormerBoard) => boolean;
  /** Removes a board's unused card from the record, once it is erased. The board's next card counts as its first. */
  readonly forget: (board: NodeName) => void;
};

const choice =
  "Choose what this one is for:\n" +
  "  --join   a new card, or new files, for the existing cluster\n" +
  "  --found  bootstrap a new, empty cluster: write the cards of all boards again";

/** Decides which cards contain a vote. @throws {UserError} if the person must choose between `--join` and `--found` */
export function decideBootstrap(
  folder: string,
  bench: Bench,
  boards: readonly NodeName[],
  intent: Intent,
): BootstrapDecision {
  const path = recordPath(folder);
  const before = readRecord(path);
  const outdated = intent === "found" ? withoutNewCard(bench, before, boards) : [];
  const known = intent === "found" ? null : before;
  if (known !== null && known.cluster !== bench.cluster) {
    throw new UserError(
      `The cards of this folder were written for the cluster ${known.cluster}, but bench.yaml names ${bench.cluster}. Write all of ` +
        "them again with --found, or restore the name of the cluster.",
    );
  }
  const again = boards.filter((name) => known?.written[name] !== undefined);
  const [first] = again;
  if (first !== undefined && intent === null) {
    throw new UserError(
      `A card of ${first} was written before (${known?.written[first]?.slice(0, 16).replace("T", " ")} UTC). ${choice}`,
    );
  }
  const isAssumed = before === null && intent === null;
  const earlier = isAssumed ? bench.boards.find(({ name }) => findSshLogin(folder, name) !== null) : undefined;
  if (earlier !== undefined) {
    throw new UserError(
      `${path} is missing, but keys/ssh shows that a card of ${earlier.name} was written before. ${choice}`,
    );
  }
  const isJoined = known === null ? intent === "join" : known.isJoined === true;
  const founders = known?.founders ?? bench.boards.map(({ name }) => name);
  const written = new Map(Object.entries(known?.written ?? {}));
  const save = (change: () => void): void => {
    // A command in another terminal may have written cards meanwhile.
    for (const [other, time] of Object.entries(readRecord(path)?.written ?? {})) {
      if (time !== before?.written[other]) written.set(other, time);
    }
    change();
    const changed: CardRecord = {
      format: isJoined ? 7 : 1,
      cluster: bench.cluster,
      founders: [...founders],
      written: Object.fromEntries(written),
      ...(isJoined && { isJoined }),
    };
    mkdirSync(dirname(path), { recursive: true });
    replaceFile(path, `${JSON.stringify(changed, null, 2)}\n`, 0o644);
    leaveToOwner(folder, [dirname(path), path]);
  };
  return {
    founders,
    isAssumed,
    outdated,
    missing: () =>
      founders.filter((board) => !isJoined && !written.has(board) && bench.boards.some(({ name }) => name === board)),
    bootstraps: (board) => intent !== "join" && !isJoined && founders.includes(board),
    note: (board, now) => save(() => written.set(board, now.toISOString())),
    isUnused: ({ name, unusedSinceSeconds }) =>
      !boards.includes(name) && Math.floor(Date.parse(written.get(name) ?? "") / 1000) === unusedSinceSeconds,
    forget: (board) => save(() => written.delete(board)),
  };
}

/**
 * The boards that get no card of a new cluster yet.
 *
 * @throws {UserError} if the new cluster is being bootstrapped already: a second bootstrap would make its first boards lose their logs
 */
function withoutNewCard(bench: Bench, before: CardRecord | null, boards: readonly NodeName[]): readonly NodeName[] {
  const others = bench.boards.map(({ name }) => name).filter((name) => !boards.includes(name));
  const written = Object.keys(before?.written ?? {});
  const isInProgress =
    before?.cluster === bench.cluster &&
    !before.isJoined &&
    written.length > 0 &&
    boards.every((name) => !written.includes(name));
  if (others.length === 0 || !isInProgress) return others;
  throw new UserError(
    `The cluster ${bench.cluster} is being bootstrapped: ${written.join(", ")} ${written.length === 1 ? "has a card" : "have cards"} already. ` +
      "Omit --found to continue; to start again, name all boards.",
  );
}

/** The record's file. @param folder that of `bench.yaml` */
export function recordPath(folder: string): string {
  return join(folder, ".adrift", "cards.json");
}

/** Reads the record; `null` if there is none. @throws {UserError} if it is damaged */
export function readRecord(path: string): CardRecord | null {
  const text = readTextFileOrNull(path);
  if (text === null) return null;
  const parsed = record.safeParse(parseJson(text));
  if (parsed.success) return parsed.data;
  throw new UserError(
    `${path} is not a record of cards. If a newer version of adrift wrote it, install that. Otherwise remove it, ` +
      "and choose --join or --found.",
  );
}
