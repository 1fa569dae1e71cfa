/** The operations of history files as calls for a user's model. */

import type { AnyHistory } from "../history/formats.ts";
import type { Call } from "./model.ts";

/** A call whose `start` and `end` are the positions of its events in the file. */
export type FileCall = Call & {
  readonly line?: number;
  /** The lines and recorded times of both events, for `--equal-times`. */
  readonly endLine?: number | null;
  readonly times?: readonly [start: number | null, end: number | null];
};

/** The input of each call is `{ f, key, value }`, except in a list of calls, which has inputs of its own. */
export function callsOf(read: AnyHistory): readonly FileCall[] {
  if (read.format === "list of calls") return read.history.operations;
  return read.history.operations.map((each) => {
    const { process, key, value = null, result, outcome, invokeLine: line, completeLine: endLine } = each;
    const isOwn = "op" in each;
    return {
      process,
      input: { f: isOwn ? each.op : each.f, key, value },
      output: result,
      outcome,
      start: isOwn ? line : each.invokePosition,
      end: isOwn ? endLine : each.completePosition,
      line,
      endLine,
      times: isOwn ? [each.invokedAtUs, each.completedAtUs] : [each.invokedAtNs, each.completedAtNs],
    };
  });
}
