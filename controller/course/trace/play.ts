/** A run of nodes as a list of moves. To take a run over is to cut that list, and to append actions. */

import type { Json } from "../../../device/json.ts";
import type { Body } from "../../../device/node/index.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";

/** All that is needed to repeat a run, also with other code. */
export type Play = {
  readonly ids: readonly string[];
  readonly seed: string | number;
  /** What else the lab's rules need, such as the accounts that refuse. */
  readonly given?: Json;
  /** By node: its wall clock at the start. Default: 0. */
  readonly clocksMs?: Readonly<Record<string, number>>;
  readonly moves: readonly Move[];
};

/** Something that can be done to a run. `message` is the id of a `TracedMessage`. */
export type Action =
  /** `pull` and `plug` concern all cables of the node. `timer` advances its clock to its next timer. */
  | { readonly kind: "pull" | "plug" | "crash" | "restart" | "timer"; readonly node: string }
  | { readonly kind: "cut" | "heal"; readonly cable: string; readonly direction?: CutDirection }
  /** A delayed message waits for `deliver`. `repeat` delivers a duplicate. */
  | { readonly kind: "deliver" | "drop" | "delay" | "repeat"; readonly message: string }
  | { readonly kind: "request"; readonly client: string; readonly node: string; readonly body: Body }
  /** `next` is the message or timer that is due first, and `run` a second of those. `reconnect` heals all cables. */
  | { readonly kind: "next" | "run" | "reconnect" };

/** A user's action, or a recorded one with its time and the clocks of its node. */
export type Move = Action & {
  readonly atUs?: number;
  readonly clocks?: { readonly atMs: number; readonly clockMs: number };
};

/** The actions that are possible at a moment. */
export type Choices = {
  readonly nodes: readonly NodeChoices[];
  /** The messages on their way, the oldest first. */
  readonly messages: readonly PendingMessage[];
  /** The cables between two nodes that are cut, also in one direction. */
  readonly cuts: readonly string[];
  /** Whether the nodes must survive `repeat`. */
  readonly allowsRepeats: boolean;
  /** Whether `next` and `run` have anything to do. */
  readonly hasNext: boolean;
};

/** What can be done to one node. */
export type NodeChoices = {
  readonly node: string;
  /** `null` if the lab's nodes need not survive that. */
  readonly power: "crash" | "restart" | null;
  readonly cable: "pull" | "plug";
  /** The time until its next timer; `null` if none runs. */
  readonly timerMs: number | null;
  readonly requests: readonly { readonly label: string; readonly action: Action }[];
};

/** A message that can be delivered, dropped or delayed. */
export type PendingMessage = {
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly label: string;
  readonly isDelayed: boolean;
};

/** The first `moveCount` moves of a play, followed by `actions`. */
export function branchOf(play: Play, moveCount: number, ...actions: readonly Action[]): Play {
  return { ...play, moves: [...play.moves.slice(0, moveCount), ...actions] };
}
