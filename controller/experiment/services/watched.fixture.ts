/** A service that watches real machines, in rounds that the test begins. */

import { setImmediate } from "node:timers/promises";
import type { CallOutcome } from "../../../device/client/client.ts";
import type { Json } from "../../../device/json.ts";
import { GroupsMachine } from "../../../device/machine/groups/index.ts";
import type { ApplyContext, Machine } from "../../../device/machine/machine.ts";
import { TopicsMachine } from "../../../device/machine/topics/index.ts";
import { Tree, zxidOf } from "../../../device/machine/tree/index.ts";
import type { Query } from "../../base/bench.ts";
import { Poller } from "./poller.ts";
import type { Watching } from "./service.ts";

export class Watched<Event> {
  readonly events: Event[] = [];
  readonly queries: Query[] = [];
  readonly machines: Record<string, Machine> = {
    tree: new Tree(),
    topics: new TopicsMachine(),
    groups: new GroupsMachine(),
  };
  /** Rewrites a query on its way; `null` loses it. */
  network = (query: Query): Json => query.query;
  index = 0;
  nowUs = 0;
  readonly #sleepers: (() => void)[] = [];

  start(watch: (watching: Watching<Event>) => void, settings: Partial<Watching<Event>> = {}): Poller {
    const bench = { watch: () => undefined, query: (query: Query) => Promise.resolve(this.#answer(query)) };
    const poller = new Poller(bench, () => new Promise((wake) => this.#sleepers.push(wake)));
    const emit = (event: Event): void => void this.events.push(event);
    watch({
      poller,
      bench,
      prefix: "",
      lengthMax: Number.POSITIVE_INFINITY,
      nowUs: () => this.nowUs,
      emit,
      ...settings,
    });
    return poller;
  }

  /** Applies an entry of the client `c1`, and returns its index. */
  apply(machine: string, command: Json): number {
    const result = this.machines[machine]?.apply(command, this.nextEntry());
    if (!result?.ok) throw new Error(result?.error);
    return this.index;
  }

  /** Applies one step to the tree, and returns its zxid. */
  step(step: Json): number {
    return zxidOf(this.apply("tree", { steps: [step] }), 0);
  }

  openSession(): number {
    return this.step({ op: "open", timeoutMs: 1_000, password: "", identities: [] });
  }

  nextEntry(): ApplyContext {
    this.index += 1;
    return { index: this.index, timeMs: 0, client: "c1" };
  }

  /** Lets virtual time pass, and returns the new events. */
  async pass(seconds = 1): Promise<readonly Event[]> {
    const first = this.events.length;
    for (let round = 0; round < 10 * seconds; round += 1) {
      for (const wake of this.#sleepers.splice(0)) wake();
      await setImmediate();
      this.nowUs += 100_000;
    }
    return this.events.slice(first);
  }

  #answer(query: Query): CallOutcome {
    this.queries.push(query);
    const answer = this.machines[query.machine]?.query(this.network(query));
    return answer?.ok ? { type: "ok", result: answer.value } : { type: "fail", error: answer?.error ?? "" };
  }
}
