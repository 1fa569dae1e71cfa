/** The moves of replicas that a membership change needs, and the commands that start and cancel them. */

import {
  type Board,
  type BoardNumber,
  type Drain,
  isStaying,
  mayCompleteReassignment,
  reassign,
  replicationFactorOf,
  targetReplicas,
} from "../machine/topics/index.ts";
import { allPartitions, completeReplicas, type Metadata, namesOf, type PartitionPlace } from "./event-log-copies.ts";

/** The reassignment of one partition. */
export type Move = {
  readonly topic: string;
  readonly partition: number;
  /** The remaining replicas that are not in sync yet. */
  readonly to: readonly string[];
  /** `null` if it can complete. Otherwise the boards that must return first: none if no board could help. */
  readonly blockedBy: readonly string[] | null;
};

/** A command, and its machine. */
export type DrainCall = { readonly machine: "topics"; readonly command: Drain };

/** The moves of the partitions with a replica on one of `sources`, if all of `leaving` are drained. */
export function movesFrom(
  view: Metadata,
  up: readonly string[],
  sources: readonly string[],
  leaving: readonly string[],
): readonly Move[] {
  const boards = view.boards.map((board): Board => {
    const expected = { ...board, isFenced: !up.includes(board.name) };
    return leaving.includes(board.name) ? { ...expected, isDraining: true } : expected;
  });
  return allPartitions(view).flatMap(({ topic, number, partition }) => {
    if (!namesOf(view, partition.replicas).some((board) => sources.includes(board))) return [];
    const planned = reassign(partition, replicationFactorOf(topic), boards, topic.id + number);
    return moveOf(view, up, { topic, number, partition: planned });
  });
}

/** The moves that have begun, and need no board that is down. */
export function movesUnderWay(view: Metadata, up: readonly string[]): readonly Move[] {
  const begun = allPartitions(view).filter(({ partition }) => partition.reassignment !== undefined);
  return begun.map((place) => moveOf(view, up, place)).filter(({ blockedBy }) => blockedBy === null);
}

/** The command that drains these boards; `null` if none is needed. */
export function startDrain(view: Metadata, names: readonly string[]): DrainCall | null {
  return callFor(
    "drain",
    view.boards.filter((board) => names.includes(board.name) && isStaying(board)),
  );
}

/** The command that lets these boards have replicas again; `null` if none is needed. */
export function cancelDrain(view: Metadata, names: readonly string[]): DrainCall | null {
  return callFor(
    "undrain",
    view.boards.filter(({ name, isDraining }) => names.includes(name) && isDraining),
  );
}

/** The boards whose removal has begun. */
export function drainingBoards(view: Metadata): readonly string[] {
  return view.boards.filter(({ isDraining }) => isDraining).map(({ name }) => name);
}

function callFor(op: Drain["op"], boards: readonly Board[]): DrainCall | null {
  return boards.length === 0
    ? null
    : { machine: "topics", command: { op, boards: boards.map(({ number }) => number) } };
}

function moveOf(view: Metadata, up: readonly string[], { topic, number, partition }: PartitionPlace): Move {
  const isUp = (replica: BoardNumber): boolean => {
    const board = view.board(replica);
    return board !== undefined && board.epoch > 0 && up.includes(board.name);
  };
  const target = targetReplicas(partition);
  const move = {
    topic: topic.name,
    partition: number,
    to: namesOf(
      view,
      target.filter((board) => !partition.isr.includes(board)),
    ),
  };
  const sources = completeReplicas(partition);
  if (!sources.some(isUp)) return { ...move, blockedBy: namesOf(view, sources) };
  const canComplete = mayCompleteReassignment({ ...partition, isr: target.filter(isUp) }, topic.settings, isUp);
  return {
    ...move,
    blockedBy: canComplete
      ? null
      : namesOf(
          view,
          target.filter((board) => !isUp(board)),
        ),
  };
}
