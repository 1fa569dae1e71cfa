/** Describes a client as a panel for the cluster view: its latest request, and the answer or the wait for it. */

import { count as counted, seconds } from "../../../base/words.ts";
import type { Line, Machine } from "../../cluster-view/model.ts";
import { accessOf, foundText } from "../../film/access.ts";
import type { Film } from "../../film/film.ts";
import type { FilmOperation } from "../../film/operation-list.ts";

/** How long a panel keeps a finished operation. */
const keptUs = 30_000_000;
/** A shorter wait is routine. */
const noticedUs = 100_000;
const lineLengthMax = 19;

/** Shows the `count` operations that have begun or ended last. */
export function clientPanel(film: Film, name: string, nowUs: number, count = 1): Machine {
  const changedUs = ({ fromUs, toUs }: FilmOperation): number => (toUs !== null && toUs <= nowUs ? toUs : fromUs);
  const own = film.operations.between(nowUs - keptUs, nowUs).filter(({ client }) => client === name);
  const shown = own.sort((one, other) => changedUs(one) - changedUs(other)).slice(-count);
  const lines = shown.flatMap((operation) => [{ text: requestOf(operation) }, answerOf(operation, nowUs)]);
  return {
    name,
    kind: "client",
    lines: Array.from({ length: 2 * count }, (_, at) => lines[at] ?? { text: at === 0 ? "a client" : "" }),
  };
}

/** The name of the panel that stands for all clients without one of their own. */
export const otherClients = "other clients";

export function clientsPanel({ operations }: Film, names: readonly string[], nowUs: number): Machine {
  const open = operations
    .between(nowUs, nowUs)
    .filter(({ client, fromUs }) => names.includes(client) && nowUs - fromUs >= noticedUs);
  const text = open.length === 0 ? "" : `${open.length} waiting`;
  const lines: readonly Line[] = [{ text: counted(operations.answersAt(nowUs), "answer") }, { text, look: "strong" }];
  return { name: otherClients, kind: "client", title: counted(names.length, "client"), lines };
}

function requestOf(operation: FilmOperation): string {
  const access = accessOf(operation);
  const { op, key, question } = operation;
  const subject = `${op} ${access?.key ?? key ?? ""}`.trimEnd();
  const whole = access === null ? question.replaceAll('"', "") : access.isWrite ? `${op} ${access.words}` : subject;
  return firstThatFits(whole, subject) ?? op;
}

function firstThatFits(...texts: readonly string[]): string | undefined {
  return texts.find(({ length }) => length <= lineLengthMax);
}

function answerOf(operation: FilmOperation, nowUs: number): Line {
  const { fromUs, toUs, outcome, board } = operation;
  if (toUs === null || toUs > nowUs)
    return { text: nowUs - fromUs < noticedUs ? "waits" : `waits ${seconds(nowUs - fromUs)}` };
  if (outcome === "unknown") return { text: "no answer", look: "wrong" };
  const access = accessOf(operation);
  const result = access === null ? foundText(operation)?.replaceAll('"', "") : undefined;
  const found = access?.isWrite === false ? access.words : (result ?? "done");
  const words = outcome === "failed" ? "refused" : found;
  return { text: firstThatFits(board === null ? words : `${board}: ${words}`, words) ?? "answered", look: "strong" };
}
