/** Starts and controls the load process. */

import { Child, forkModule } from "../../base/child/child.ts";
import type { LoopResult, LoopSettings } from "./closed-loop.ts";
import type { LoadTarget } from "./load-client.ts";
import type { Acknowledgement, LoadAnswer, LoadOrder } from "./orders.ts";

/** A running load process: see `load-main.ts`. */
export class LoadProcess {
  readonly #child = new Child<LoadOrder, LoadAnswer>(forkModule(new URL("./load-main.ts", import.meta.url)));

  /** Starts the process, and connects it to the cluster. */
  static async start(target: LoadTarget, historyFile: string | null): Promise<LoadProcess> {
    const load = new LoadProcess();
    try {
      await load.#done({ type: "connect", target, historyFile });
    } catch (error) {
      await load.kill();
      throw error;
    }
    return load;
  }

  get pid(): number | null {
    return this.#child.process.pid ?? null;
  }

  /** Runs a closed loop to its end. */
  async run(settings: LoopSettings): Promise<LoopResult> {
    const answer = await this.#ask({ type: "loop", settings });
    if (answer.type !== "loop") throw unexpected(answer);
    return answer.result;
  }

  /** Starts to write, one operation after the other. */
  async beginWriting(valueBytes: number): Promise<void> {
    await this.#done({ type: "beginWriting", valueBytes });
  }

  /** The writes that were acknowledged since `beginWriting`. */
  async acknowledgements(): Promise<readonly Acknowledgement[]> {
    const answer = await this.#ask({ type: "acknowledgements" });
    if (answer.type !== "acknowledgements") throw unexpected(answer);
    return answer.all;
  }

  async endWriting(): Promise<void> {
    await this.#done({ type: "endWriting" });
  }

  /** Ends the process regularly, with a complete history file. */
  async close(): Promise<void> {
    await this.#done({ type: "close" });
    await this.kill();
  }

  /** Kills the process. */
  async kill(): Promise<void> {
    await this.#child.end();
  }

  async #done(order: LoadOrder): Promise<void> {
    const answer = await this.#ask(order);
    if (answer.type !== "done") throw unexpected(answer);
  }

  async #ask(order: LoadOrder): Promise<LoadAnswer> {
    this.#child.send(order);
    const answer = await this.#child.receive();
    if (answer === null) throw new Error("The load process ended unexpectedly.");
    if (answer.type === "failed") throw new Error(`The load process: ${answer.error}`);
    return answer;
  }
}

function unexpected(answer: LoadAnswer): Error {
  return new Error(`The load process sent an unexpected reply: ${answer.type}.`);
}
