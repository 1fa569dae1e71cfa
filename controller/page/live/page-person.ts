/** The user of the page, who is asked to pull cables just like a user at the terminal. */

import type { Person, PersonAnswer, PersonTask } from "../../bench/cutters/cutter-context.ts";
import type { PersonRequest } from "../film/opened.ts";

/** Answers that the page offers. */
export const pageAnswers = ["entered", "declined"] as const;

type Open = { readonly shown: PersonRequest; answer(answer: PersonAnswer): void };

export class PagePerson implements Person {
  readonly #patienceMs: number;
  #isPresent = false;
  #open: Open | null = null;

  /** @param patienceMs After this time without an answer, a request is declined. */
  constructor(patienceMs: number) {
    this.#patienceMs = patienceMs;
  }

  /** The request to show; `null` without one. */
  get request(): PersonRequest | null {
    return this.#open?.shown ?? null;
  }

  /** While the page is not served, the person is absent. */
  set isPresent(isPresent: boolean) {
    this.#isPresent = isPresent;
    if (!isPresent) this.answer("absent");
  }

  ask(text: string, signal: AbortSignal, task: PersonTask | null = null): Promise<PersonAnswer> {
    if (!this.#isPresent) return Promise.resolve("absent");
    if (signal.aborted) return Promise.resolve("outdated");
    return new Promise((resolve) => {
      const onAbort = (): void => open.answer("outdated");
      const timer = setTimeout(() => open.answer("declined"), this.#patienceMs);
      const open: Open = {
        shown: { text, task },
        answer: (answer) => {
          clearTimeout(timer);
          signal.removeEventListener("abort", onAbort);
          if (this.#open === open) this.#open = null;
          resolve(answer);
        },
      };
      signal.addEventListener("abort", onAbort, { once: true });
      this.#open = open;
    });
  }

  /** Answers the current request, if there is one. */
  answer(answer: PersonAnswer): void {
    this.#open?.answer(answer);
  }
}
