/** A run at one moment: the facts that a story may state, and the later moments that it may go to. */

import type { Act, ActName } from "../../experiment/acts.ts";
import type { Film, FilmSpan } from "../film/film.ts";
import { type FilmMessage, messageAt } from "../film/film-message.ts";
import { type FilmOperation, matches, type OperationPattern } from "../film/operation-list.ts";
import { type BoardNow, boardAt } from "../tab/bench/board-state.ts";
import type { Branch } from "../tab/branch.ts";
import { logAt, type ShownLog } from "../tab/logs.ts";
import { leaderAt } from "../tab/sandbox/split.ts";

/** A message whose boards are given by their names. */
export type NamedMessage = Omit<FilmMessage, "from" | "to"> & { readonly from: string; readonly to: string };

/** An operation that has ended. */
export type Answered = FilmOperation & { readonly toUs: number };

/** Boards are given by their names. Every search throws if the run has no such thing. */
export class FilmSearch {
  readonly branch: Branch;
  readonly film: Film;
  readonly nowUs: number;
  readonly #beside: Branch | null;

  constructor(branch: Branch, nowUs: number, beside: Branch | null = null) {
    this.branch = branch;
    this.film = branch.film;
    this.nowUs = nowUs;
    this.#beside = beside;
  }

  /** The same run at another moment. */
  at(atUs: number): FilmSearch {
    return new FilmSearch(this.branch, atUs, this.#beside);
  }

  /** The second run of the step, at the same moment. */
  get beside(): FilmSearch {
    return new FilmSearch(required(this.#beside, "run beside it"), this.nowUs, this.branch);
  }

  get boards(): readonly string[] {
    return this.film.bench.boards.map(({ name }) => name);
  }

  board(name: string): BoardNow {
    return boardAt(this.film, this.#placeOf(name), this.nowUs);
  }

  boardsThatAre(state: FilmSpan["state"]): readonly string[] {
    return this.boards.filter((name) => this.board(name).state === state);
  }

  /** The leader with the highest term. */
  get leader(): string {
    return required(leaderAt(this.film, this.nowUs)?.name, `leader at ${this.nowUs} µs`);
  }

  /** A board's whole log. */
  log(name: string): ShownLog {
    return logAt(this.film, this.#placeOf(name), this.nowUs, Number.MAX_SAFE_INTEGER);
  }

  /** The first moment from now on at which a condition on boards, logs, cables, answers or a service's events holds. */
  when(holds: (scene: FilmSearch) => boolean): number {
    const { summary, logs, operations, serviceEvents } = this.film;
    const changes = [
      this.nowUs,
      ...[...summary.boards.flat(), ...summary.outages, ...summary.roles, ...operations].flatMap(({ fromUs, toUs }) => [
        fromUs,
        toUs ?? fromUs,
      ]),
      ...logs.flatMap((log) => Array.from(log.column("atUs")).slice(0, log.length)),
      ...Object.values(serviceEvents).flatMap((events) => events.map(({ atUs }) => atUs)),
    ];
    const later = [...new Set(changes)].filter((atUs) => atUs >= this.nowUs).sort((a, b) => a - b);
    return required(
      later.find((atUs) => holds(this.at(atUs))),
      `moment after ${this.nowUs} µs at which ${holds}`,
    );
  }

  /** The messages with these fields that were sent in a period, in the order of their arrival or loss. */
  messages(fields: Partial<NamedMessage>, fromUs = 0, toUs = this.nowUs): readonly NamedMessage[] {
    const { film, boards } = this;
    const found: NamedMessage[] = [];
    for (let row = film.messages.countBefore(fromUs); row < film.messages.length; row += 1) {
      const message = messageAt(film, row);
      if (message.sentUs < fromUs || message.sentUs > toUs) continue;
      const named = { ...message, from: boards[message.from] ?? "", to: boards[message.to] ?? "" };
      const values = new Map(Object.entries(named));
      if (Object.entries(fields).every(([field, value]) => values.get(field) === value)) found.push(named);
    }
    return found;
  }

  /** The next message with these fields. */
  nextMessage(fields: Partial<NamedMessage>): NamedMessage {
    const [next] = this.messages(fields, this.nowUs, Number.POSITIVE_INFINITY);
    return required(next, `message ${JSON.stringify(fields)} after ${this.nowUs} µs`);
  }

  /** The next act of the run, or the next one with this name. */
  nextAct(name?: ActName): Act {
    const next = this.branch.run.acts.find((act) => act.atUs >= this.nowUs && act.name === (name ?? act.name));
    return required(next, `act ${name ?? ""} after ${this.nowUs} µs`);
  }

  /** The next operation to end that matches the pattern. */
  nextAnswer(pattern: OperationPattern = {}): Answered {
    const next = this.#answers(pattern).find(({ toUs }) => toUs > this.nowUs);
    return required(next, `answer to ${JSON.stringify(pattern)} after ${this.nowUs} µs`);
  }

  /** The operation that ended last and matches the pattern. */
  lastAnswer(pattern: OperationPattern = {}): Answered {
    const last = this.#answers(pattern).findLast(({ toUs }) => toUs <= this.nowUs);
    return required(last, `answer to ${JSON.stringify(pattern)} until ${this.nowUs} µs`);
  }

  /** The operations that wait for their answers. */
  get waiting(): readonly FilmOperation[] {
    return this.film.operations.between(this.nowUs, this.nowUs);
  }

  #answers(pattern: OperationPattern): readonly Answered[] {
    return [...this.film.operations]
      .filter((each): each is Answered => each.toUs !== null && matches(each, pattern))
      .sort((one, other) => one.toUs - other.toUs);
  }

  #placeOf(name: string): number {
    const place = this.film.placeOf(name);
    return required(place === -1 ? null : place, `board ${name}`);
  }
}

/** Returns a value that a story depends on. Throws if the run lacks it. */
export function required<Value>(value: Value | null | undefined, what: string): Value {
  if (value == null) throw new Error(`The run has no ${what}.`);
  return value;
}
