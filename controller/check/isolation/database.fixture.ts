/** A simulated database that keeps one level, and a reference checker that tries every order. */

import { createRandom } from "../../../device/random.ts";
import type { Level } from "./levels.ts";
import type { Data, Step, Transaction } from "./transaction.ts";

/** A run of the database. Keys are replaced after `writesPerKeyMax` writes. */
export type Workload = {
  readonly seed: number;
  readonly data: Data;
  readonly level: Level;
  readonly count: number;
  readonly clientCount: number;
  readonly keyCount: number;
  readonly writesPerKeyMax: number;
};

type Running = { readonly invokedAt: number; readonly snapshot: number; readonly steps: Step[]; left: number };

/**
 * Interleaves the steps of clients on a store with several versions. Snapshots lag as far as the level's order allows.
 * Below snapshot isolation, reads see the latest commits, and writers lock their keys.
 */
export function simulate({
  seed,
  data,
  level,
  count,
  clientCount,
  keyCount,
  writesPerKeyMax,
}: Workload): Transaction[] {
  const random = createRandom(seed);
  const hasSnapshots = level.isolation === "snapshot" || level.isolation === "serializable";
  const logs = new Map<unknown, { readonly commit: number; readonly value: unknown }[]>();
  const keys = Array.from({ length: keyCount }, (_, key) => ({ key, writes: 0 }));
  const clients = Array.from({ length: clientCount }, (_, at): Client => ({ name: `c${at}`, seen: 0, running: null }));
  type Client = { name: string; seen: number; running: Running | null };
  const history: Transaction[] = [];
  let commits = 0;

  const nextStep = ({ snapshot, steps }: Running): Step | null => {
    const place = random.pick(keys);
    const { key } = place;
    if (random.chance(1, 2)) {
      const visible = (logs.get(key) ?? []).filter(({ commit }) => !hasSnapshots || commit <= snapshot);
      return ["r", key, stateOf([...visible.map(({ value }) => value), ...writtenTo(key, steps)], data)];
    }
    const isLocked = clients.some(
      ({ running }) => running !== null && running.steps !== steps && writtenTo(key, running.steps).length > 0,
    );
    if (isLocked && !hasSnapshots) return null;
    place.writes += 1;
    const step: Step = [data === "lists" ? "append" : "w", key, place.writes];
    if (place.writes === writesPerKeyMax) Object.assign(place, { key: key + keyCount, writes: 0 });
    return step;
  };

  const finish = (client: Client, { invokedAt, snapshot, steps }: Running, now: number) => {
    const writes = steps.filter(([kind]) => kind !== "r");
    const guarded = level.isolation === "serializable" && writes.length > 0 ? steps : writes;
    const conflicts = hasSnapshots && guarded.some(([, key]) => (logs.get(key)?.at(-1)?.commit ?? 0) > snapshot);
    const isCommitted = !conflicts && !random.chance(1, 20);
    if (isCommitted && writes.length > 0) {
      commits += 1;
      for (const [, key, value] of writes) logs.set(key, [...(logs.get(key) ?? []), { commit: commits, value }]);
    }
    client.seen = writes.length > 0 ? commits : snapshot;
    const known = isCommitted ? "ok" : "fail";
    const outcome = random.chance(1, 10) ? "info" : known;
    history.push({
      steps: outcome === "ok" ? steps : steps.map(([kind, key, value]) => [kind, key, kind === "r" ? null : value]),
      outcome,
      process: client.name,
      invokedAt,
      completedAt: outcome === "ok" ? now : Number.POSITIVE_INFINITY,
    });
    client.running = null;
  };

  for (let now = 0, begun = 0; history.length < count; now += 1) {
    const client = random.pick(clients);
    const { running } = client;
    if (running === null && begun < count) {
      begun += 1;
      const oldest = { none: 0, process: client.seen, realtime: commits }[level.order];
      const snapshot = Math.max(oldest, commits - random.between(0, 4));
      client.running = { invokedAt: now, snapshot, steps: [], left: random.between(1, 5) };
    } else if (running?.left === 0) finish(client, running, now);
    else if (running !== null) {
      running.left -= 1;
      const step = nextStep(running);
      if (step !== null) running.steps.push(step);
    }
  }
  return history;
}

/**
 * Whether some order of commits explains all reads, under snapshot isolation or serializability. Only for a handful of
 * transactions.
 */
export function isExplainable(history: readonly Transaction[], data: Data, level: Level): boolean {
  const mustSee = (later: Transaction, earlier: Transaction) =>
    earlier.completedAt < later.invokedAt &&
    (level.order === "realtime" || (level.order === "process" && earlier.process === later.process));
  const canFollow = (done: readonly Transaction[], next: Transaction, snapshot: number) => {
    const state = done.slice(0, snapshot).flatMap(({ steps }) => steps);
    const missed = done.slice(snapshot);
    if (missed.length > 0 && level.isolation === "serializable") return false;
    if (missed.some((each) => mustSee(next, each))) return false;
    return next.steps.every(([kind, key, value], at) => {
      if (kind !== "r") return missed.every(({ steps }) => writtenTo(key, steps).length === 0);
      const expected = stateOf(writtenTo(key, [...state, ...next.steps.slice(0, at)]), data);
      return next.outcome !== "ok" || JSON.stringify(expected) === JSON.stringify(value);
    });
  };
  const canContinue = (done: readonly Transaction[], left: readonly Transaction[]): boolean =>
    left.every(({ outcome }) => outcome !== "ok") ||
    left.some((next) => {
      const others = left.filter((each) => each !== next);
      if (next.outcome === "fail" || others.some((each) => mustSee(next, each))) return false;
      const fits = [...done, next].some((_, snapshot) => canFollow(done, next, snapshot));
      return fits && canContinue([...done, next], others);
    });
  return canContinue([], history);
}

function writtenTo(key: unknown, steps: readonly Step[]): unknown[] {
  return steps.filter((step) => step[0] !== "r" && step[1] === key).map(([, , value]) => value);
}

function stateOf(written: readonly unknown[], data: Data): unknown {
  return data === "lists" ? written : (written.at(-1) ?? null);
}
