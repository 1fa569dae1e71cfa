/** The cut cables and stopped nodes of a run, from the actions on its bench. */

import { type Reachability, reachability } from "../../../hardware/graph.ts";
import type { Bench } from "../../../hardware/model.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import type { Draft } from "../../experiment/analysis/draft.ts";
import type { FilmOutage } from "./film.ts";

/** Collects the outages of a run. */
export class Outages {
  #all: Draft<FilmOutage>[] = [];
  readonly #bench: Bench;
  /** The network with the outages that are in force. `null` after each change, until it is needed. */
  #network: { readonly open: readonly FilmOutage[]; readonly reach: Reachability } | null = null;

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  get all(): readonly FilmOutage[] {
    return this.#all;
  }

  /** @param leaseEndsUs When a cut expires; `null` if it does not. */
  add(action: BenchAction, atUs: number, leaseEndsUs: number | null): void {
    switch (action.kind) {
      case "cut":
        this.#begin("cable", action.cable, atUs, { loses: action.direction, leaseEndsUs });
        return;
      case "heal":
        this.#end("cable", action.cable, atUs);
        return;
      case "withhold":
        this.#begin("messages", `${action.from}>${action.to}`, atUs);
        return;
      case "deliver":
        this.#end("messages", `${action.from}>${action.to}`, atUs);
        return;
      case "switchOff":
        this.#begin("node", action.switch, atUs);
        return;
      case "switchOn":
        this.#end("node", action.switch, atUs);
        return;
      case "stopBroker":
        this.#begin("node", action.broker, atUs);
        return;
      case "startBroker":
        this.#end("node", action.broker, atUs);
        return;
      default:
        return;
    }
  }

  /** Whether the outages that are in force now stop a board's message to another board. */
  stops(from: string, to: string): boolean {
    this.#network ??= this.#presentNetwork();
    const { open, reach } = this.#network;
    if (open.length === 0) return false;
    if (open.some(({ kind, name }) => kind === "messages" && name === `${from}>${to}`)) return true;
    if (reach.receives(to, from)) return false;
    // A cut in one direction lets the message pass if the receiver is on the side of the end whose data is lost.
    return !open.some(({ name, loses }) => {
      const ends = this.#bench.cables.find((cable) => cable.name === name)?.ends;
      if (loses === "both" || ends === undefined) return false;
      const [muted, other] = loses === "fromFirstEnd" ? ends : [ends[1], ends[0]];
      return reach.reaches(from, other.node) && reach.reaches(muted.node, to);
    });
  }

  #presentNetwork() {
    const open = this.#all.filter(({ toUs }) => toUs === null);
    const names = (kind: FilmOutage["kind"]) =>
      new Set(open.flatMap((each) => (each.kind === kind ? [each.name] : [])));
    return { open, reach: reachability(this.#bench, { cutCables: names("cable"), downNodes: names("node") }) };
  }

  /** Forgets the outages that ended before `atUs`. */
  forgetBefore(atUs: number): void {
    this.#all = this.#all.filter(({ toUs }) => toUs === null || toUs >= atUs);
  }

  #begin(
    kind: FilmOutage["kind"],
    name: string,
    fromUs: number,
    cut: Pick<FilmOutage, "loses" | "leaseEndsUs"> = { loses: "both", leaseEndsUs: null },
  ): void {
    this.#end(kind, name, fromUs);
    this.#all.push({ kind, name, fromUs, toUs: null, ...cut });
  }

  #end(kind: FilmOutage["kind"], name: string, atUs: number): void {
    this.#network = null;
    const open = this.#all.findLast((outage) => outage.kind === kind && outage.name === name);
    if (open?.toUs === null) open.toUs = atUs;
  }
}
