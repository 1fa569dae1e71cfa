/** A client of a service's port. It is pure, so the same code runs on simulated streams and on real sockets. */

import type { Random } from "../../device/random.ts";
import type { NodeName } from "../../hardware/model.ts";
import type { HistoryEvent } from "../cluster/history.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { ClientEnd } from "../network/streams.ts";

/** A client of a workload, as a run controls it. */
export type ServiceClient = {
  readonly name: string;
  /** How often it has reached its aim, such as an answer. */
  readonly answered: number;
  /** Whether no operation is open. */
  readonly isQuiet: boolean;
  startWork(): void;
  /** Starts no further operation. An open one continues. */
  stopWork(): void;
  /** Lets the other clients have their turn soon. Only for clients that wait for each other. */
  hurry?(): void;
  /** Removes its data from boards that outlive the run. Called after `stopWork`; the client is quiet when it is done. */
  removeData?(): void;
};

/** All that a client can use. Its inputs are the callbacks of `queue` and of its connections. */
export type ClientPlace<Event = never> = {
  readonly name: string;
  readonly random: Random;
  /** The client's clock and timers. On a real bench, this queue follows real time. */
  readonly queue: EventQueue;
  /** All boards, in the order in which the client should try them. */
  readonly boards: readonly NodeName[];
  /** Makes names unique on boards that outlive the run; otherwise empty. Letters, digits and hyphens. */
  readonly prefix: string;
  /** Connects to a board's port. The client may write at once. */
  open(board: NodeName, end: ClientEnd): ClientConnection;
  /** Adds to `history.jsonl`, with the present time. */
  record(event: Omit<HistoryEvent, "atUs">): void;
  /** Adds to `events.jsonl`, with the present time. */
  note(event: Untimed<Event>): void;
};

/** The client's side of a connection. */
export type ClientConnection = {
  write(bytes: Uint8Array): void;
  /** Closes the connection. Nothing arrives afterwards. */
  end(): void;
};

/** An event without its time. */
export type Untimed<Event> = Event extends unknown ? Omit<Event, "atUs"> : never;
