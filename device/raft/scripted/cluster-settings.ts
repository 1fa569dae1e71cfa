/** Settings of a scripted cluster. */

import type { RecoveredLog } from "../log.ts";
import type { RaftOptions } from "../options.ts";
import type { Rules } from "../rules.ts";
import type { Configuration, HardState, MemberId, Message, Random } from "../types.ts";

/** Settings of a scripted cluster. */
export type ClusterSettings = {
  readonly initial: Configuration;
  /** The boards that exist. Messages of others can only be injected. Default: all voters and learners. */
  readonly boards?: readonly MemberId[];
  readonly options?: Partial<RaftOptions>;
  /** Boards whose saves become durable only by `saved`. */
  readonly slowDisks?: readonly MemberId[];
  /** The initial contents of a board's disk. */
  readonly disks?: Readonly<Record<MemberId, { readonly hardState: HardState; readonly log: RecoveredLog }>>;
  /** The rules of all boards, or a function that returns them at each start of a board. */
  readonly rules?: Rules | ((id: MemberId) => Rules);
  /** A board's random numbers. Default: `steadyTimeouts`. */
  readonly random?: (board: MemberId) => Random;
  /** The number of characters in one part of a snapshot. Default: the whole state. */
  readonly partBytes?: number;
  /** Whether to write a transcript. Default: yes. */
  readonly recorded?: boolean;
  /** Called when a board has handled a message, or when one is sent across a cut or reaches a board that is down. */
  readonly onMessage?: (message: Message, isLost: boolean) => void;
  /** Called before an action has its effects. */
  readonly onAction?: (action: ClusterAction) => void;
};

/** What is needed to repeat a run that has no reads, snapshots, transfers or membership changes. */
export type ClusterAction =
  | { readonly kind: "send" | "deliver" | "drop" | "inject"; readonly message: Message }
  | { readonly kind: "isolate" | "crash" | "restart" | "flush"; readonly node: MemberId }
  | { readonly kind: "write"; readonly node: MemberId; readonly value: string }
  | { readonly kind: "wait"; readonly node: MemberId; readonly us: number }
  | { readonly kind: "heal" };

/** Gives each board a constant election timeout, longer for boards later in the alphabet. */
export function steadyTimeouts(id: MemberId): Random {
  const place = id.charCodeAt(0) - "a".charCodeAt(0) + 1;
  return { between: (min, max) => Math.min(max - 1, min + place * 10_000) };
}
