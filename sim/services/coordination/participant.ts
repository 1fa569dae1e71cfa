/** A simulated application: a recipe on a client. */

import type { Random } from "../../../device/random.ts";
import type { EventQueue } from "../../kernel/queue.ts";
import type { Holder, Locks } from "./locks.ts";
import { type Recipe, type RecipeContext, type RecipeName, recipes, type Wish } from "./recipes.ts";
import { type Answer, StockClient, type StockClientSettings } from "./stock-client.ts";
import { taggedData } from "./tree-checks.ts";

/** The settings of an application. */
export type ParticipantSettings = {
  readonly name: string;
  readonly recipe: RecipeName;
  readonly queue: EventQueue;
  readonly random: Random;
  readonly locks: Locks;
  /** Whether clocks have run at the same speed for long enough to rely on timeouts. */
  readonly isTimely: () => boolean;
  readonly client: Omit<StockClientSettings, "queue" | "random" | "onConnected" | "onEvent" | "onLost">;
};

/** One application, over all sessions of its client. */
export class Participant implements Holder {
  readonly name: string;
  readonly recipe: RecipeName;
  readonly client: StockClient;
  /** How often the recipe has succeeded. */
  successes = 0;
  /** Whether the process may freeze at random. */
  mayFreeze = true;
  readonly #settings: ParticipantSettings;
  /** The recipe on the current connection; `null` without one. */
  #running: Recipe | null = null;
  #isWorking = true;
  #isWaitingForEvent = false;
  #hasEvent = false;
  #writes = 0;

  constructor(settings: ParticipantSettings) {
    const { name, queue, random } = settings;
    this.name = name;
    this.recipe = settings.recipe;
    this.#settings = settings;
    this.client = new StockClient({
      ...settings.client,
      queue,
      random,
      onConnected: () => this.#begin(),
      onEvent: () => this.#onEvent(),
      onLost: () => this.#end(),
    });
  }

  get board(): string {
    return this.client.board;
  }

  trustsSession(nowUs: number): boolean {
    return this.client.trustsSession(nowUs);
  }

  /** Ends the recipe after its next step. The session remains. */
  stop(): void {
    this.#isWorking = false;
    this.#end();
  }

  #begin(): void {
    if (!this.#isWorking) return;
    this.#running = recipes[this.recipe](this.#createContext());
    this.#continue(this.#running, []);
  }

  #end(): void {
    this.#running = null;
    this.#isWaitingForEvent = false;
    this.#hasEvent = false;
    this.#settings.locks.released(this);
  }

  #onEvent(): void {
    const running = this.#running;
    this.#hasEvent = true;
    if (running === null || !this.#isWaitingForEvent) return;
    this.#isWaitingForEvent = false;
    this.#hasEvent = false;
    this.#continue(running, []);
  }

  /** Continues a recipe, unless its connection was lost meanwhile. */
  #continue(running: Recipe, answers: readonly Answer[]): void {
    if (this.#running !== running) return;
    const { done, value } = running.next(answers);
    if (done !== true) this.#fulfil(running, value);
  }

  #fulfil(running: Recipe, wish: Wish): void {
    const { queue } = this.#settings;
    switch (wish.kind) {
      case "answers": {
        const answers: Answer[] = [];
        for (const asked of wish.to) {
          this.client.ask(asked, (answer) => {
            answers.push(answer);
            if (answers.length === wish.to.length) this.#continue(running, answers);
          });
        }
        return;
      }
      case "event":
        this.#isWaitingForEvent = true;
        if (this.#hasEvent) this.#onEvent();
        return;
      case "pause":
        queue.at(queue.nowUs + wish.us, () => this.#continue(running, []));
        return;
      case "freeze":
        this.client.freeze();
        queue.at(queue.nowUs + wish.us, () => {
          this.#continue(running, []);
          this.client.thaw();
        });
        return;
      default:
        wish satisfies never;
    }
  }

  #createContext(): RecipeContext {
    const { name, random, locks, queue, isTimely, client } = this.#settings;
    return {
      name,
      random,
      session: this.client.session,
      nextData: () => {
        this.#writes += 1;
        return taggedData(this.#writes);
      },
      freezeUs: () =>
        this.mayFreeze && random.chance(1, 25) ? random.between(client.timeoutMs * 500, client.timeoutMs * 2_000) : 0,
      acquired: (lock, token) => locks.acquired(lock, this, token, isTimely()),
      released: () => locks.released(this),
      writeToResource: (lock, token) => {
        // Some messages are late.
        const delayUs = random.chance(1, 8) ? random.between(1_000, 5_000_000) : random.between(100, 1_000);
        queue.at(queue.nowUs + delayUs, () => locks.write(lock, this, token));
      },
      succeeded: () => {
        this.successes += 1;
      },
    };
  }
}
