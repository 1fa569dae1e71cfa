/** What a run needs of the programs that it starts, wherever they run. */

import type { Message } from "../../../device/node/message.ts";
import type { FileCall } from "../../../device/program/protocol/files.ts";
import type { TurnTimes } from "../../../device/program/protocol/lines.ts";
import type { Host, HostStart } from "../../../sim/nodes/node-host.ts";
import type { Bypass } from "./bypass.ts";

/** How far a program with threads may lag. */
export type Lag = Pick<TurnTimes, "delay_max" | "poll">;

/** A goroutine that the scheduler has held up. `before` is `start`, `lock`, `unlocked`, `channel` or `call`, and `place` is like `raft.go:12`. */
export type GoroutineDelay = {
  readonly node: string;
  readonly place: string;
  readonly before: string;
  readonly fromUs: number;
  /** `null` if a crash or the end of the run came first. */
  toUs: number | null;
};

/** What the programs of a run report, besides the results of their turns. */
export type HostListener = {
  /** The program was sent `init`, or has replied to it. These messages do not pass through the world. */
  onHandshake?(message: Message): void;
  /** The program has answered `init`. */
  onReady(node: string): void;
  /** The program printed a message outside of turns. */
  onMessage(node: string, message: Message): void;
  /** The program ended between two turns, or broke the protocol. */
  onFailure(error: Error): void;
  /** The program has reported a limit of what the run shows, as a sentence. */
  onCaveat?(caveat: string): void;
  /** A lock has stood still for long, as the text describes. Returns what to call when it moves again. */
  onStuck?(text: string): () => void;
  /** The program waits after a system call on its data directory. Returns whether it may continue; otherwise it is killed soon. */
  onFileCall?(node: string, call: FileCall): boolean;
  /** The program's threads take turns in an order that the seed does not decide. */
  onThreads?(canDelay: boolean): void;
  /** For a program with threads, in the turn that begins now. */
  lag?(): Lag;
  /** A delay has begun in this turn. Returns what to call at its end. */
  onDelay?(delay: Pick<GoroutineDelay, "node" | "place" | "before">): () => void;
  /** The program has a way around some faults. */
  onBypass?(bypass: Bypass): void;
  /** A turn has changed whether the program has pending asynchronous operations. */
  onAwait?(node: string, isAwaiting: boolean): void;
  /** A turn that took real time has ended, so the world can continue. */
  onAnswer(): void;
};

/** Starts the program of a node, which reports to the listener. */
export type StartHost = (start: HostStart, listener: HostListener) => Host;
