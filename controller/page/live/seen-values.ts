/**
 * Derives values from the committed entries of a live bench, whose earlier state is unknown. A key is known from its
 * first write in a session whose opening was seen: of other sessions, a command may be a repetition without effect.
 */

import { isObject } from "../../../device/json.ts";
import { createMachineHost } from "../../../device/machine/host.ts";
import { createKeyValue } from "../../../device/machine/key-value.ts";
import { decodeCommand } from "../../../device/machine/log-command.ts";
import type { Entry } from "../../../device/raft/types.ts";
import { forgetOldest } from "../../../sim/kernel/forget-oldest.ts";
import { keyOf } from "../film/board-reader.ts";
import { shortText } from "../film/entry-words.ts";

/** `value` is `null` if the key is absent or unknown. `unknown`: any key may have changed. `null`: none has. */
export type Change = { readonly key: string; readonly value: string | null } | "unknown" | null;

const rememberedMax = 1_000;

export class SeenValues {
  #host = createHost();
  #last = 0;
  /** The only keys that the host retains, the oldest first. */
  readonly #known = new Set<string>();
  /** By index, for the boards that apply an entry later. */
  readonly #changes = new Map<number, Change>();

  /** What a committed entry changes. @param entry `null` if it was not seen. */
  changeBy(index: number, entry: Entry | null): Change {
    if (index > this.#last) {
      if (entry === null || index > this.#last + 1) {
        this.#host = createHost();
        this.#known.clear();
      }
      this.#last = index;
      this.#changes.set(index, entry === null ? "unknown" : this.#apply(entry));
      forgetOldest(this.#changes, rememberedMax);
    }
    const change = this.#changes.get(index);
    return change === undefined ? "unknown" : change;
  }

  #apply(entry: Entry): Change {
    if (entry.kind !== "command") return null;
    const { kind, outcome } = this.#host.apply(entry.index, entry.data);
    const [key, decoded] = [keyOf(entry), decodeCommand(entry.data, entry.index)];
    if (key === null || kind === "repeated" || kind === "stale") return null;
    const op = decoded?.kind === "command" && isObject(decoded.command) ? decoded.command["op"] : null;
    // This host has no tree, so it also refuses commands with a fence, which the boards may have executed.
    if (outcome.kind !== "ok") this.#known.delete(key);
    else if (op === "write" || op === "delete") this.#known.add(key);
    const [oldest = key] = this.#known;
    if (!this.#known.has(key)) this.#forget(key);
    else if (this.#known.size > rememberedMax) this.#forget(oldest);
    const result = this.#host.query("kv", { op: "read", key });
    return { key, value: this.#known.has(key) && result.ok && result.value !== null ? shortText(result.value) : null };
  }

  #forget(key: string): void {
    this.#known.delete(key);
    this.#host.machines.get("kv")?.apply({ op: "delete", key }, { index: this.#last, timeMs: 0, client: "" });
  }
}

function createHost() {
  return createMachineHost({ machines: () => [createKeyValue()] });
}
