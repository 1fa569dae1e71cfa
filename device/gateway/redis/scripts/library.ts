/** The scripts that one leader has seen. Its successor has only those of `loaded.ts`. */

import { type ErrorReply, error } from "../resp/index.ts";
import type { Source } from "./messages.ts";

/** A script, and whether its `#!` line allows it to write. */
export type Script = Source & { readonly mayWrite: boolean };

/** Above this size, the scripts that were not used for the longest time are dropped. */
const bytesMax = 8_000_000;
/** What each script counts beside its text. */
const entryBytes = 256;

/** Only `no-writes` has an effect here. */
const flags = new Set(["", "no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys"]);

/** Scripts that compile, by their SHA-1. */
export class Library {
  /** The least recently used first. */
  readonly #scripts = new Map<string, Script>();
  #bytes = 0;

  get(sha: string): Script | undefined {
    return this.#scripts.get(sha);
  }

  /** Adds a script, or notes its use. */
  keep(script: Script): void {
    if (!this.#scripts.delete(script.sha)) this.#bytes += entryBytes + script.body.length;
    this.#scripts.set(script.sha, script);
    for (const { sha, body } of this.#scripts.values()) {
      if (this.#bytes <= bytesMax) return;
      this.#scripts.delete(sha);
      this.#bytes -= entryBytes + body.length;
    }
  }
}

/** Separates a script from its first line, such as `#!lua flags=no-writes`. */
export function parseScript(text: string, sha: string): Script | ErrorReply {
  if (!text.startsWith("#!")) return { sha, body: text, mayWrite: true };
  const end = text.slice(0, 1_024).indexOf("\n");
  if (end === -1) return error("ERR Invalid script shebang");
  const [engine, ...options] = text.slice(0, end).trim().split(/\s+/);
  if (engine !== "#!lua") return error(`ERR Unexpected engine in script shebang: ${engine}`);
  const option = options.find((each) => !each.startsWith("flags="));
  if (option !== undefined) return error(`ERR Unknown lua shebang option: ${option}`);
  const named = options.flatMap((each) => each.slice("flags=".length).split(","));
  const flag = named.find((each) => !flags.has(each));
  if (flag !== undefined) return error(`ERR Unexpected flag in script shebang: ${flag}`);
  return { sha, body: text.slice(end), mayWrite: !named.includes("no-writes") };
}
