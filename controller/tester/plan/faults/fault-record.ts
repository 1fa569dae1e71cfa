/** Notes what `--nemesis` does, as the entries of an experiment. `RecordedPlan` carries them out again. */

import { formatDurationUs } from "../../../../sim/kernel/duration.ts";
import { faultFields } from "../../../experiment/file/format.ts";
import type { Fault } from "../../../experiment/model.ts";
import type { DrawnEntry, NodeFault } from "./kinds.ts";

/** Ends a period. Without a call, it lasts until the end of the run. */
export type EndPeriod = (atUs: number) => void;

/** The record of one run. Its times are those of the plan. */
export class FaultRecord {
  readonly entries: DrawnEntry[] = [];
  readonly #endUs: number;

  constructor(endUs: number) {
    this.#endUs = endUs;
  }

  leader(node: string | null, atUs: number): void {
    if (node !== null) this.entries.push({ list: "leaders", fields: { at: formatDurationUs(atUs), node } });
  }

  newKeys(atUs: number): EndPeriod {
    return this.#period(atUs, atUs < this.#endUs ? [{ list: "newKeys", fields: {} }] : []);
  }

  fault({ kind, text }: Pick<NodeFault, "kind" | "text">, faults: readonly Fault[], atUs: number): EndPeriod {
    // The last nodes of a ring have none left to be separated from.
    const effective = faults.filter(
      (fault) => fault.kind !== "split" || fault.groups.every(({ length }) => length > 0),
    );
    return this.#period(
      atUs,
      effective.map((fault) => ({ list: "faults", kind, text, fields: faultFields(fault) })),
    );
  }

  #period(beginUs: number, entries: readonly DrawnEntry[]): EndPeriod {
    const end: EndPeriod = (endUs) => {
      const times = {
        at: formatDurationUs(beginUs),
        for: endUs > beginUs ? formatDurationUs(endUs - beginUs) : undefined,
      };
      for (const { fields } of entries) Object.assign(fields, times);
    };
    this.entries.push(...entries);
    end(this.#endUs);
    return end;
  }
}
