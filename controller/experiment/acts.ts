/**
 * What a person does during a run: an act begins a fault, ends the faults that are active on one part, is an operation of a
 * client, or interferes with one timer or one message.
 */

import type { KeyValueOperation } from "../../device/client/key-value-call.ts";
import type { Bench } from "../../hardware/model.ts";
import type { Fault } from "./model.ts";

/**
 * The names of acts. `heal` ends cuts of a cable, `start` a board's outage, `repair` a slow disk, and `healAll`, without a
 * target, all faults.
 */
export const actNames = [
  "cut",
  "heal",
  "kill",
  "off",
  "start",
  "pause",
  "resume",
  "slow",
  "repair",
  "healAll",
  "write",
  "read",
  "writeAt",
  "readAt",
  "split",
  "handOver",
  "timeOut",
  "drop",
  "delay",
] as const;
export type ActName = (typeof actNames)[number];

/**
 * One act. Unless it is listed here, `target` is the name of a board.
 *
 * - `cut`, `heal`: a cable.
 * - `write`: `x=3`. `read`: `x`. The client finds the leader by itself.
 * - `writeAt`: `pi-1.x=3`. `readAt`: `pi-1.x`. The client sits beside that board, and asks no other.
 * - `split`: `pi-1.pi-2`, the boards of one side. The other boards are the other side. `healAll` ends it.
 * - `handOver`: the board that the leader asks to campaign at once (§3.10).
 * - `timeOut`: the board whose election timeout passes now. While the others have a leader, they ignore it (§9.6).
 * - `drop`, `delay`: `pi-1.pi-2`, the next message that would arrive at pi-2 from pi-1. `pi-1.pi-2.append`: the next one of
 *   that type. `pi-1.pi-2.3`: the next one after three others.
 */
export type Act = { readonly atUs: number; readonly name: ActName; readonly target: string };

/** What an act does. */
export type ActEffect =
  | { readonly kind: "begin"; readonly fault: Fault }
  /** `null`: all parts. */
  | { readonly kind: "end"; readonly part: string | null }
  /** Without a board: at whichever board leads. */
  | { readonly kind: "call"; readonly operation: KeyValueOperation; readonly board?: string }
  | { readonly kind: "timeOut"; readonly board: string }
  | HeldMessage;

/** A message to lose, or to delay by `delayUs`. `which` is empty, a type of message, or how many pass first. */
export type HeldMessage = {
  readonly kind: "hold";
  readonly from: string;
  readonly to: string;
  readonly which: string;
  readonly delayUs: number | null;
};

/** How late a delayed message arrives: later ones overtake it. */
export const messageDelayUs = 100_000;

/** With a slow disk, a flush takes as long as on a bad SD card. */
const slowFlushUs = 40_000;

/** What an act means for the bench. */
export function effectOf({ name, target }: Omit<Act, "atUs">, bench: Bench): ActEffect {
  const named = { kind: "named", names: [target] } as const;
  switch (name) {
    case "cut":
      return { kind: "begin", fault: { kind: "cut", target: named } };
    case "heal":
      return { kind: "end", part: `cable ${target}` };
    case "kill":
      return { kind: "begin", fault: { kind: "crash", target: named } };
    case "off":
      return { kind: "begin", fault: { kind: "power-cut", target: named } };
    case "start":
      return { kind: "end", part: `running ${target}` };
    case "pause":
      return { kind: "begin", fault: { kind: "pause", target: named } };
    case "resume":
      return { kind: "end", part: `pause ${target}` };
    case "slow":
      return { kind: "begin", fault: { kind: "disk-slow", target: named, flushUs: slowFlushUs } };
    case "repair":
      return { kind: "end", part: `disk ${target}` };
    case "read":
    case "write":
      return { kind: "call", operation: operationOf(name, target) };
    case "readAt":
    case "writeAt": {
      const [board = "", ...rest] = target.split(".");
      return { kind: "call", operation: operationOf(name === "readAt" ? "read" : "write", rest.join(".")), board };
    }
    case "split":
      return { kind: "begin", fault: splitOf(target.split("."), bench) };
    case "handOver":
      return { kind: "begin", fault: { kind: "transfer-leadership", target: named } };
    case "timeOut":
      return { kind: "timeOut", board: target };
    case "drop":
    case "delay": {
      const [from = "", to = "", which = ""] = target.split(".");
      return { kind: "hold", from, to, which, delayUs: name === "drop" ? null : messageDelayUs };
    }
    case "healAll":
      return { kind: "end", part: null };
    default:
      return name satisfies never;
  }
}

/** Whether a bench's brokers can withhold messages, so that it can split in any way. */
export function splitsByBrokers({ cutters }: Bench): boolean {
  return cutters.some(({ driver }) => driver === "broker");
}

function splitOf(side: readonly string[], bench: Bench): Fault {
  const boards = bench.boards.map(({ name }) => name);
  const groups = [boards.filter((name) => side.includes(name)), boards.filter((name) => !side.includes(name))];
  return { kind: "split", groups, ...(splitsByBrokers(bench) && { byBrokers: true }) };
}

function operationOf(op: "read" | "write", text: string): KeyValueOperation {
  const [key = "", ...value] = text.split("=");
  return op === "read" ? { op, key: text } : { op, key, value: value.join("=") };
}
