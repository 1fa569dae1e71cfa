/** Serves the film of a live bench to the page in parts, and receives the user's acts. */

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import * as z from "zod";
import type { HttpOrder, HttpResponse } from "../../../device/broker/loopback-server.ts";
import { parseJson } from "../../../device/json.ts";
import { type Act, actNames } from "../../experiment/acts.ts";
import type { LivePart } from "../film/opened.ts";
import { toPlainJson } from "../json.ts";
import type { LiveRecorder } from "./live-recorder.ts";
import { type PagePerson, pageAnswers } from "./page-person.ts";

/** The run that a feed shows and acts on. */
export type LiveSource = {
  readonly recorder: Pick<LiveRecorder, "film" | "update" | "nowUs">;
  /** Why the latest act failed. */
  readonly notice: string | null;
  /** Begins an act. */
  act(act: Omit<Act, "atUs">): void;
};

/** A page that was suspended catches up in several parts, so that no response takes long. */
const messagesMax = 50_000;
/** A page that has not polled for this long counts as closed. A hidden tab still polls once a second. */
const closedAfterMs = 3_000;
const pollEveryMs = 20;
const actSchema = z.strictObject({ name: z.enum(actNames), target: z.string().max(1_000) });
/** `request` is the text that was answered. */
const answerSchema = z.strictObject({ request: z.string().max(1_000), answer: z.enum(pageAnswers) });

const refused: HttpResponse = { status: 403, content: "Another bench runs at this address now: reload the page.\n" };
const done: HttpResponse = { status: 204, content: "" };

export class LiveFeed {
  /** Keeps the page of an earlier bench at the same address from acting on this one. */
  readonly id = randomBytes(8).toString("hex");
  readonly #source: LiveSource;
  readonly #person: PagePerson | null;
  /** The open pages that have not yet received the last part, and when each of them last polled. */
  readonly #askedMs = new Map<string, number>();
  #ended: string | null = null;

  /** @param person Pulls cables; `null` if no cable has to be pulled. */
  constructor(source: LiveSource, person: PagePerson | null) {
    this.#source = source;
    this.#person = person;
  }

  /**
   * Answers `/film/FEED/PAGE/US` with the film after microsecond `US`; `null` for other paths. `PAGE` is an ID that
   * each page picks for itself.
   */
  respond(path: string): HttpResponse | null {
    const [, feed, page = "", endUs] = /^\/film\/(\w+)\/(\d{1,15})\/(\d{1,15})$/.exec(path) ?? [];
    if (feed === undefined) return null;
    if (feed !== this.id) return refused;
    this.#forgetClosedPages();
    if (this.#ended === null) this.#askedMs.set(page, performance.now());
    else this.#askedMs.delete(page);
    const { recorder, notice } = this.#source;
    if (this.#ended === null) recorder.update();
    const { film } = recorder;
    const part = film.since(Number(endUs) < film.fromUs ? 0 : Number(endUs), messagesMax);
    const answer: LivePart = {
      part,
      hasMore: part.summary.endUs < film.summary.endUs,
      fromUs: film.fromUs,
      request: this.#person?.request ?? null,
      notice,
      ended: this.#ended,
    };
    return { status: 200, headers: { "content-type": "application/json" }, content: toPlainJson(answer) };
  }

  /**
   * `/acts` starts an act, and responds with its start time in film time. `/answer` forwards the person's answer to the
   * cutter that asked.
   */
  receive({ path, headers, body }: HttpOrder): HttpResponse {
    if (headers["x-adrift-feed"] !== this.id) return refused;
    const json = parseJson(body);
    if (path === "/acts") {
      const act = actSchema.safeParse(json);
      if (!act.success) return { status: 400, content: `The act is invalid: ${z.prettifyError(act.error)}\n` };
      this.#source.act(act.data);
      return { status: 200, content: String(this.#source.recorder.nowUs) };
    }
    if (path !== "/answer") return { status: 404, content: "Acts go to /acts, and answers to /answer.\n" };
    const answer = answerSchema.safeParse(json);
    if (!answer.success) return { status: 400, content: `The answer is invalid: ${z.prettifyError(answer.error)}\n` };
    // Ignore stale answers: another tab may have answered already, and the person has not seen the next request yet.
    if (this.#person?.request?.text === answer.data.request) this.#person.answer(answer.data.answer);
    return done;
  }

  /** Reports to the open pages that the bench has ended. Resolves when each of them has received that, or counts as closed. */
  async end(sentence: string): Promise<void> {
    this.#ended = sentence;
    while (this.#askedMs.size > 0) {
      await sleep(pollEveryMs);
      this.#forgetClosedPages();
    }
  }

  #forgetClosedPages(): void {
    const oldestMs = performance.now() - closedAfterMs;
    for (const [page, askedMs] of this.#askedMs) if (askedMs < oldestMs) this.#askedMs.delete(page);
  }
}
