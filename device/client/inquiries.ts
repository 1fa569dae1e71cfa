/**
 * Requests without a session: requests to one board, and an operator's requests to the leader. They need no session,
 * because they either change nothing or may be executed twice.
 */

import type { Random } from "../random.ts";
import type { AnyRequest, BoardRequest } from "../transport/envelope.ts";
import type { Administration, Reply, Request } from "../transport/protocol.ts";
import { type AttemptTiming, firstAttempt, nextAttempt, restartAttempts, retryEarly } from "./attempts.ts";
import type { CallOutcome, FinishedCall } from "./client.ts";
import { OutstandingRequests } from "./outstanding-requests.ts";

/** An inquiry, without the client's name and the request number. */
export type Inquiry =
  | { readonly board: string; readonly ask: WithoutSender<BoardRequest | StaleRead> }
  | { readonly board: null; readonly ask: WithoutSender<Administration> };

/** Any board answers it, also while the cluster has no leader. */
type StaleRead = Extract<Request, { readonly type: "query" }> & { readonly mode: "stale" };

type WithoutSender<Asked> = Asked extends unknown ? Omit<Asked, "client" | "request"> : never;

/** A request and the board that receives it; `null`: the leader. */
export type AddressedRequest = { readonly board: string | null; readonly request: AnyRequest };

/** Settings of the inquiries. */
export type InquiriesSetup = {
  readonly name: string;
  readonly random: Random;
  /** The first request number. Must not overlap with those of the calls. */
  readonly firstRequest: number;
  readonly timing: AttemptTiming;
  /** The time after its submission at which an inquiry is abandoned. */
  readonly deadlineUs: number;
};

/** The open inquiries. Used like a `Client`. */
export class Inquiries {
  readonly #setup: InquiriesSetup;
  readonly #outstanding = new OutstandingRequests<AnyRequest>();
  /** The receiving board by request number. */
  readonly #boards = new Map<number, string | null>();
  #nextRequest: number;
  #requests: AddressedRequest[] = [];
  #finished: FinishedCall[] = [];

  constructor(setup: InquiriesSetup) {
    this.#setup = setup;
    this.#nextRequest = setup.firstRequest;
  }

  /** Submits an inquiry and returns the handle of its outcome. */
  submit({ board, ask }: Inquiry, nowUs: number): number {
    const { name, random, timing, deadlineUs } = this.#setup;
    const request: AnyRequest = { ...ask, client: name, request: this.#nextRequest };
    const handle = this.#nextRequest;
    this.#nextRequest += 1;
    this.#boards.set(handle, board);
    this.#requests.push({ board, request });
    const attempts = firstAttempt(request, nowUs, timing, random);
    this.#outstanding.add({ handle, deadlineUs: nowUs + deadlineUs, attempts });
    return handle;
  }

  /** Handles a reply. Replies to inquiries that are not open are ignored. */
  receive({ request, outcome }: Reply, nowUs: number): void {
    const answered = this.#outstanding.get(request);
    if (answered === undefined) return;
    switch (outcome.kind) {
      case "ok":
        this.#finish(request, { type: "ok", result: outcome.value });
        return;
      case "refused":
        this.#finish(request, { type: "fail", error: outcome.error });
        return;
      case "retry":
        retryEarly(answered.attempts, nowUs, this.#setup.random);
        this.#outstanding.reschedule(answered);
        return;
      case "sessionExpired":
        return;
      default:
        outcome satisfies never;
    }
  }

  /** Handles expired timeouts. */
  tick(nowUs: number): void {
    const { timing, random } = this.#setup;
    for (const pending of this.#outstanding.takeDue(nowUs)) {
      const { handle, deadlineUs, attempts } = pending;
      if (nowUs >= deadlineUs) {
        this.#giveUp(handle);
        continue;
      }
      this.#requests.push({ board: this.#boards.get(handle) ?? null, request: attempts.request });
      nextAttempt(attempts, nowUs, timing, random);
      this.#outstanding.reschedule(pending);
    }
  }

  /** Repeats unanswered requests soon, because there is a new leader or a restored connection. */
  retrySoon(nowUs: number): void {
    for (const pending of this.#outstanding.values()) {
      restartAttempts(pending.attempts, nowUs, this.#setup.timing);
      this.#outstanding.reschedule(pending);
    }
  }

  /** Returns the effects since the last call. */
  drain(): { readonly requests: readonly AddressedRequest[]; readonly finished: readonly FinishedCall[] } {
    const effects = { requests: this.#requests, finished: this.#finished };
    this.#requests = [];
    this.#finished = [];
    return effects;
  }

  /** When `tick` must next be called; `Infinity` if no inquiry is open. */
  nextDeadlineUs(): number {
    return this.#outstanding.nextDueUs();
  }

  #giveUp(handle: number): void {
    const board = this.#boards.get(handle) ?? null;
    const waited = `within ${Math.round(this.#setup.deadlineUs / 1_000)} ms`;
    this.#finish(
      handle,
      board === null
        ? { type: "info", error: `No leader answered ${waited}.` }
        : { type: "fail", error: `${board} did not answer ${waited}.` },
    );
  }

  #finish(handle: number, outcome: CallOutcome): void {
    this.#outstanding.delete(handle);
    this.#boards.delete(handle);
    this.#finished.push({ handle, outcome });
  }
}
