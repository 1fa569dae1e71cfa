/** The bench of `adrift-raft` for a user's own state machine. */

import type { Call } from "../../device/client/client.ts";
import { createFirstMachines } from "../../device/machine/first-machines.ts";
import type { Random } from "../../device/random.ts";
import type { ReadMode } from "../../device/transport/protocol.ts";
import { type MachineOptions, requireNames, requireOptions, withCheckedChance } from "../checks/machine-options.ts";
import { decode, encode, OwnMachine, type StateMachine } from "../checks/own-machine.ts";
import { lawful } from "../laws.ts";
import { SimulatedBench } from "./harness-bench.ts";
import { type NoiseSettings, ScenarioFailure } from "./harness-faults.ts";
import type { SimClient } from "./sim-client.ts";

/** Creates a simulated bench whose boards replicate your machine. `create` returns a new, empty one each time. */
export function simulateMachine<Command, Query, Answer, Snapshot, QueryAnswer = Answer>(
  create: () => StateMachine<Command, Query, Answer, Snapshot, QueryAnswer>,
  options: MachineOptions = {},
): MachineBench<Command, Query, Answer | QueryAnswer> {
  return new MachineBench<Command, Query, Answer | QueryAnswer>(create, options);
}

/** A command for your machine's `apply`, or a query for its `query`. */
export type MachineRequest<Command, Query> = { readonly command: Command } | { readonly query: Query };

/** A client's call, with virtual microseconds. `fail`: it had no effect. `info`: that is unknown, or the call is pending. */
export type MachineCall<Input, Answer> = { readonly process: string; readonly input: Input; readonly start: number } & (
  | { readonly outcome: "ok"; readonly output: Answer; readonly end: number }
  | { readonly outcome: "fail" | "info"; readonly output?: never; readonly end?: number }
);

/** A simulated bench whose clients use your machine. A wrong machine makes its verbs throw a `ScenarioFailure`. */
export class MachineBench<Command, Query, Answer> extends SimulatedBench {
  /** Random numbers from the seed, for your choice of faults and requests. */
  readonly random: Random = withCheckedChance(this.world.random);
  readonly #calls: MachineCall<Command | Query, Answer>[] = [];
  readonly #reads: ReadMode;
  /** Raised by `startClients` and `rest`, which ends the clients' earlier loops. */
  #round = 0;
  #pending = 0;

  constructor(create: () => StateMachine<Command, Query, Answer, unknown>, options: MachineOptions) {
    if (typeof create !== "function") throw new TypeError("Pass the function that creates a machine, not a machine.");
    requireOptions(options);
    const own = new OwnMachine(create, (what) => new ScenarioFailure(what, this.seed, this.nowUs));
    const laws = { ...lawful, machines: () => () => [...createFirstMachines(), own.forBoard()] };
    super({ ...options, laws, replica: { snapshotAfterEntries: 20, trailingEntries: 5, ...options.replica } });
    this.#reads = options.reads ?? "linearizable";
  }

  /** All calls so far, for `assertLinearizable` of `adrift-raft/check`. */
  get calls(): readonly MachineCall<Command | Query, Answer>[] {
    return [...this.#calls];
  }

  /** Sends one request from a further client, and waits for its answer or its timeout. */
  call(request: MachineRequest<Command, Query>): MachineCall<Command | Query, Answer> {
    let ended: MachineCall<Command | Query, Answer> | undefined;
    this.#send(this.world.spareClient, request, (call) => {
      ended = call;
    });
    while (ended === undefined) this.advance("1ms");
    return ended;
  }

  /** Until `rest`, each client pauses for up to 100 ms, sends the request that `next` returns, and waits for its outcome. */
  startClients(
    next: (client: string, last?: MachineCall<Command | Query, Answer>) => MachineRequest<Command, Query>,
  ): void {
    const round = ++this.#round;
    const loop = (client: SimClient, last?: MachineCall<Command | Query, Answer>): void => {
      this.world.queue.at(this.nowUs + this.random.between(1, 100_000), () => {
        if (round === this.#round) this.#send(client, next(client.name, last), (call) => loop(client, call));
      });
    };
    for (const client of this.world.clients) loop(client);
  }

  override noise(settings: NoiseSettings): void {
    requireNames(settings, ["lossPpm", "duplicationPpm", "delayPpm", "delayUsMax"]);
    super.noise(settings);
  }

  /** Stops the clients and waits for all pending calls. */
  override rest(): void {
    this.#round += 1;
    super.rest();
    while (this.#pending > 0) this.advance("1ms");
  }

  #send(
    client: SimClient,
    request: MachineRequest<Command, Query>,
    onEnd: (call: MachineCall<Command | Query, Answer>) => void,
  ): void {
    if (["command", "query"].filter((key) => key in Object(request)).length !== 1) {
      throw new TypeError(`A request is either { command: ... } or { query: ... }, not ${encode(request)}.`);
    }
    const text = encode("command" in request ? request.command : request.query);
    const sent: Call =
      "command" in request
        ? { kind: "command", machine: "own", command: text }
        : { kind: "query", machine: "own", query: text, mode: this.#reads };
    const begun = { process: client.name, input: decode<Command | Query>(text), start: this.nowUs };
    const place = this.#calls.push({ ...begun, outcome: "info" }) - 1;
    this.#pending += 1;
    client.submit(sent, (ended) => {
      const result =
        ended.type === "ok"
          ? { outcome: ended.type, output: decode<Answer>(String(ended.result)) }
          : { outcome: ended.type };
      this.#calls[place] = { ...begun, ...result, end: this.nowUs };
      this.#pending -= 1;
      onEnd(this.#calls[place]);
    });
  }
}
