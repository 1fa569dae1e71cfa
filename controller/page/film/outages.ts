/** The cut cables and stopped nodes of a run, from the actions on its bench. */

import type { Draft } from "../../analysis/draft.ts";
import type { BenchAction } from "../../bench-action.ts";
import type { FilmOutage } from "./film.ts";

/** Collects the outages of a run. */
export class Outages {
  #all: Draft<FilmOutage>[] = [];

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
    const open = this.#all.findLast((outage) => outage.kind === kind && outage.name === name);
    if (open?.toUs === null) open.toUs = atUs;
  }
}
