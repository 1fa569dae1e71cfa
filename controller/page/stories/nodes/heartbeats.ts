/** The failure detector of n1 watches n2. The opposite direction is not shown. */

import { heartbeatMs } from "../../../../device/algorithms/detector/index.ts";
import type { Program } from "../../../../device/node/index.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Machine } from "../../cluster-view/model.ts";
import { Script } from "./script.ts";

export class Heartbeats {
  readonly script: Script;
  /** How often a heartbeat has ended a suspicion. */
  mistakes = 0;
  #isPaused = false;

  constructor(detector: Program) {
    this.script = new Script({
      ids: ["n1", "n2"],
      program: detector,
      labelOf: () => "heartbeat",
      panelOf: (id, world) => (id === "n1" ? this.#detectorPanel(world) : { value: this.#isPaused ? "paused" : "" }),
    });
    this.beat();
  }

  get view(): DetectorView {
    return viewOf(this.script.world);
  }

  /** Lets n2 run until its next heartbeat has arrived. */
  beat(): void {
    const { script } = this;
    this.#isPaused = false;
    script.world.resume("n2");
    script.wait(heartbeatMs, () => script.count({ from: "n2" }) > 0);
    if (this.view.suspects) this.mistakes += 1;
    script.deliver({ from: "n2" });
  }

  /** Pauses n2 until the next `beat`, and lets this time pass. */
  pause(ms: number): void {
    this.#isPaused = true;
    this.script.world.pause("n2");
    for (let leftMs = ms; leftMs > 0; leftMs -= heartbeatMs) this.script.wait(Math.min(leftMs, heartbeatMs));
  }

  /** Crashes n2, and lets time pass until n1 suspects it. */
  crash(): void {
    this.script.crash("n2");
    while (!this.view.suspects) this.script.wait(heartbeatMs, () => this.view.suspects);
  }

  #detectorPanel(world: NodeWorld): Partial<Machine> {
    const { suspects, silenceMs, timeoutMs } = viewOf(world);
    return {
      value: suspects ? "suspects n2" : "trusts n2",
      ...(suspects && { look: "strong", tone: 2 }),
      lines: [
        { text: `silence: ${silenceMs} ms`, look: "strong" },
        { text: `timeout: ${timeoutMs} ms` },
        { text: `false suspicions: ${this.mistakes}` },
      ],
    };
  }
}

type DetectorView = { readonly suspects: boolean; readonly silenceMs: number; readonly timeoutMs: number };

function viewOf(world: NodeWorld): DetectorView {
  const { suspected, timeoutsMs } = world.peek("n1", { type: "read" }) ?? {};
  const arrivalsUs = world.log.map((event) => (event.kind === "message" ? (event.arrivedUs ?? 0) : 0));
  const silenceMs = Math.round((world.nowUs - Math.max(...arrivalsUs)) / 1_000);
  return { suspects: suspected.includes("n2"), silenceMs, timeoutMs: timeoutsMs.n2 };
}
