/** A short notation for the history of a counter with several leaders. */

import type { HistoryEvent } from "../../sim/cluster/history.ts";

/**
 * `a1=0`: the client `a` reads 0 from the leader `pi-1` of epoch 1. `a1+2`: it adds 1 and gets 2; with `!` that is durable.
 * `a?`: an add with an unknown outcome. `a(` begins an add, and `a2)5` ends it. Each word takes 100 ms, from `fromUs` on.
 */
export function counted(script: string, fromUs = 0): readonly HistoryEvent[] {
  const known = new Map<string, number>();
  return script.split(" ").flatMap((word, at): readonly HistoryEvent[] => {
    const [, process = "", number, sign, result, durable] = /^([a-z])(\d?)([=+?()])(\d*)(!?)$/.exec(word) ?? [];
    const what = sign === "=" ? ({ op: "read" } as const) : ({ op: "add", value: 1 } as const);
    const common = { process, ...what, key: "n", atUs: fromUs + 100_000 * at };
    const invoke = { ...common, type: "invoke", epoch: known.get(process) ?? 0 } as const;
    if (sign === "(") return [invoke];
    if (sign === "?") return [invoke, { ...common, type: "info" }];
    known.set(process, Number(number));
    const seen = { result: Number(result) || null, epoch: Number(number), board: `pi-${number}` };
    const ok: HistoryEvent = { ...common, type: "ok", ...seen, ...(durable === "!" && { durable: true }) };
    return sign === ")" ? [ok] : [invoke, ok];
  });
}
