/**
 * Checks counters whose leader answers before it replicates, so that the next leader may lack its last adds.
 *
 * Each answer names the epoch of its leader, and each client reads a counter before its first add in an epoch. So the
 * first read of an epoch shows the value that the leader inherited, and the predecessor's adds above it are lost. The
 * other answers must be linearizable, and so must the answers of each single leader.
 */

import { count } from "../base/words.ts";
import { type CheckOptions, judge, type Verdict } from "./check.ts";
import { diagramOf } from "./explain.ts";
import { showName } from "./history/history.ts";
import { type History, numberSeenBy, type Operation } from "./history/operations.ts";

/** What one leader answered about one counter. */
export type Epoch = {
  readonly number: number;
  /** In the order of their invocations. */
  readonly answers: readonly Operation[];
  /** The read that completed first, and the same of the next epoch; `null` if there is none. */
  readonly first: Operation;
  readonly next: Operation | null;
  /** The acknowledged adds that the next leader lacked. */
  readonly lost: readonly Operation[];
};

/** The epochs of a counter, oldest first. `null` unless it only rises, all answers have an epoch, and each epoch a read. */
export function epochsOf(operations: readonly Operation[]): readonly Epoch[] | null {
  if (!operations.every(({ op, value }) => op === "read" || (op === "add" && Number(value) > 0))) return null;
  const answered = operations.filter(({ outcome }) => outcome === "ok");
  const groups = [...Map.groupBy(answered, ({ epoch }) => epoch)].sort(([one = 0], [other = 0]) => other - one);
  const epochs: Epoch[] = [];
  for (const [number, answers] of groups) {
    const [first] = answers
      .filter(({ op }) => op === "read")
      .sort((one, other) => (one.completeLine ?? 0) - (other.completeLine ?? 0));
    if (number === undefined || first === undefined) return null;
    const next = epochs.at(-1)?.first ?? null;
    const lost = answers.filter(
      (each) => each.op === "add" && next !== null && numberSeenBy(each) > numberSeenBy(next),
    );
    epochs.push({ number, answers, first, next, lost });
  }
  return epochs.reverse();
}

/** The verdict on a history in which a change of the leader may lose adds, unless they were confirmed as durable. */
export function judgeEpochs(history: History, options: CheckOptions = {}): Verdict {
  const byKey = new Map(history.byKey);
  const all: Epoch[] = [];
  let unclear: string | null = null;
  for (const [key, operations] of history.byKey) {
    if (operations.every(({ epoch }) => epoch === undefined)) continue;
    const epochs = epochsOf(operations);
    if (epochs === null) unclear = key;
    const dropped = new Set(epochs?.flatMap(withoutSuccessor) ?? operations);
    const kept = operations.filter((each) => !dropped.has(each));
    byKey.set(key, kept);
    for (const epoch of epochs ?? []) {
      all.push(epoch);
      if (epoch.next !== null) byKey.set(`${key} in epoch ${epoch.number}`, historyOfEpoch(epoch, operations));
    }
  }
  const judged = judge({ ...history, byKey }, options);
  const verdict = { ...judged, checks: [], statistics: { ...judged.statistics, keys: history.byKey.size } };
  const [undone] = all.flatMap(findUndone);
  if (undone !== undefined) return { ...verdict, ...undone, verdict: "invalid", diagram: diagramOf(undone.operations) };
  if (verdict.verdict !== "valid") return verdict;
  if (unclear !== null) {
    const reason = `Key "${showName(unclear)}" could not be checked: the history does not show which value each leader inherited.`;
    return { ...verdict, verdict: "unknown", reason };
  }
  const lost = all.reduce((sum, epoch) => sum + epoch.lost.length, 0);
  const reason = `Changes of the leader lost ${count(lost, "acknowledged add")}. All other adds counted exactly once, and the answers of each leader have one order.`;
  return { ...verdict, reason };
}

/** The lost adds, and the reads that a deposed leader may have answered. */
function withoutSuccessor({ answers, next, lost }: Epoch): readonly Operation[] {
  if (next === null) return [];
  return [...lost, ...answers.filter((each) => each.op === "read" && numberSeenBy(each) >= numberSeenBy(next))];
}

/** All that a leader may have executed, after a write of the value that it inherited. */
function historyOfEpoch({ number, first }: Epoch, operations: readonly Operation[]): readonly Operation[] {
  const inherited = numberSeenBy(first);
  const own = operations.flatMap((each): readonly Operation[] => {
    const { op, outcome, epoch = number, sinceEpoch = 0, completeLine } = each;
    // A repeated add gets the answer of the earlier leader that executed it.
    if (outcome === "ok" && epoch === number) return op === "add" && numberSeenBy(each) <= inherited ? [] : [each];
    const wasOpen = completeLine === null || completeLine > (first.completeLine ?? 0);
    const mayHaveArrived = op === "add" && outcome !== "fail" && sinceEpoch <= number && number <= epoch && wasOpen;
    return mayHaveArrived ? [{ ...each, outcome: "info", result: undefined }] : [];
  });
  const times = { invokeLine: -1, completeLine: 0, invokedAtUs: 0, completedAtUs: 0 };
  const write: Operation = { ...first, ...times, process: "inherited", op: "write", value: inherited, board: null };
  return inherited === 0 ? own : [write, ...own];
}

/** Finds a next leader that lacks what was replicated. */
function findUndone({ first, next, answers }: Epoch): readonly Pick<Verdict, "reason" | "operations">[] {
  if (next === null) return [];
  const inherited = numberSeenBy(next);
  const undone = [...answers.filter(({ durable }) => durable), first].find((each) => numberSeenBy(each) > inherited);
  if (undone === undefined) return [];
  const what = undone === first ? "an earlier leader had begun with" : `${showName(undone.process)} was assured of`;
  const reason = `The leader ${showName(next.board ?? "of a later epoch")} began with ${inherited} at "${showName(next.key)}", but ${what} ${numberSeenBy(undone)}: a durable add is lost.`;
  return [{ reason, operations: [undone, next].sort((one, other) => one.invokeLine - other.invokeLine) }];
}
