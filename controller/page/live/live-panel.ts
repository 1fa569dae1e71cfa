/** Lets a control panel act on a live run, as the page does. */

import { type BenchClient, BenchFailure, type ShownBench } from "../../base/bench.ts";
import type { PanelRun } from "../../bench/panel/panel-bench.ts";
import type { Experiment } from "../../experiment/model.ts";
import type { LiveRun } from "./live-run.ts";

/** The panel's access to a run. Call `close` before the bench ends. */
export function panelRunOf(
  run: LiveRun,
  bench: ShownBench,
  { workload }: Experiment,
): PanelRun & { close(): Promise<void> } {
  const probe = new Probe(() => bench.connectClient("panel", workload));
  const act = async (name: "cut" | "heal", target: string): Promise<void> => {
    const failure = await run.act({ name, target });
    if (failure !== null) throw new BenchFailure(failure);
  };
  return {
    cut: (cable) => act("cut", cable),
    heal: (cable) => act("heal", cable),
    setLoss: bench.kind === "simulated" ? (lossPpm) => run.setLoss(lossPpm) : null,
    isCut: (cable) => run.recorder.cables.now(cable)?.requested === "cut",
    countAnswers: () => (workload.clients > 0 ? run.recorder.answers : probe.countAnswers()),
    close: () => probe.close(),
  };
}

/** Gives the needle something to show on a bench without clients: a read for each of the panel's readings. */
class Probe {
  #connect: () => Promise<BenchClient>;
  #client: Promise<BenchClient> | null = null;
  #isBusy = false;
  #answers = 0;

  constructor(connect: () => Promise<BenchClient>) {
    this.#connect = connect;
  }

  countAnswers(): number {
    if (!this.#isBusy) void this.#read();
    return this.#answers;
  }

  async close(): Promise<void> {
    this.#connect = () => Promise.reject(new Error("The bench has ended."));
    await (await this.#client?.catch(() => null))?.close();
  }

  async #read(): Promise<void> {
    this.#isBusy = true;
    this.#client ??= this.#connect();
    const client = await this.#client.catch(() => null);
    // The next reading connects again: the broker's cable may be cut.
    if (client === null) this.#client = null;
    const outcome = await client?.perform({ op: "read", key: "panel" }).catch(() => null);
    if (outcome?.type === "ok") this.#answers += 1;
    this.#isBusy = false;
  }
}
