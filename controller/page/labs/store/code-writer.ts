/**
 * Changes a lab's code in the browser's storage. Tabs see each other's writes with a delay, so one can overwrite what another
 * has just typed. Each tab therefore remembers its recent changes, and merges them in again if a record lacks them.
 */

import { mergeEdits } from "../../../course/work/edits.ts";
import { tiedTo } from "../../../course/work/progress.ts";
import { includes, type Reason, versionsAfter } from "../../../course/work/versions.ts";
import { keep, readKept } from "../../tab/progress.ts";
import type { TabLab } from "../tab-lab.ts";
import { sourceOf } from "./code.ts";

/** No write takes this long to reach another tab. */
const delayMsMax = 60_000;
const trailMax = 200;
/** A record names so many tabs, the latest ones. */
const authorsMax = 20;

/** Code that a tab has written, or has changed. */
type Held = { readonly source: string; readonly author?: string | undefined; readonly serial?: number | undefined };

/** The code that a tab has had since it began to type. It ends with the tab's latest change, which was made at `atMs`. */
type Trail = { readonly codes: readonly Held[]; readonly atMs: number };

export class CodeWriter {
  readonly author = `tab ${crypto.getRandomValues(new Uint32Array(2)).join("")}`;
  readonly #trails = new Map<TabLab, Trail>();

  /** Replaces the stored code, and leaves a version of it. */
  change(lab: TabLab, source: string, reason: Reason): void {
    const { author } = this;
    const id = `lab ${lab.name}`;
    const kept = readKept(id);
    const atMs = Date.now();
    const codes = this.#trails.get(lab)?.codes ?? [];
    const serial = Math.max(kept.serial ?? 0, codes.at(-1)?.serial ?? 0) + 1;
    const before = { source: sourceOf(lab), author: kept.author, serial: kept.serial };
    const added = [...(before.source === codes.at(-1)?.source ? [] : [before]), { source, author, serial }];
    this.#trails.set(lab, { codes: [...codes, ...added].slice(-trailMax), atMs });
    const ofOthers = Object.entries(kept.serials ?? {}).filter(([each]) => each !== author);
    keep(id, {
      source,
      author,
      serial,
      serials: Object.fromEntries([...ofOthers, [author, serial]].slice(-authorsMax)),
      versions: versionsAfter(kept.versions ?? [], kept, { source, author, reason, atMs }),
      progress: kept.progress && tiedTo(kept.source, kept.progress),
      ...(reason !== "load" && { workedAtMs: atMs }),
    });
  }

  /** Restores what this tab has typed, wherever another has overwritten it unseen. */
  restore(): void {
    for (const [lab, { codes, atMs }] of this.#trails) {
      const own = codes.at(-1);
      const { serials } = readKept(`lab ${lab.name}`);
      if (own === undefined || Date.now() - atMs > delayMsMax || includes(serials, own)) continue;
      const other = sourceOf(lab);
      // Code that an editor has saved has no serial number.
      const base = codes.findLast((code) => includes(serials, code) || code.source === other) ?? codes[0] ?? own;
      this.change(lab, mergeEdits(base.source, own.source, other), "edit");
    }
  }
}

/** The writer of this tab. */
export const codeWriter = new CodeWriter();
