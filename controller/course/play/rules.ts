/** What a lab or a story supplies so that its nodes can be played by hand. */

import type { Body } from "../../../device/node/index.ts";
import type { BegunTurn, StartNode } from "../../../sim/nodes/node-host.ts";
import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { Call, SmallRun } from "../../../sim/nodes/surprises.ts";
import type { Violation } from "../trace/marks.ts";
import type { Looks } from "../trace/world-recording.ts";

/** The rules of one run. The user can stall any algorithm, so they must judge only what no later step can repair. */
export type Rules = Looks & {
  readonly start: StartNode;
  /** Called before each turn of a node. */
  readonly onTurn?: (turn: BegunTurn) => void;
  /** What a client can ask of a running node now. */
  readonly requestsAt: (node: string, run: PlayedRun) => readonly Offer[];
  /** Whether a request must wait for an answer, which an edit may have delayed. It is skipped then. Default: no. */
  readonly isTooEarly?: (node: string, body: Body, run: PlayedRun) => boolean;
  /** Called after each action, and during recorded moves. Returns what is wrong, or `null`. */
  readonly judge?: ((run: PlayedRun) => string | null) | undefined;
  /** Called after the last move, for checks that are too slow for each. */
  readonly review?: (run: PlayedRun) => Violation | null;
  /** Whether the lab's nodes must survive this. Default: yes. */
  readonly allows?: (fault: "crash" | "restart", node: string) => boolean;
  /** Whether they must survive duplicates. Default: no. */
  readonly allowsRepeats?: boolean;
  /** Whether a node's messages to itself wait like others. Default: they arrive at once. */
  readonly holdsOwnMessages?: boolean;
  /** The request whose answer is the `view` of each call. Default: none. */
  readonly view?: Body | undefined;
};

/** A request that the user or the search can send. `text` is its sentence in a story. Default client: a new one. */
export type Offer = { readonly label: string; readonly body: Body; readonly text?: string; readonly client?: string };

/** A run as its rules see it. */
export type PlayedRun = {
  readonly ids: readonly string[];
  readonly world: NodeWorld;
  readonly calls: readonly PlayedCall[];
  /** Whether no message is on its way, and no timer runs. */
  readonly isSettled: boolean;
  /** The run so far, as a judge of small cases takes it. */
  readonly summary: SmallRun;
  /** The nodes whose clocks are wrong, because a timer was fired early or kept waiting. */
  readonly skewed: readonly string[];
};

/** A request that has reached its node, and its first answer. */
export type PlayedCall = Call & { readonly client: string };
