/** A client of a service's port. It is pure, so the same code runs on simulated streams and on real sockets. */

import type { Random } from "../../device/random.ts";
import type { Bench, NodeName } from "../../hardware/model.ts";
import type { HistoryEvent } from "../cluster/history.ts";
import type { Workload } from "../cluster/workload.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { ClientEnd } from "../network/streams.ts";

/** A workload whose clients use a service's port. */
export type PortWorkload<Settings = unknown> = Workload & { readonly settings: Settings };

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
  /** Its place among the workload's clients, from 0. */
  readonly index: number;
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
  /** Adds to `events.jsonl`. Its `atUs` must be `queue.nowUs`, which a real bench converts to the time of the run. */
  note(event: Event): void;
};

/** The client's side of a connection. */
export type ClientConnection = {
  write(bytes: Uint8Array): void;
  /** Closes the connection. Nothing arrives afterwards. */
  end(): void;
};

/** The board that a client tries first, and beside which it runs if the workload has `besideBoards`. */
export function boardOfClient({ boards }: Bench, index: number): NodeName {
  return boards[index % boards.length]?.name ?? "";
}

/** The names of all boards, in a circle that begins with `first`. */
export function boardsFrom({ boards }: Bench, first: NodeName): readonly NodeName[] {
  const names = boards.map(({ name }) => name);
  const place = names.indexOf(first);
  return [...names.slice(place), ...names.slice(0, place)];
}
