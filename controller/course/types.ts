/** The types that labs import as `adrift-raft/labs`. Editors show these comments. */

import type { Node } from "../../device/node/index.ts";

export type { Json } from "../../device/json.ts";
export type { Machine } from "../../device/machine/machine.ts";
export type { Handlers, Node, Request, Timer } from "../../device/node/index.ts";

// Lab 1: threads

/** What a step of a thread can do. Each call describes one step; `yield` executes it and returns its result. */
export type Memory = {
  /** Loads a value. All values are 0 at first. */
  load(name: string): Step;
  /** Adds two numbers inside the processor. */
  add(one: number, other: number): Step;
  store(name: string, value: number): Step;
  /** Stores `next` only if the value is still `expected`, in a single step. The result is 1 if it was, otherwise 0. */
  compareAndSwap(name: string, expected: number, next: number): Step;
  /** Waits until no thread has the lock, then takes it. */
  lock(): Step;
  unlock(): Step;
};

/** One step, described by `Memory`. */
export type Step = {
  /** Whether the thread must wait. Default: never. */
  readonly waits?: () => boolean;
  /** Whether the step may change a value. Default: no. */
  readonly writes?: boolean;
  readonly run: (thread: number) => number;
  /** What the step did, if it returned `result`. */
  readonly text: (result: number) => string;
  readonly place: string | null;
};

/** A thread: a function with `*`, whose `yield` executes a step. */
export type Thread = Generator<Step, void, number>;

// Lab 6: a schedule

/** Five nodes, n1 to n5. Entries move only when you say so. */
export type Bench = {
  /** Lets a node ask all others for their votes. */
  lead(id: string): void;
  /** A client writes a value to the leader. */
  write(id: string, value: string): void;
  /** The leader sends a node the next entry that it lacks, and receives the answer. */
  copy(leader: string, id: string): void;
  /** Cuts a node's cable. Messages in flight are lost. */
  cut(id: string): void;
  /** Heals all cables. */
  heal(): void;
};

// Lab 9: locks

/** A balance that several clients change. A client holds the lock while doing so, and sends the lock's token. */
export type Store = {
  /** Returns the balance, or `false` to refuse. */
  read(token: number): number | false;
  /** Returns whether the store has accepted the new balance. */
  write(token: number, balance: number): boolean;
};

// Lab 10: elections

/** A coordination service: a list of entries that all candidates see. Answers come later, through callbacks. */
export type Entries = {
  /**
   * Creates an entry, unless there is one with this name, and calls `then` with its name and whether it is new.
   * `ephemeral`: it is removed when this candidate dies. `sequential`: the service appends a number, greater than all
   * before it, so that the entry is always new.
   */
  create(
    name: string,
    kind: { ephemeral?: boolean; sequential?: boolean },
    then: (name: string, isNew: boolean) => void,
  ): void;
  /** Calls `then` with the names of all entries, in order. */
  list(then: (names: string[]) => void): void;
  /** Calls `then` once, as soon as there is no entry with this name. */
  watch(name: string, then: () => void): void;
};

// Lab 11: a cache

/** A write that the cache's leader has applied, and whose client waits for the answer. */
export type Write = {
  /** The counter that it increments. */
  readonly key: "visits" | "orders";
  /** How many writes, up to and including this one, are not yet copied to a majority. 0: this one is safe. */
  readonly uncopied: number;
};

// Lab 12: acknowledged records

/** A partition with replicas on n1, n2 and n3. At first n1 leads, and all three are in sync. */
export type LogBench = {
  /** A producer beside the leader sends it a record. A tenth of a second passes: enough for copies and an answer. */
  send(value: string): void;
  /** Cuts a node's cable. */
  cut(id: string): void;
  /** Heals all cables. */
  heal(): void;
  /** Two seconds pass: enough to notice a silent node, and to elect another leader. */
  wait(): void;
  /** Destroys a node with its disk. Allowed only once. */
  destroy(id: string): void;
};

/** `"safe"` if no record can be lost that the producer counts as written; otherwise a fault that loses one. */
export type LossCell = "safe" | ((bench: LogBench) => void);

/** A row for each `acks` of the producer, and a column for each `min.insync.replicas` of the topic. */
export type LossTable = Record<"acks=0" | "acks=1" | "acks=all", Record<"minIsr1" | "minIsr2" | "minIsr3", LossCell>>;

// Lab 15: order

/** One node's clock. */
export type Clock<Stamp> = {
  /** The timestamp of an event on this node, such as sending a message. */
  tick(): Stamp;
  /** The timestamp of receiving a message that was sent at `sent`. */
  receive(sent: Stamp): Stamp;
};

/** By node: a number of events or messages. */
export type Counts = { [node: string]: number };

/** What nodes send each other: a person's message, and whatever you add. */
export type Letter = { message: string; after?: Counts };

// Lab 16: registers

/** A value with its version. The copy with the higher number is newer; on a tie, the higher writer wins. */
export type Copy = { readonly number: number; readonly writer: string; readonly value: string | null };

/** A node's access to the copies on all nodes. Each call ends when two of three nodes have answered. */
export type Copies = {
  /** Calls `then` with the newest copy on the nodes that answered. */
  newest(then: (copy: Copy) => void): void;
  /** Gives the nodes this copy. A node that has a newer one keeps it. */
  store(copy: Copy, then: () => void): void;
};

/** A value that clients of all nodes share. */
export type Register = {
  read(then: (value: string | null) => void): void;
  write(value: string, then: () => void): void;
};

// Lab 17: copies that merge

/** One node's copy of something that people at all nodes change. */
export type Mergeable = {
  /** What this node sends to the others. It is sent as JSON: a `Set` or a `Map` must become a list. */
  // biome-ignore lint/suspicious/noExplicitAny: learners choose what their copies send, and need no casts.
  state(): any;
  /** Takes in the `state` of another node's copy. The same state can arrive several times. */
  // biome-ignore lint/suspicious/noExplicitAny: as above.
  merge(other: any): void;
};

/** Counts clicks. */
export type Counter = Mergeable & { add(): void; value(): number };

/** A shopping list. */
export type List = Mergeable & { add(item: string): void; remove(item: string): void; value(): string[] };

/** A text. The first letter is at position 0. */
export type Text = Mergeable & {
  /** Inserts a letter so that it ends up at this position. */
  insert(position: number, letter: string): void;
  remove(position: number): void;
  value(): string;
};

// Lab 18: liars

/** What nodes send each other: n1's message, an echo of it, or a notice that a node is ready to deliver it. */
export type Note = { kind: "message" | "echo" | "ready"; message: string };

/** One node's side of the protocol. `tellAll` passes a note to `receive` on all nodes, including this one. */
export type Teller = (
  node: Node,
  tellAll: (note: Note) => void,
  deliver: (message: string) => void,
) => {
  broadcast(message: string): void;
  receive(note: Note, sender: string): void;
};

// Lab 22: a transfer

/** A shard's account in one transfer. It survives crashes, and a repeated call changes nothing. */
export type Account = {
  /** Locks the account, so that it can commit later. Returns `false` if it refuses, or has aborted. */
  prepare(): boolean;
  /** Makes the change, and unlocks. Throws unless `prepare` has returned `true`, and after `abort`. */
  commit(): void;
  /** Gives up the change, and unlocks. Throws after `commit`. */
  abort(): void;
};
