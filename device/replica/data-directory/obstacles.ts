/** Why boards do not take part, and the cures, according to their statuses. Boards log these, and the controller prints them. */

import { printable } from "../../printable.ts";
import type { BoardStatus } from "../../transport/envelope.ts";
import { boardOf } from "../../transport/message-codec.ts";
import { isTooOld } from "../../transport/releases.ts";
import type { BoardId } from "../identity.ts";

/** What keeps a board from taking part. The texts stay the same while the situation does. */
export type Obstacle = {
  readonly board: BoardId;
  readonly kind:
    | "otherKeys"
    | "damaged"
    | "doubted"
    | "replaced"
    | "tooOld"
    | "removed"
    | "unlisted"
    | "demoted"
    | "majorityLost"
    | "blankFounder"
    | "majorityAbsent";
  readonly what: string;
  readonly cure: string;
};

/** The statuses of the running boards. */
type Statuses = ReadonlyMap<BoardId, BoardStatus>;

/** Spells a command of Adrift for the reader. */
type Spell = (...words: readonly string[]) => string;

/** The cluster as it concerns one board. */
type View = {
  readonly board: BoardId;
  /** `undefined` for a member that is not running. */
  readonly own: BoardStatus | undefined;
  readonly statuses: Statuses;
  /** The board and those whose data directories are not foreign to it. */
  readonly peers: readonly BoardStatus[];
  /** Their leader, or else the one with the longest log. Its members count. */
  readonly best: BoardStatus;
  readonly otherKeys: readonly string[];
  readonly spell: Spell;
};

/** `lastResort` is the part of the cure that gives up the missing boards. */
type Found = (Omit<Obstacle, "board"> & { readonly lastResort?: string }) | null;

/**
 * Finds at most one obstacle for each running board and each voter. An election among enough voters is no obstacle.
 *
 * @param otherKeys the boards and standalone brokers that answer with other keys. The cluster may be serving there.
 */
export function obstaclesOf(statuses: Statuses, spell: Spell, otherKeys: readonly string[] = []): readonly Obstacle[] {
  const all = [...statuses.values()];
  const boards = new Set([...statuses.keys(), ...all.flatMap(({ voters }) => voters.map(boardOf)), ...otherKeys]);
  const rank = ({ role, term }: BoardStatus): number => (role === "leader" ? term : -1);
  return [...boards].sort().flatMap((board): readonly Obstacle[] => {
    if (otherKeys.includes(board)) {
      return [{ board, kind: "otherKeys", what: "it answers with other keys", cure: otherKeysCure(spell) }];
    }
    const strangers = strangersOf(board, statuses);
    const peers = all.filter(({ member }) => !strangers.includes(boardOf(member)));
    const [best] = peers.toSorted((one, other) => rank(other) - rank(one) || other.lastIndex - one.lastIndex);
    if (best === undefined) return [];
    const view = { board, own: statuses.get(board), statuses, peers, best, otherKeys, spell };
    const found = ofSuccessor(view) ?? ofDirectory(view) ?? ofRelease(view) ?? ofMembership(view) ?? ofMajority(view);
    if (found === null) return [];
    const { kind, what, cure, lastResort } = found;
    const mayGiveUp = lastResort !== undefined && otherKeys.length === 0;
    return [{ board, kind, what, cure: mayGiveUp ? `${cure} ${lastResort}` : cure }];
  });
}

/** Says that these machines answer with other keys, without a full stop. */
export function otherKeysText(machines: readonly string[]): string {
  return `${machines.toSorted().join(", ")} ${machines.length === 1 ? "answers" : "answer"} with other keys`;
}

/** What to do about other keys, whichever side has the old ones. */
export function otherKeysCure(spell: Spell): string {
  return (
    "If the keys were replaced, use only the folder that has the new keys. " +
    `There, "${spell("adopt", "USER@HOST", "--new-keys")}" gives them to a Pi that missed the change, and keeps its data. ` +
    "Copy them to any other machine, and restart it: see docs/guide/keys.md."
  );
}

/** The running boards that keep this one out, or that it keeps out. */
export function strangersOf(board: BoardId, statuses: Statuses): readonly BoardId[] {
  const keepsOut = (one: BoardId, other: BoardId): boolean => statuses.get(one)?.strangers?.includes(other) === true;
  return [...statuses.keys()].filter((other) => keepsOut(board, other) || keepsOut(other, board));
}

function ofSuccessor({ board, own, spell }: View): Found {
  if (own?.replacedBy === undefined) return null;
  const what = `it serves no client, because the cluster of ${own.replacedBy} has replaced its own. Its data is untouched`;
  const cure =
    "To let it join that cluster, stop it, move its data directory aside and start it. Keep that directory: it may have writes that the other cluster lacks.";
  const lastResort = `To put this board's data back into service instead, run "${spell("recover", "--from", board)}".`;
  return { kind: "replaced", what, cure, lastResort };
}

function ofDirectory({ own, best, spell }: View): Found {
  if (own?.damage !== undefined) {
    const what = `${own.damage}. It keeps its files until a majority works without it, and then rejoins`;
    const lastResort = `If a majority is lost for good, keep this board's data directory, and run "${spell("recover")}".`;
    return { kind: "damaged", what, cure: "Start the other boards.", lastResort };
  }
  if (own?.doubtedBy === undefined) return null;
  const accusers = namesOf(own.doubtedBy);
  const what = `it waits, because its data may be stale: ${accusers} saw a later state of it`;
  if (best.role === "leader") {
    const cure = `If ${accusers} started from a spare disk, remove that disk. Otherwise put this board's latest disk back, or move its data directory aside so that it rejoins.`;
    return { kind: "doubted", what, cure };
  }
  const cure =
    own.lastIndex === 0
      ? `This board's log is empty, so ${accusers} may hold the only copy of the data. Put this board's previous disk back.`
      : `If ${accusers} started from a spare disk or missed a restore, remove that disk and keep it: this board then serves again. Otherwise put this board's latest disk back.`;
  const lastResort = `If that disk is gone, run "${spell("recover")}".`;
  return { kind: "doubted", what, cure, lastResort };
}

function ofRelease({ own, spell }: View): Found {
  if (own === undefined || !isTooOld(own)) return null;
  const what = `it runs version ${printable(own.version)}, with which boards of this release exchange no messages`;
  return { kind: "tooOld", what, cure: `Update it with "${spell("deploy")}". It keeps its data.` };
}

function ofMembership({ board, own, peers, best, spell }: View): Found {
  const members = [...best.voters, ...best.learners].map(boardOf);
  const isMember = members.includes(board);
  if (own === undefined && !isMember) return null;
  const isPinned = best.pinned?.includes(board) === true;
  const add = `"${spell("members", "add", board)}"`;
  // A board that was added again reports its removal until it has caught up.
  if ((isPinned && !isMember) || (own?.isRemoved && best.role !== "leader")) {
    const cure = `Switch it off, or add it again with ${add}.`;
    return { kind: "removed", what: "an operator has removed it from the members, so it serves no client", cure };
  }
  const unaware = peers.filter(
    ({ member, boards }) => members.includes(boardOf(member)) && boards?.includes(board) === false,
  );
  const list = 'Add it to "boards" in each board.yaml, and restart those boards one at a time';
  if (unaware.length > 0) {
    const where = `"boards" in the board.yaml of ${namesOf(unaware.map(({ member }) => member))}`;
    const what = `it ${isMember ? "is a member, but" : "cannot join, because it"} is missing from ${where}, where its messages are dropped`;
    const otherwise = isMember ? `Or remove it with "${spell("members", "remove", board)}"` : `On a rack, run ${add}`;
    return { kind: "unlisted", what, cure: `${list}. ${otherwise}.` };
  }
  if (!isPinned) return null;
  return {
    kind: "demoted",
    what: "an operator has demoted it, so it does not vote",
    cure: `To let it vote, run ${add}.`,
  };
}

function ofMajority({ own, statuses, peers, best, otherKeys, spell }: View): Found {
  if (own === undefined || own.role === "opening" || own.leader !== null || best.role === "leader") return null;
  // A board among strangers is reported as foreign: the others may well have a majority.
  if (2 * peers.length <= statuses.size) return null;
  const { voters } = best;
  const absent = voters.filter((voter) => !statuses.has(boardOf(voter)));
  const lost = voters.filter((voter) => {
    const status = statuses.get(boardOf(voter));
    return status !== undefined && (!peers.includes(status) || hasLostVote(voter, status));
  });
  const recover = `"${spell("recover")}" continues from the boards that are left, and shows what may be lost`;
  if (lost.length > 0 && 2 * lost.length >= voters.length) {
    const what = `it waits for a majority that is lost: the data of ${namesOf(lost)} is gone`;
    const cure =
      "Keep the other disks, which may hold the only copy, and start their boards. Put the original disks back if you still have them.";
    return { kind: "majorityLost", what, cure, lastResort: `Otherwise ${recover}: see docs/guide/operating.md.` };
  }
  const lacksMajority = absent.length > 0 && 2 * (absent.length + lost.length) >= voters.length;
  if (own.lastIndex === 0 && own.voters.includes(own.member) && best.lastIndex > 0) {
    const what = `it is an initial member with an empty log, and will not bootstrap a new cluster while ${boardOf(best.member)} has the data of an existing one`;
    const cure = `Start that cluster's other boards. To bootstrap an empty cluster instead, stop ${boardOf(best.member)} and keep its data directory: it may be the only copy.`;
    return { kind: "blankFounder", what, cure, lastResort: `If the other boards are lost for good, ${recover}.` };
  }
  if (!lacksMajority) return ofDoubtedVoters(voters, [...absent, ...lost], statuses, recover);
  const waits = `it waits for a majority of the ${voters.length} voters`;
  if (otherKeys.length > 0) {
    const cure = "Give all machines the latest keys, and start any board that is down.";
    return { kind: "majorityAbsent", what: `${waits}, and ${otherKeysText(otherKeys)}`, cure };
  }
  const what = `${waits}, and ${namesOf(absent)} cannot be reached`;
  const cure = "Start the missing boards, and check their cables.";
  return { kind: "majorityAbsent", what, cure, lastResort: `Only if they are lost for good: ${recover}.` };
}

/** `missing`: the voters that are absent or lost, but too few to explain the wait. */
function ofDoubtedVoters(
  voters: readonly string[],
  missing: readonly string[],
  statuses: Statuses,
  recover: string,
): Found {
  const doubted = voters.filter(
    (voter) => !missing.includes(voter) && statuses.get(boardOf(voter))?.doubtedBy !== undefined,
  );
  if (doubted.length === 0 || 2 * (missing.length + doubted.length) < voters.length) return null;
  const what = `it waits for a majority of the ${voters.length} voters, and ${namesOf([...missing, ...doubted])} cannot vote`;
  const cure = "Keep all disks, and start each board with its latest one.";
  return { kind: "majorityAbsent", what, cure, lastResort: `Only if those are lost for good: ${recover}.` };
}

/** Whether a voter's board runs without the data that it voted with. */
function hasLostVote(voter: string, { member, role, lastIndex, damage, doubtedBy }: BoardStatus): boolean {
  if (role === "opening") return damage !== undefined;
  return lastIndex === 0 && (member !== voter || doubtedBy !== undefined);
}

function namesOf(members: readonly string[]): string {
  return members.map(boardOf).sort().join(", ");
}
