/** A board under the hostile scheduler: a core, its disk, its clock, and what the checks last saw of it. */

import { type LogIndex, type MemberId, type Message, Raft, type Rules, type Term } from "../../device/raft/index.ts";
import { createRandom, type Random } from "../../device/random.ts";
import { HostileDisk } from "./disk.ts";
import { Machine } from "./machine.ts";
import type { Prefix, Prefixes } from "./prefix.ts";
import type { Setup } from "./steps.ts";

/** A message, and the number of the step that created it. */
export type Sent = { readonly message: Message; readonly createdAt: number };

/** A core's state between two inputs. */
export type View = {
  readonly term: Term;
  readonly votedFor: MemberId | null;
  readonly leads: boolean;
  readonly commitIndex: LogIndex;
  readonly log: Prefix;
};

/** Everything that a restart loses. */
export type Process = {
  readonly raft: Raft;
  readonly machine: Machine;
  /** Messages that wait for a save, oldest first. */
  readonly held: (Sent & { readonly until: number })[];
  nowUs: number;
  view: View;
};

/** One board. It is never down: a board that gets no input has the same effect. */
export class Board {
  readonly id: MemberId;
  readonly disk: HostileDisk;
  process: Process;
  readonly #setup: Setup;
  readonly #prefixes: Prefixes;
  readonly #rules: () => Rules;
  readonly #random: Random;

  constructor(id: MemberId, setup: Setup, prefixes: Prefixes, rules: () => Rules) {
    this.id = id;
    this.disk = new HostileDisk(prefixes);
    this.#setup = setup;
    this.#prefixes = prefixes;
    this.#rules = rules;
    this.#random = createRandom(`${setup.seed}/${id}`);
    this.process = this.#start();
  }

  get raft(): Raft {
    return this.process.raft;
  }

  /** Cuts the power after `records` of the pending saves, and starts a new process. */
  restart(records: number): void {
    this.disk.cutPower(records);
    this.process = this.#start();
  }

  #start(): Process {
    const { hardState, snapshot, entries, log } = this.disk;
    const raft = new Raft({
      id: this.id,
      initial: this.#prefixes.empty.configuration,
      hardState,
      log: { snapshot, entries },
      options: this.#setup.options,
      random: this.#random,
      now: 0,
      rules: this.#rules(),
    });
    const machine = new Machine(this.#prefixes, snapshot, this.#setup.snapshotParts);
    return { raft, machine, held: [], nowUs: 0, view: { ...hardState, leads: false, commitIndex: 0, log } };
  }
}
