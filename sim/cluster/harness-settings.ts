/** The options of a simulated bench, converted to the settings of its world. */

import { defaultReplicaOptions, type ReplicaOptions, raftTimersOf } from "../../device/replica/options.ts";
import type { PeerMessage, ReadMode } from "../../device/transport/protocol.ts";
import { type Bench, parseBench } from "../../hardware/bench.ts";
import { isDuration, parseDurationUs } from "../kernel/duration.ts";
import { simServices } from "../services/services.ts";
import { defaultWorkload, type Workload } from "./workload.ts";
import type { WorldSettings } from "./world-settings.ts";

/** A virtual duration: text such as `300ms`, `5s`, `2m`, or whole microseconds. */
export type Duration = string | number;

/** Options for a simulated bench. All are optional. @interface */
export type SimulateOptions = {
  /** A bench, or the text of a `bench.yaml`. Default: `boards` boards, connected according to `wiring`. */
  readonly bench?: Bench | string;
  /** The number of boards (pi-1, pi-2, ...) if no `bench` is given. Default: 5. */
  readonly boards?: number;
  /**
   * The cables if no `bench` is given. `switch` (the default): all boards on one switch, with one broker. `direct`: a
   * cable `pi-1-pi-2` and so on between any two boards, and a broker on each board, so that any two boards can be
   * separated.
   */
  readonly wiring?: "switch" | "direct";
  /** The same seed gives the same run, byte for byte. Default: 1. */
  readonly seed?: string | number;
  /** The number of clients (c1, c2, ...). Each has one pending operation at a time. Default: 5. */
  readonly clients?: number;
  /** The consistency of the clients' reads. Default: `linearizable`. */
  readonly reads?: ReadMode;
  /** A client's timeout for one operation. Default: `5s`. */
  readonly timeout?: Duration;
  /** The operations of clients after `work`. */
  readonly workload?: Partial<Omit<Workload, "clients" | "readMode" | "timeoutUs">>;
  /** Settings of Raft. Default: the timers of the bench. */
  readonly raft?: Partial<ReplicaOptions["raft"]>;
  /** Other settings of a board: snapshots, sessions, the reaction to a damaged disk. */
  readonly replica?: Partial<Omit<ReplicaOptions, "raft">>;
  /** Called with each message that a board sends to another, whether or not it will arrive. */
  readonly onMessage?: (message: PeerMessage) => void;
} & Pick<WorldSettings, "network" | "disk" | "laws" | "onEvent">;

/** Converts a duration to microseconds. @throws RangeError if it is not a duration. */
export function durationUs(duration: Duration): number {
  if (typeof duration === "number" && Number.isSafeInteger(duration) && duration >= 0) return duration;
  if (typeof duration === "string" && isDuration(duration)) return parseDurationUs(duration);
  throw new RangeError(`"${duration}" is not a duration. Write 300ms, 5s or 2m, or a whole number of microseconds.`);
}

/** Converts options to the settings of a world. */
export function worldSettings(options: SimulateOptions): WorldSettings {
  const { network, disk, laws, onEvent, onMessage } = options;
  const bench = benchOf(options);
  return {
    bench,
    seed: options.seed ?? 1,
    services: simServices,
    replica: replicaOptions(bench, options),
    workload: {
      ...defaultWorkload,
      ...options.workload,
      clients: options.clients ?? defaultWorkload.clients,
      readMode: options.reads ?? defaultWorkload.readMode,
      timeoutUs: durationUs(options.timeout ?? defaultWorkload.timeoutUs),
    },
    ...(network === undefined ? {} : { network }),
    ...(disk === undefined ? {} : { disk }),
    ...(laws === undefined ? {} : { laws }),
    ...(onEvent === undefined ? {} : { onEvent }),
    ...(onMessage === undefined ? {} : { watch: { sent: onMessage } }),
  };
}

function benchOf({ bench, boards = 5, wiring = "switch" }: SimulateOptions): Bench {
  if (typeof bench === "object") return bench;
  if (bench !== undefined) return parseBench(bench, "bench.yaml");
  return parseBench(wiring === "switch" ? `boards: ${boards}` : directWiring(boards), "bench.yaml");
}

/** A broker on each board, a cable between any two boards, and a switch for each that connects it to the controller. */
function directWiring(count: number): string {
  const numbers = Array.from({ length: count }, (_, place) => place + 1);
  const pairs = numbers.flatMap((one) => numbers.filter((other) => other > one).map((other) => [one, other]));
  return [
    `boards: [${numbers.map((number) => `{ name: pi-${number}, inbox: inbox-${number} }`).join(", ")}]`,
    `brokers: [${numbers.map((number) => `{ name: inbox-${number}, board: pi-${number} }`).join(", ")}]`,
    `switches: [${numbers.map((number) => `switch-${number}`).join(", ")}]`,
    "cables:",
    ...numbers.map((number) => `  - { name: desk-${number}, ends: ["pi-${number}:eth0", "switch-${number}:1"] }`),
    ...pairs.map(
      ([one, other]) => `  - { name: pi-${one}-pi-${other}, ends: ["pi-${one}:eth${other}", "pi-${other}:eth${one}"] }`,
    ),
  ].join("\n");
}

function replicaOptions({ timing, quotaMegabytes }: Bench, { raft, replica }: SimulateOptions): ReplicaOptions {
  return {
    ...defaultReplicaOptions,
    rejoinAfterDamage: true,
    ...(quotaMegabytes === undefined ? {} : { quotaBytes: quotaMegabytes * 1_000_000 }),
    ...replica,
    raft: {
      ...defaultReplicaOptions.raft,
      ...raftTimersOf(timing),
      ...raft,
    },
  };
}
