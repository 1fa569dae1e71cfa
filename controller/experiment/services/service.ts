/** What the controller needs of a service: its words in experiments, its clients and its analysis. `services.ts` lists them. */

import type { ZodType } from "zod";
import type { ProtocolName } from "../../../device/gateway/protocols.ts";
import type { NodeName } from "../../../hardware/model.ts";
import type { Problems } from "../../../hardware/yaml-file.ts";
import type { ClientPlace, PortWorkload, ServiceClient } from "../../../sim/services/client.ts";
import type { ExperimentWorkload, ShownBench } from "../../base/bench.ts";
import type { CheckOptions, Verdict } from "../../check/check.ts";
import type { History } from "../../check/history/operations.ts";
import type { Terms } from "../../check/history/terms.ts";
import type { Analyst, AnyEvent, FaultyRun, PlannedRun } from "./findings.ts";
import type { Ask, Poller } from "./poller.ts";

/**
 * A service. `Written` has its own keys under `workload`, `Settings` is what its clients make of them, and `Event` is
 * what it adds to `events.jsonl`.
 */
export type Service<Written = object, Settings = unknown, Event extends AnyEvent = AnyEvent> = Analyst<
  Settings,
  Event
> & {
  readonly name: string;
  /** The protocol of its port. An experiment has the port's settings under `protocols`, as a bench does. */
  readonly protocol: ProtocolName;
  /** The schema of its own keys under `workload`. No two services may have the same key. */
  workloadKeys(fields: Fields): { readonly [Key in keyof Written]-?: ZodType<Written[Key]> };
  /** Its workloads, by `kind`. */
  readonly workloads: Readonly<Record<string, WorkloadKind<Written, Settings>>>;
  /** Its promises of safety, for `expect`. */
  readonly promises: readonly string[];
  /** Its targets for faults, by their word. */
  readonly targets: Readonly<Record<string, FaultTarget<Event>>>;
  /** Creates a client of a workload that uses the port. */
  createClient(workload: PortWorkload<Settings>, place: ClientPlace<Event>): ServiceClient;
  /** Replaces the search for one order of all operations, if a run of its workloads promises something else. */
  checkerOf?(run: PlannedRun): Checker | null;
  /** How many acknowledged records are gone at the end of a run of its workloads. */
  countLost?(history: History, run: PlannedRun): number;
  /** What the faults of a run of its workloads allow. The history carries these terms, so that it can be checked alone. */
  termsOf?(events: readonly Event[], run: PlannedRun & FaultyRun): Terms;
  /**
   * Starts to produce events from queries to real boards. They can be late and skip states, so a missing one must never
   * break a promise. In the simulator, the `SimService` emits them.
   */
  watch(watching: Watching<Event>): void;
};

/** What a service needs to watch a running bench. */
export type Watching<Event> = {
  readonly poller: Pick<Poller, "follow">;
  /** For pictures that need the messages between gateways. */
  readonly bench: Pick<ShownBench, "watch">;
  /** Begins the names of the run's data on boards that also have other data. Otherwise empty. */
  readonly prefix: string;
  /** The limit for each kind of frequent events, in characters of JSON. */
  readonly lengthMax: number;
  nowUs(): number;
  emit(event: Event): void;
};

/** Gives the verdict on a history. Later events must never make an invalid history valid. */
export type Checker = (history: History, options?: CheckOptions) => Verdict;

/** One `kind` of workload. */
export type WorkloadKind<Written = object, Settings = unknown> = {
  /** What its clients do, for editors. */
  readonly summary: string;
  /** The keys that apply besides `kind`, `clients` and `operationsPerSecond`: the service's own, and common ones. */
  readonly keys: readonly string[];
  /** The default of `operationsPerSecond`. */
  readonly operationsPerSecond: number;
  /** The promises of safety that its runs can keep or break. */
  readonly promises: readonly string[];
  /** The promises that a run must keep unless the experiment has `expect`. */
  readonly expect: readonly string[];
  /** The service's targets that exist with this workload. */
  readonly targets: readonly string[];
  /**
   * Completes `common`, which has the values of the common keys. With `settings`, the clients use the service's port.
   * Adds what does not fit together to `problems`.
   */
  resolve(written: Written, common: ExperimentWorkload, problems: Problems): ExperimentWorkload<Settings>;
  /** The service's own keys, as `resolve` reads them. */
  format(workload: ExperimentWorkload<Settings>): Written;
};

/**
 * A target of faults: the board that has a certain role in a service. In a run, it is the board of the sighting with the highest
 * rank. Campaigns record no events, and ask `ServicePart.boardOf` instead.
 */
export type FaultTarget<Event = AnyEvent> = {
  /** Completes "The target needs ...". */
  readonly needs: string;
  /** Whether the role is that of a client, and the board the one beside which it runs. */
  readonly isOfClient?: true;
  /** Whether a board loses the role with its process. The next board with the role then has a higher rank. */
  readonly endsWithProcess?: true;
  /** The condition under which a fault hits this board, for dry runs: "if ...". */
  condition(board: NodeName): string;
  /** What an event shows of the role; `null` for most events. */
  sighting(event: Event): { readonly board: NodeName; readonly rank: number } | null;
  /** Asks which boards have the role now, by subject, such as a topic. Missing if only an experiment's clients show it. */
  find?(ask: Ask): Promise<ReadonlyMap<string, NodeName>>;
};

/** The schemas of single values. A service receives them, so that its code does not add the parser to the page. */
export type Fields = {
  readonly duration: ZodType<string>;
  readonly flag: ZodType<boolean>;
  wholeNumber(min: number, max: number): ZodType<number>;
  oneOf<const Word extends string | number>(words: readonly Word[]): ZodType<Word>;
};

/** The service with the workload's `kind`; `undefined` for single operations with our own client. */
export function serviceOf<Each extends Pick<Service, "workloads">>(
  services: readonly Each[],
  { kind }: { readonly kind?: string | undefined },
): Each | undefined {
  return kind === undefined ? undefined : services.find(({ workloads }) => Object.hasOwn(workloads, kind));
}
