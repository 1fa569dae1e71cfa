/** The lines that a program and the bench exchange besides Maelstrom's messages. Both sides import only types from here. */

import type { FileCall } from "./files.ts";
import type { SocketCall, SocketEvent } from "./sockets.ts";

/** The body of a line for the bench. After a `file` line, the program blocks until it gets an empty line. */
export type BenchLine = Notice | ({ readonly type: "file" } & FileCall) | ({ readonly type: "socket" } & SocketCall);

type Notice =
  /** Announces that the program keeps turns. With an `obstacle`, it asks for real time instead; `usesNetwork` if that is a socket. */
  | { readonly type: "turns"; readonly obstacle?: string; readonly usesNetwork?: true }
  /** The program can stay in virtual time, but only under the kernel's guard. */
  | { readonly type: "turns"; readonly obstacle: string; readonly needsGuard: true }
  /** The program's Node is the obstacle. `lacksPackages` if its permission model would deny them in real time too. */
  | { readonly type: "turns"; readonly obstacle: string; readonly isOfRuntime: true; readonly lacksPackages?: true }
  /** Ends a turn. `wake` is the time of the next one, in ms. `awaits` is set while operations are pending. */
  | { readonly type: "turn"; readonly wake: number | null; readonly awaits?: true | undefined; readonly save?: unknown }
  /** A goroutine is delayed at a place, or that delay is over. */
  | {
      readonly type: "delay";
      readonly id: number;
      readonly place: string;
      readonly before: string;
      readonly over: boolean;
    }
  /** A lock has stood still for 10 s, and `waits` has sentences on its goroutines. Empty when the lock moves again. */
  | { readonly type: "stuck"; readonly waits: string }
  | { readonly type: "caveat"; readonly caveat: string }
  | { readonly type: "save"; readonly state: unknown }
  | { readonly type: "leader"; readonly leads: boolean };

/** A `BenchLine` as the bench receives it. Any program can print one, so each value needs a check. */
export type UncheckedLine = { readonly type?: BenchLine["type"] } & { readonly [Field in FieldOf<Notice>]?: unknown };

type FieldOf<Union> = Union extends unknown ? keyof Union : never;

/** The last fields of a line that begins a turn, all in ms. */
export type TurnTimes = {
  /** How long a program with threads may wait before it asks for a turn, to see whether a timer has ended. */
  readonly poll?: number;
  /** The longest delay of a goroutine that may begin in this turn. */
  readonly delay_max?: number;
  /** How far the wall clock is ahead. */
  readonly skew?: number;
  /** The virtual time. */
  readonly at: number;
};

/** The body of a turn that the bench begins itself, for a timer or for sockets. */
export type Wake =
  | { readonly type: "wake"; readonly events?: never }
  | { readonly type: "sockets"; readonly events: readonly SocketEvent[] };
