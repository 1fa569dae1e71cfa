/** The workload of simulated clients: operations, keys and rate. */

import type { KeyValueOperation } from "../../device/client/key-value-call.ts";
import type { ProtocolSettings } from "../../device/gateway/gateway.ts";
import type { Random } from "../../device/random.ts";
import type { ReadMode } from "../../device/transport/protocol.ts";
import type { ApplicationSettings } from "../services/coordination/applications/settings.ts";

/** The workload of all clients of a run. */
export type Workload = {
  readonly clients: number;
  /** The total rate of all clients in virtual time, while they get answers. */
  readonly operationsPerSecond: number;
  /**
   * The number of keys of each kind: numbers for `add`, texts for `append`, registers for `write`, `cas` and `delete`.
   */
  readonly keys: number;
  /** The relative frequency of each operation, at least 0. */
  readonly mix: Mix;
  readonly readMode: ReadMode;
  /** A client's timeout for one operation, in microseconds. */
  readonly timeoutUs: number;
  /** The time before a client first repeats an unanswered request, in microseconds. */
  readonly retryAfterUs: number;
  /** The `kind` of a service's workload. Missing: single operations with our own client. */
  readonly kind?: string;
  /** Whether each client runs beside a board and shares its cables. Otherwise all run on the controller, as on racks. */
  readonly besideBoards?: boolean | "ifPossible";
  /** The settings of clients that use the service's port. Missing: they use our own client. */
  readonly settings?: unknown;
  /** The ports that the clients use, by protocol, each with settings that replace those of the bench. */
  readonly protocols?: Readonly<Record<string, ProtocolSettings>>;
  /** What the clients do together, instead of the operations of the mix. Missing: nothing. */
  readonly application?: ApplicationSettings;
};

/** The weight of each operation. */
export type Mix = { readonly [Name in KeyValueOperation["op"]]: number };

/** Five clients, twenty operations a second, half of them reads. */
export const defaultWorkload: Workload = {
  clients: 5,
  operationsPerSecond: 20,
  keys: 2,
  mix: { read: 10, write: 4, cas: 2, append: 1, add: 3, delete: 0 },
  readMode: "linearizable",
  timeoutUs: 5_000_000,
  retryAfterUs: 300_000,
};

/** Draws random operations. Each written value is unique, so that a read identifies its write. */
export class OperationSource {
  readonly #workload: Workload;
  readonly #random: Random;
  readonly #prefix: string;
  readonly #weightSum: number;
  #written = 0;
  readonly #lastSeen = new Map<string, string | number | null>();

  constructor(workload: Workload, prefix: string, random: Random) {
    this.#workload = workload;
    this.#prefix = prefix;
    this.#random = random;
    this.#weightSum = Object.values(workload.mix).reduce((sum, weight) => sum + weight, 0);
    if (this.#weightSum <= 0)
      throw new RangeError("All weights of the workload's mix are 0. Give at least one operation a weight above 0.");
  }

  next(): KeyValueOperation {
    const number = this.#random.between(0, this.#workload.keys);
    const op = this.#draw();
    switch (op) {
      case "read":
        return { op, key: `${this.#random.pick(kinds)}${number}` };
      case "write":
        return { op, key: `register${number}`, value: this.#fresh() };
      case "cas": {
        const key = `register${number}`;
        return { op, key, value: [this.#lastSeen.get(key) ?? null, this.#fresh()] };
      }
      case "append":
        return { op, key: `text${number}`, value: `${this.#fresh()} ` };
      case "add":
        return { op, key: `number${number}`, value: this.#random.between(1, 10) };
      case "delete":
        return { op, key: `register${number}` };
    }
  }

  /** Remembers a value that was read, which the next compare-and-swap expects. */
  saw(key: string, value: unknown): void {
    if (typeof value === "string") this.#lastSeen.set(key, value);
  }

  #fresh(): string {
    this.#written += 1;
    return `${this.#prefix}-${this.#written}`;
  }

  #draw(): KeyValueOperation["op"] {
    let place = this.#random.between(0, this.#weightSum);
    for (const op of operations) {
      place -= this.#workload.mix[op];
      if (place < 0) return op;
    }
    return "read";
  }
}

/** All keys that the operations of a workload can have. */
export function keysOf({ keys }: Workload): readonly string[] {
  return kinds.flatMap((kind) => Array.from({ length: keys }, (_, number) => `${kind}${number}`));
}

const kinds = ["register", "number", "text"] as const;
const operations = ["read", "write", "cas", "append", "add", "delete"] as const;

/** Draws a client's pause between two operations: 0.5 to 1.5 times the mean at which all clients together reach the rate. */
export function drawThinkUs(
  random: Random,
  { clients, operationsPerSecond }: Pick<Workload, "clients" | "operationsPerSecond">,
  pendingMax = 1,
): number {
  const meanUs = Math.floor((1_000_000 * clients * pendingMax) / operationsPerSecond);
  const halfUs = Math.floor(meanUs / 2);
  return random.between(halfUs, meanUs + halfUs + 1);
}
