/** The page's connection to a live bench. The server observes the bench, and forwards the user's acts to it. */

import { signal } from "@preact/signals-core";
import type { ActName } from "../../experiment/acts.ts";
import { Film, type Forgetting } from "../film/film.ts";
import { type LivePart, type OpenedBench, onlySimulated, type PersonRequest, simulatedActs } from "../film/opened.ts";

const askEveryMs = 120;
const retryEveryMs = 1_000;
const answerWithinMs = 5_000;
const lostText = "The bench does not answer. Is its command still running?";

type Unsent = { readonly name: ActName; readonly target: string; readonly onSent: (atUs: number | null) => void };

export class LiveBench {
  readonly opened: OpenedBench;
  film: Film;
  /** Whether the page shows the present, and not an earlier moment. */
  readonly isPresent = signal(true);
  /** What the person at the bench should do now. */
  readonly request = signal<PersonRequest | null>(null);
  /** Why the latest act failed, or why the updates have stopped. */
  readonly notice = signal<string | null>(null);
  readonly #services: readonly Forgetting[];
  /** Distinguishes this page from other tabs, so that the server can announce its end to each of them. */
  readonly #id = Math.floor(Math.random() * 1e12);
  /** Whether the server has announced that this was the last part. */
  #hasEnded = false;
  /** Queued acts. They are sent one at a time to preserve their order. */
  #unsent: Unsent[] = [];

  /** @param onFilm Called when `film` has grown, or was replaced. */
  constructor(opened: OpenedBench, services: readonly Forgetting[], onFilm: () => void) {
    this.opened = opened;
    this.#services = services;
    this.film = new Film(opened.bench);
    void this.#follow(onFilm);
  }

  /** Why the bench does not support an act; `null` if it does. */
  refusalOf(name: ActName, target: string): string | null {
    const { refusal, refusals } = this.opened;
    if (simulatedActs.includes(name)) return onlySimulated;
    return refusal ?? refusals.find((each) => each.name === name && each.target === target)?.why ?? null;
  }

  /** Sends an act. Resolves with its start time in film time, or `null` if it did not reach the bench. */
  act(name: ActName, target: string): Promise<number | null> {
    return new Promise((onSent) => {
      this.#unsent.push({ name, target, onSent });
      if (this.#unsent.length === 1) void this.#send();
    });
  }

  /** Answers the current request. */
  answer(answer: "entered" | "declined"): void {
    const request = this.request.value?.text;
    this.request.value = null;
    void this.#post("answer", { request, answer });
  }

  async #send(): Promise<void> {
    for (let next = this.#unsent[0]; next !== undefined; next = this.#unsent[0]) {
      const { name, target, onSent } = next;
      const response = await this.#post("acts", { name, target });
      onSent(response?.isOk === true ? Number(response.text) : null);
      this.#unsent.shift();
      // Drop the queued acts: running them later would surprise the user.
      if (response === null) for (const late of this.#unsent.splice(0)) late.onSent(null);
    }
  }

  async #post(path: string, content: unknown): Promise<Answer | null> {
    const headers = { "x-adrift-feed": this.opened.feedId };
    const response = await ask(path, { method: "POST", headers, body: JSON.stringify(content) });
    if (response === null) this.notice.value = lostText;
    else if (!response.isOk) this.notice.value = response.text;
    return response;
  }

  async #follow(onFilm: () => void): Promise<void> {
    for (;;) {
      const response = await ask(`film/${this.opened.feedId}/${this.#id}/${this.film.summary.endUs}`);
      if (response?.isOk === true) {
        const part = JSON.parse(response.text) as LivePart;
        this.#add(part);
        onFilm();
        if (!part.hasMore) await sleep(askEveryMs);
      } else {
        if (response !== null) this.#leave();
        else if (!this.#hasEnded) this.notice.value = lostText;
        await sleep(retryEveryMs);
      }
    }
  }

  #add({ part, fromUs, request, notice, ended }: LivePart): void {
    if (fromUs > this.film.summary.endUs) this.film = new Film(this.opened.bench);
    this.film.append(part);
    this.film.forgetBefore(fromUs, this.#services);
    // Compare by value: each response contains a new object, even for the same request.
    if (JSON.stringify(request) !== JSON.stringify(this.request.value)) this.request.value = request;
    this.#hasEnded = ended !== null;
    this.notice.value = ended ?? notice;
  }

  /** Another command serves this address now. */
  #leave(): void {
    if (this.isPresent.value) location.reload();
    else this.notice.value = "This bench has ended, and another runs at this address: reload the page to see it.";
  }
}

type Answer = { readonly isOk: boolean; readonly text: string };

/** Fetches a path; `null` if no complete response arrives in time. */
async function ask(path: string, options: RequestInit = {}): Promise<Answer | null> {
  try {
    const response = await fetch(path, { ...options, signal: AbortSignal.timeout(answerWithinMs) });
    return { isOk: response.ok, text: await response.text() };
  } catch {
    return null;
  }
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
