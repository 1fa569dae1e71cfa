/** Random histories that are small enough for the brute-force checker. */

import type { Random } from "../../../device/random.ts";
import type { HistoryEvent } from "../history/history.ts";
import type { RandomHistoryOptions } from "../random-history.fixture.ts";

/** Three clients of one register. */
export const small: RandomHistoryOptions = {
  clients: 3,
  keys: 1,
  operations: 8,
  mix: { read: 1, write: 1 },
  indefinitePercent: 0,
  failPercent: 5,
  values: 2,
  appendResults: false,
};

const mixes: readonly RandomHistoryOptions["mix"][] = [
  { read: 1, write: 1 },
  { read: 2, write: 1, cas: 2 },
  { read: 1, append: 1 },
  { read: 2, append: 2, delete: 1 },
  { read: 1, add: 1 },
  { read: 1, add: 1, write: 1, delete: 1 },
  { read: 1, write: 1, delete: 1, cas: 1 },
  { read: 2, write: 1, cas: 1, add: 1, append: 1, delete: 1 },
];

/** Draws the clients and their operations. */
export function smallOptions(random: Random): RandomHistoryOptions {
  return {
    ...small,
    clients: random.between(2, 6),
    operations: random.between(3, 9),
    mix: random.pick(mixes),
    indefinitePercent: random.pick([0, 20, 50]),
    values: random.pick([0, 2, 3]),
    appendResults: random.chance(1, 2),
  };
}

/** The history with some results exchanged, and some invocations moved after a completion. */
export function mutated(history: readonly HistoryEvent[], random: Random): HistoryEvent[] {
  const events = [...history];
  for (let change = random.between(1, 4); change > 0; change -= 1) {
    const places = events.flatMap(({ type, result }, place) => (type === "ok" && result !== undefined ? [place] : []));
    if (places.length === 0) return events;
    const place = random.pick(places);
    const event = events[place];
    const other = random.pick(places.map((each) => events[each]).filter((each) => each?.op === event?.op));
    if (event === undefined) continue;
    const result = typeof event.result === "boolean" ? !event.result : other?.result;
    events[place] = { ...event, result };
  }
  for (let change = random.between(0, 4); change > 0; change -= 1) {
    const place = random.between(0, events.length - 1);
    const [first, second] = events.slice(place, place + 2);
    if (first?.type !== "invoke" || second === undefined || second.type === "invoke") continue;
    if (first.process === second.process) continue;
    events.splice(place, 2, { ...second, atUs: first.atUs }, { ...first, atUs: second.atUs });
  }
  return events;
}
