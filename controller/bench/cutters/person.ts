/** The person at the terminal. */

import { createInterface } from "node:readline";
import { terminal } from "../../base/terminal.ts";
import type { Person, PersonAnswer } from "./cutter-context.ts";

/** The terminal that shows requests. */
export type Screen = {
  /** Whether this is a terminal, so that a person can read it. */
  readonly isTTY?: boolean;
  write(text: string): unknown;
};

const checkIntervalMs = 50;

/**
 * Shows requests on a terminal and rings its bell, because a person at a bench looks at cables. Without a terminal the person
 * is absent.
 *
 * @param hasLeft whether the person has pressed Ctrl-C, which declines the open request and all later ones
 */
export function personAt(
  input: NodeJS.ReadableStream & { readonly isTTY?: boolean },
  screen: Screen,
  hasLeft: () => boolean = () => false,
): Person {
  return {
    ask(request, signal) {
      if (input.isTTY !== true || screen.isTTY !== true) return Promise.resolve("absent");
      if (hasLeft()) return Promise.resolve("declined");
      if (signal.aborted) return Promise.resolve("outdated");
      const lines = createInterface({ input, terminal: false });
      screen.write(`${terminal.bell}${request}\n`);
      return new Promise((resolve) => {
        const timer = setInterval(() => hasLeft() && end("declined"), checkIntervalMs);
        const end = (answer: PersonAnswer): void => {
          clearInterval(timer);
          signal.removeEventListener("abort", onAbort);
          lines.removeAllListeners("close");
          lines.close();
          // Reading from the terminal would keep the process alive.
          input.pause();
          resolve(answer);
        };
        const onAbort = (): void => end("outdated");
        signal.addEventListener("abort", onAbort, { once: true });
        lines.once("line", () => end("entered"));
        lines.once("close", () => end("absent"));
      });
    },
  };
}

/** Shows each request in several places. The first answer counts; the person is absent only if there is none anywhere. */
export function personAtAny(places: readonly Person[]): Person {
  return {
    async ask(request, signal, task) {
      const answered = new AbortController();
      const all = places.map(async (place) => {
        const answer = await place.ask(request, AbortSignal.any([signal, answered.signal]), task);
        return answer === "absent" ? Promise.reject(new Error("There is no person.")) : answer;
      });
      const first = await Promise.any(all).catch((): PersonAnswer => "absent");
      answered.abort();
      return first;
    },
  };
}

/** For processes without a terminal, such as the cut healer. */
export const absentPerson: Person = { ask: () => Promise.resolve("absent") };

/** The part of a `CutterContext` for devices that are used outside a run: no person, no observed cables, no brokers. */
export const unattended = { person: absentPerson, circuitSeen: () => null, virtual: null, openBrokers: null };
