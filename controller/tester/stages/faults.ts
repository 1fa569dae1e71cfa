/** Records when the faults of a stage begin and end, and injects those that need more than a setting of the network. */

import { listed } from "../../base/words.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";
import type { Traffic } from "../world/traffic.ts";
import { electDespite, type StageContext, until, type Waiting } from "./progress.ts";
import type { StageStory } from "./story.ts";

type Fault = NodeFault & { toUs: number };

/** The step that ends a fault. */
type EndingStep = "heal" | "release" | `start ${string}`;

const startUsMax = 30_000_000;

/** The faults of one run. */
export class StageFaults {
  readonly #begun: Fault[] = [];
  readonly #scene: StageContext;
  readonly #traffic: Traffic;
  readonly #story: StageStory;
  #active: { readonly fault: Fault; readonly end: EndingStep }[] = [];

  constructor(scene: StageContext, traffic: Traffic, story: StageStory) {
    this.#scene = scene;
    this.#traffic = traffic;
    this.#story = story;
  }

  /** The faults so far. One that is still active ends just after the present, since a failure may end the run now. */
  get begun(): readonly NodeFault[] {
    const toUs = this.#scene.world.nowUs + 1;
    return this.#begun.map((each) => (this.#active.some(({ fault }) => fault === each) ? { ...each, toUs } : each));
  }

  /** Records that a fault begins. `end` is `null` if it takes no time. */
  begin(text: string, end: EndingStep | null = "heal"): void {
    this.#story.note(text);
    this.#open(text, end, "The fault ends.");
  }

  /** Records the end of the faults that these steps end. The story gets `text` only if there are any. */
  end(ends: readonly EndingStep[], text: string): void {
    const ended = this.#active.filter(({ end }) => ends.includes(end));
    this.#active = this.#active.filter((each) => !ended.includes(each));
    for (const { fault } of ended) fault.toUs = this.#scene.world.nowUs;
    if (ended.length > 0) this.#story.note(text);
  }

  crash(nodes: readonly string[]): void {
    for (const node of nodes.toSorted()) {
      this.#traffic.setUnready(node);
      this.#scene.world.crash(node);
      this.#scene.view.forget(node);
      this.#open(`${node} crashes.`, `start ${node}`, `${node} starts again.`);
    }
    if (nodes.length > 0) this.#story.note(`${listed(nodes.toSorted())} ${nodes.length === 1 ? "crashes" : "crash"}.`);
  }

  /** Starts crashed nodes, and waits until they are ready. */
  *start(nodes: readonly string[]): Waiting {
    if (nodes.length === 0) return;
    const { world } = this.#scene;
    for (const node of nodes) world.start(node);
    const text = `${listed(nodes.toSorted())} ${nodes.length === 1 ? "starts" : "start"} again.`;
    this.end(
      nodes.map((node): EndingStep => `start ${node}`),
      text,
    );
    yield* until(
      world,
      () => nodes.every((node) => this.#traffic.isReady(node)),
      () => startUsMax,
    );
  }

  /** Repeats messages that their receivers must refuse. No copy has a new term, for which a timer may restart once. */
  *echo(senders: readonly string[]): Waiting {
    const { world, network, view } = this.#scene;
    const flights = network.latestFrom(senders);
    if (flights.length === 0) return;
    const types = new Set(flights.map(({ message }) => JSON.stringify(message.body.type)));
    const copies = `copies of the last ${listed([...types])} from ${listed(senders)}`;
    const states = listed(senders.map((node) => view.textOf(node)));
    this.begin(`${states}. The majority keeps receiving ${copies}.`, null);
    yield* electDespite(this.#scene, copies, () => {
      for (const { message, by } of flights) {
        // Each in an event of its own, because a process must end one turn before it gets the next.
        world.soon(0, () => {
          if (!view.mayRestartTimer(by, message.dest)) world.deliver(world.depart(message, by));
        });
      }
    });
  }

  #open(text: string, end: EndingStep | null, endText: string): void {
    const { nowUs } = this.#scene.world;
    const fault = { kind: "stage", text, endText, fromUs: nowUs, toUs: nowUs };
    this.#begun.push(fault);
    if (end !== null) this.#active.push({ fault, end });
  }
}
