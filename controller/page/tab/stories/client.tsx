/** The reader as a client: the latest requests, and their answers or the wait for them. */

import { seconds } from "../../../base/words.ts";
import type { Film } from "../../film/film.ts";
import type { FilmOperation } from "../../film/operation-list.ts";

/** Shows the requests that wait, and those that began or ended since `sinceUs`. */
export function Client({
  film,
  sinceUs,
  nowUs,
}: {
  readonly film: Film;
  readonly sinceUs: number;
  readonly nowUs: number;
}) {
  return (
    <ul class="step-client" aria-label="Your requests">
      {film.operations
        .between(sinceUs - 1, nowUs)
        .slice(-2)
        .map((operation) => (
          <li key={operation.fromUs}>
            {requestOf(operation)} <span aria-hidden="true">→</span> <b>{answerOf(operation, nowUs)}</b>
          </li>
        ))}
    </ul>
  );
}

function requestOf({ text }: FilmOperation): string {
  const [name, key, ...value] = text.replace(/ → .*|"/g, "").split(" ");
  return name === "write" ? `You: “Write ${key} = ${value.join(" ")}.”` : `You: “What is ${key}?”`;
}

function answerOf({ text, fromUs, toUs, outcome, board }: FilmOperation, nowUs: number): string {
  if (toUs === null || toUs > nowUs)
    return nowUs - fromUs < 100_000 ? "waiting" : `waiting for ${seconds(nowUs - fromUs)}`;
  if (outcome !== "ok") return outcome === "failed" ? `${board ?? "The boards"}: “I cannot do that now.”` : "no answer";
  const [, key, value] = /^read (\S+) → (.*)/.exec(text.replaceAll('"', "")) ?? [];
  return `${board ?? "The boards"}: “${value === undefined ? "Done" : `${key} = ${value}`}.”`;
}
