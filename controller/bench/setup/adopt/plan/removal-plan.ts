/**
 * The plan of `--remove`. Members are drained and leave the cluster before Adrift is uninstalled from them. The bench's file changes
 * last, so that a repeat still finds what is left to do.
 */

import { rackCommand } from "../../../../base/advice.ts";
import { listed } from "../../../../base/words.ts";
import { clusterStateOf, withSharedBrokers } from "../../../cluster/redundancy.ts";
import { planMemberRemoval } from "../../members/change.ts";
import { type FullSurvey, inboxOf, membersIn, votersText } from "../../members/plan.ts";
import { boardOnDisk } from "../machines/installation.ts";
import type { Machine } from "../machines/machine.ts";
import { type BenchText, withoutBoard } from "./bench-edits.ts";
import { listChanges } from "./changes.ts";
import { isAt } from "./matching.ts";
import { misfitOf } from "./misfits.ts";
import { memberIdOf, membersOf, type Observed } from "./observed.ts";
import { refuse } from "./obstacles.ts";
import { inTurns, type Plan, type Restart, restartNotes, type Step, withRoster } from "./steps.ts";

/** @throws {UserError} if a member cannot leave now */
export function planRemoval<M extends Machine>(observed: Observed<M>): Plan<M> {
  const { machines, file, bench, cluster } = observed;
  const { survey } = cluster;
  const uninstall = planUninstall(observed);
  const leaving = machines.flatMap((machine) => ownBoardOf(machine, observed) ?? []);
  const staying = membersOf(observed).all.filter((board) => !leaving.includes(board));
  if (leaving.length === 0 || staying.length === 0) return uninstall;
  if (survey === null) {
    const reason = `No board leads, so ${listed(leaving)} cannot be drained and removed first.`;
    return { ...uninstall, notes: [reason, ...uninstall.notes] };
  }

  const boards = leaving.filter((name) => membersIn(survey).some(({ board }) => board === name));
  refuse(machines.flatMap((machine) => possibleCopy(machine, boards, observed)));
  const { plan, removal } = planMemberRemoval({ boards }, survey, null);
  const obstacles = [
    ...plan.obstacles.flatMap((text) => text.split("\n")),
    ...neededBrokers(observed, leaving, staying),
  ];
  if (obstacles.length > 0) refuse([...obstacles, "To uninstall without a membership change, add --keep-members."]);
  const edited = leaving.reduce<BenchText>(withoutBoard, { ...file, bench });
  const restarts = restartsWithout(leaving, staying, { ...observed, bench: edited.bench }, survey);
  const survives = withSharedBrokers(plan.survives.after, plan.after, edited.bench);
  const unread = staying.filter((board) => !cluster.residents.has(board));
  return {
    bench: edited.bench,
    steps: [
      { kind: "dismiss", removal },
      ...restarts,
      ...uninstall.steps,
      { kind: "writeBench", before: file.stored, text: edited.text },
    ],
    changes: listChanges(restarts, observed, edited.bench),
    // The notes of a membership change include its losses.
    losses: [],
    notes: [
      `The cluster first drains and removes ${listed(leaving)}. That leaves ${votersText(plan.after, survives)}.`,
      ...plan.notes,
      ...file.amendments,
      ...restartNotes(restarts),
    ],
    afterwards: unread.map(
      (board) => `The settings of ${board} cannot be read. Update them with "${rackCommand("deploy")}".`,
    ),
  };
}

/** The plan that leaves the cluster and the folder alone. */
export function planUninstall<M extends Machine>({ machines, bench }: Observed<M>): Plan<M> {
  const steps = machines.map((machine): Step<M> => ({ kind: "uninstall", machine }));
  const notes = ["The membership does not change: a cluster still counts each of its boards."];
  return { bench, steps, changes: new Map(), losses: [], notes, afterwards: [] };
}

/** The board of this bench that a machine is; `null` for another cluster's data, for a copy, and for that of a replaced member. */
function ownBoardOf(machine: Machine, observed: Observed): string | null {
  const { bench, cluster } = observed;
  const board = bench.boards.find(({ name }) => name === boardOnDisk(machine))?.name;
  if (board === undefined) return null;
  if (machine.unreadable !== null) return cluster.residents.get(board)?.identity === machine.identity ? board : null;
  const member = memberIdOf(cluster, board);
  const isOwn = misfitOf(machine, observed, false) === null && (member === null || member === machine.owner?.member);
  return isOwn ? board : null;
}

/** While its original is off, a copy of a card differs from it only by its address. */
function possibleCopy(machine: Machine, members: readonly string[], observed: Observed): readonly string[] {
  const board = observed.bench.boards.find(({ name }) => name === ownBoardOf(machine, observed));
  if (board === undefined || !members.includes(board.name) || isAt(machine, board)) return [];
  if (observed.cluster.residents.get(board.name)?.identity === machine.identity) return [];
  return [
    `${machine.login}: It has the data of ${board.name}, but does not answer at ${board.address}, so it may be a copy. ` +
      `To uninstall only this machine, add --keep-members. If ${board.name} has moved here, adopt it first.`,
  ];
}

function neededBrokers({ bench }: Observed, leaving: readonly string[], staying: readonly string[]): readonly string[] {
  return leaving.flatMap((board) => {
    const users = staying.filter((other) => inboxOf(bench, other)?.node === board);
    return users.length === 0 ? [] : [`${board} runs the broker of ${listed(users)}. Move that broker first.`];
  });
}

/** Takes the leaving boards out of the others' settings. `bench` lacks them already. */
function restartsWithout(
  leaving: readonly string[],
  staying: readonly string[],
  { bench, cluster }: Observed,
  survey: FullSurvey,
) {
  const roster = { present: [], gone: leaving };
  const restarts = staying.flatMap((board): readonly Restart<never>[] => {
    const text = cluster.residents.get(board)?.settings.text;
    return text === undefined || withRoster(bench, roster, text) === text ? [] : [{ kind: "configure", board, roster }];
  });
  const { voters, up, topics } = clusterStateOf(survey.statuses, survey.topics);
  const stays = (board: string): boolean => staying.includes(board);
  return inTurns(restarts, { voters: voters.filter(stays), up: up.filter(stays), topics }, survey.statuses);
}
