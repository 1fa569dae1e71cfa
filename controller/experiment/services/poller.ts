/** Reads the state of services from the boards of a running bench: once, or whenever it changes. */

import { isUnreadable } from "../../../device/client/coordination/tree-call.ts";
import type { Json } from "../../../device/json.ts";
import type { Query, ShownBench } from "../../base/bench.ts";

/** Sends a linearizable query to a machine. A node that needs a password reads as absent. @throws {QueryFailure} */
export type Ask = (machine: string, query: Json) => Promise<Json>;

/** No leader has answered a query, or the answer is of no use. */
export class QueryFailure extends Error {
  override readonly name = "QueryFailure";
}

/** `again`: call the reader once more, even if the answer stays the same. */
export type Progress = "done" | "again";

/** Handles a new answer, and may ask for more. */
type Reader = (answer: Json, ask: Ask, commitIndex: number) => Promise<Progress>;

const pollEveryUs = 100_000;
/** The pause grows with the work, so that a large state does not keep the leader busy. */
const pauseUsPer = { query: 2_000, character: 2 };
const queriesAtOnce = 32;

/** Polls the machines of one bench until it is stopped. */
export class Poller {
  readonly #bench: Pick<ShownBench, "query">;
  readonly #sleep: (us: number) => Promise<void>;
  /** The highest that a board has reported. Every later linearizable answer includes this entry. */
  #commitIndex = 0;
  #isStopped = false;

  constructor(bench: Pick<ShownBench, "query" | "watch">, sleep: (us: number) => Promise<void>) {
    this.#bench = bench;
    this.#sleep = sleep;
    bench.watch({
      status: (_, { commitIndex }) => {
        this.#commitIndex = Math.max(this.#commitIndex, commitIndex);
      },
    });
  }

  /**
   * Calls `read` with the answer to a query, and again when it has changed or `read` has thrown a `QueryFailure`. States may
   * be skipped, but never go back. Resolves after `stop`.
   */
  async follow(machine: string, query: Json, read: Reader): Promise<void> {
    let handled: string | null = null;
    while (!this.#isStopped) {
      let pauseUs = 0;
      const ask = async (machine: string, query: Json, mode?: Query["mode"]): Promise<Json> => {
        const answer = await askBoards(this.#bench, machine, query, mode);
        if (this.#isStopped) throw new QueryFailure("The poller has stopped.");
        pauseUs += pauseUsPer.query + pauseUsPer.character * JSON.stringify(answer).length;
        return answer;
      };
      try {
        // A stale read causes no round of heartbeats, so it does not disturb the cluster that people watch.
        if (JSON.stringify(await ask(machine, query, "stale")) !== handled) {
          const commitIndex = this.#commitIndex;
          const answer = await ask(machine, query);
          handled = (await read(answer, ask, commitIndex)) === "done" ? JSON.stringify(answer) : null;
        }
      } catch (error) {
        if (!(error instanceof QueryFailure)) throw error;
      }
      // One long timer would keep the process alive after `stop`.
      for (; pauseUs >= 0 && !this.#isStopped; pauseUs -= pollEveryUs) await this.#sleep(pollEveryUs);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }
}

/** Sends one query, as `Ask` describes. */
export async function askBoards(
  bench: Pick<ShownBench, "query">,
  machine: string,
  query: Json,
  mode: Query["mode"] = "linearizable",
): Promise<Json> {
  const outcome = await bench.query({ kind: "query", machine, query, mode });
  if (outcome.type === "ok") return outcome.result;
  if (isUnreadable(outcome)) return null;
  throw new QueryFailure(outcome.error);
}

/** Asks about each name, a few at a time. Returns the answers by name, in the same order, except those that are `null`. */
export async function askEach(
  names: readonly string[],
  ask: (name: string) => Promise<Json>,
): Promise<Map<string, Json>> {
  const answers = new Map<string, Json>();
  for (let first = 0; first < names.length; first += queriesAtOnce) {
    const batch = names.slice(first, first + queriesAtOnce).map(async (name) => [name, await ask(name)] as const);
    for (const [name, answer] of await Promise.all(batch)) if (answer !== null) answers.set(name, answer);
  }
  return answers;
}
