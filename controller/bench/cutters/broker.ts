/**
 * The driver `broker`: Adrift's own brokers withhold messages between boards. This makes partitions possible that no cable
 * can make. Cutting a cable with this driver affects only the messages between boards that would cross it.
 *
 * Each withheld pair of boards is a lease, which the broker itself expires.
 */

import { randomInt } from "node:crypto";
import { Connection } from "../../../device/mqtt/connection.ts";
import { namesResolved } from "../../../device/mqtt/host-names.ts";
import type { Keys } from "../../../device/mqtt/keys.ts";
import { topicsOf } from "../../../device/transport/topics.ts";
import {
  decodeWithheld,
  encodeWithhold,
  type WithheldEnvelope,
  type WithholdRequest,
} from "../../../device/transport/withhold-codec.ts";
import type { Bench, Cable } from "../../../hardware/bench.ts";
import { Topology } from "../../../sim/kernel/topology.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import { benchCommand } from "../../base/advice.ts";
import { inTime } from "../../base/in-time.ts";
import { patient, slowAdvice } from "../../base/patience.ts";
import type { RackAccess } from "../cluster/access.ts";
import { type BoardPair, type CircuitState, CutterFailure, type CutterIdentity, type PairCutter } from "./cutter.ts";

/** The bench, and the access to its brokers. Those with keys accept requests to withhold messages only from the controller. */
export type BrokerCutterSettings = RackAccess & { readonly bench: Bench };

const answerMsMax = 2_000;

/** Opens the cutter and connects in the background. A missing broker fails the first call that needs it. */
export function openBrokerCutter(settings: BrokerCutterSettings): PairCutter {
  return new BrokerCutter(settings);
}

class BrokerCutter implements PairCutter {
  readonly name = "broker";
  readonly healsByItself = true;
  readonly cutsOneWay = true;
  readonly #bench: Bench;
  readonly #connections: ReadonlyMap<string, BrokerConnection>;
  /** The cables that this cutter has cut, and the pairs of `withhold`. The actual state is read from the brokers. */
  readonly #cuts = new Map<Cable, CutDirection>();
  readonly #withheld = new Map<string, BoardPair>();

  constructor({ bench, brokers, keys }: BrokerCutterSettings) {
    this.#bench = bench;
    this.#connections = new Map(
      brokers.map(({ name, url }) => [name, new BrokerConnection(name, url, bench.cluster, keys)]),
    );
  }

  async cut(cable: Cable, direction: CutDirection, leaseMs: number): Promise<void> {
    this.#cuts.set(cable, direction);
    const ended = this.#unlessWanted(this.#pairsAcross(cable, "both"));
    await this.#ask([...withLease(this.#pairsAcross(cable, direction), leaseMs), ...withLease(ended, 0)]);
  }

  async heal(cable: Cable): Promise<void> {
    this.#cuts.delete(cable);
    await this.#ask(withLease(this.#unlessWanted(this.#pairsAcross(cable, "both")), 0));
  }

  async read(cable: Cable): Promise<CircuitState> {
    return this.#stateOf(cable, await this.readPairs());
  }

  async withhold(from: string, to: string, leaseMs: number): Promise<void> {
    this.#withheld.set(keyOf({ from, to }), { from, to });
    await this.#ask([{ from, to, leaseMs }]);
  }

  async deliver(from: string, to: string): Promise<void> {
    this.#withheld.delete(keyOf({ from, to }));
    await this.#ask(withLease(this.#unlessWanted([{ from, to }]), 0));
  }

  async readPairs(): Promise<readonly BoardPair[]> {
    const answers = await Promise.all([...this.#connections.values()].map((connection) => connection.ask([])));
    return answers.flatMap(({ pairs }) => pairs.map(({ from, to }) => ({ from, to })));
  }

  async identify(): Promise<CutterIdentity> {
    const answers = await Promise.all([...this.#connections.values()].map((connection) => connection.ask([])));
    return {
      device: `Adrift's brokers ${answers.map(({ from }) => from).join(", ")}`,
      remarks: ["It withholds messages between boards. Clients still reach all boards, because no cable is opened."],
    };
  }

  async close(): Promise<void> {
    await Promise.all([...this.#connections.values()].map((connection) => connection.close()));
  }

  /** A cable is cut in a direction if all messages that would cross it in that direction are withheld. */
  #stateOf(cable: Cable, withheld: readonly BoardPair[]): CircuitState {
    const isCut = (direction: CutDirection): boolean => {
      const pairs = this.#pairsAcross(cable, direction);
      return pairs.length > 0 && pairs.every((pair) => includes(withheld, pair));
    };
    return directions.find(isCut) ?? "whole";
  }

  /** The pairs that no cut cable and no `withhold` separates any more, so that the end of one cut leaves the others. */
  #unlessWanted(pairs: readonly BoardPair[]): readonly BoardPair[] {
    const cut = [...this.#cuts].flatMap(([cable, direction]) => this.#pairsAcross(cable, direction));
    const wanted = [...this.#withheld.values(), ...cut];
    return pairs.filter((pair) => !includes(wanted, pair));
  }

  /** Sends each pair to the broker of the receiving board's inbox. */
  async #ask(pairs: WithholdRequest["pairs"]): Promise<void> {
    const inboxes = new Map(this.#bench.boards.map(({ name, inbox }) => [name, inbox]));
    await Promise.all(
      [...this.#connections].map(async ([broker, connection]) => {
        const wanted = pairs.filter(({ to }) => inboxes.get(to) === broker);
        if (wanted.length > 0) checkAnswer(await connection.ask(wanted), wanted);
      }),
    );
  }

  /** The pairs of boards whose messages cross the cable in these directions. */
  #pairsAcross(cable: Cable, direction: CutDirection): readonly BoardPair[] {
    const { boards, brokers } = this.#bench;
    const topology = new Topology(this.#bench);
    topology.cut(cable.name, direction);
    const nodes = new Map(brokers.map(({ name, node }) => [name, topology.indexOf(node)]));
    return boards.flatMap(({ name: from }) =>
      boards
        .filter(({ name: to, inbox }) => {
          const node = nodes.get(inbox);
          if (to === from || node === undefined) return false;
          return !topology.reaches(topology.indexOf(from), node) || !topology.reaches(node, topology.indexOf(to));
        })
        .map(({ name: to }) => ({ from, to })),
    );
  }
}

/** `both` first, because a cable cut in both directions is also cut in each one. */
const directions: readonly CutDirection[] = ["both", "fromFirstEnd", "fromSecondEnd"];

function checkAnswer({ from: broker, pairs }: WithheldEnvelope, wanted: WithholdRequest["pairs"]): void {
  for (const { from, to, leaseMs } of wanted) {
    if (includes(pairs, { from, to }) === leaseMs > 0) continue;
    const what = leaseMs > 0 ? "does not withhold" : "still withholds";
    throw new CutterFailure(
      `The broker ${broker} ${what} messages from ${from} to ${to}. Is another controller using it?`,
    );
  }
}

function includes(pairs: readonly BoardPair[], { from, to }: BoardPair): boolean {
  return pairs.some((pair) => pair.from === from && pair.to === to);
}

function keyOf({ from, to }: BoardPair): string {
  return `${from} ${to}`;
}

function withLease(pairs: readonly BoardPair[], leaseMs: number): WithholdRequest["pairs"] {
  return pairs.map((pair) => ({ ...pair, leaseMs }));
}

/** A connection to one broker that matches answers to requests. */
class BrokerConnection {
  readonly #broker: string;
  readonly #cluster: string;
  readonly #url: string;
  readonly #connection: Connection;
  /** Unanswered requests by number. */
  readonly #waiting = new Map<number, { readonly text: string; answer(envelope: WithheldEnvelope): void }>();
  /** What the broker has confirmed to withhold. It forgets that when it restarts. */
  readonly #confirmed = new Map<string, BoardPair & { readonly endsMs: number }>();
  /** Starts at a random number, because every controller receives all answers. */
  #lastNumber = randomInt(2 ** 40);

  constructor(broker: string, url: string, cluster: string, keys: Keys | null) {
    this.#broker = broker;
    this.#cluster = cluster;
    this.#url = url;
    this.#connection = new Connection({
      url,
      name: "cutter",
      keys,
      handlers: {
        up: () => {
          this.#sendConfirmed();
          this.#sendWaiting();
        },
        down: () => undefined,
        message: (_topic, payload) => this.#receive(payload.toString("utf8")),
      },
    });
    this.#connection.subscribe(topicsOf(cluster).withheld(broker));
  }

  /** Requests these pairs; resolves with all pairs that the broker withholds. @throws {CutterFailure} after a timeout */
  async ask(pairs: WithholdRequest["pairs"]): Promise<WithheldEnvelope> {
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    // Until the broker confirms the request, `#sendWaiting` repeats it.
    for (const pair of pairs) this.#confirmed.delete(keyOf(pair));
    const answered = new Promise<WithheldEnvelope>((resolve) => {
      this.#waiting.set(number, { text: encodeWithhold({ number, pairs }), answer: resolve });
      if (this.#connection.isUp) this.#sendWaiting();
    });
    await namesResolved([this.#url]);
    const answer = await inTime(answered, patient(answerMsMax)).finally(() => this.#waiting.delete(number));
    if (answer === null) throw this.#timeoutFailure();
    for (const { from, to, leaseMs } of pairs) {
      if (leaseMs > 0) this.#confirmed.set(keyOf({ from, to }), { from, to, endsMs: performance.now() + leaseMs });
    }
    return answer;
  }

  close(): Promise<void> {
    return this.#connection.close();
  }

  /** Sends all unanswered requests in order, including those already sent: requests are idempotent. */
  #sendWaiting(): void {
    for (const { text } of this.#waiting.values()) this.#send(text);
  }

  /** Requests again what a broker that has restarted no longer withholds, for the rest of each lease. */
  #sendConfirmed(): void {
    const nowMs = performance.now();
    const pairs = [...this.#confirmed.values()]
      .map(({ from, to, endsMs }) => ({ from, to, leaseMs: Math.ceil(endsMs - nowMs) }))
      .filter(({ leaseMs }) => leaseMs > 0);
    this.#lastNumber += 1;
    if (pairs.length > 0) this.#send(encodeWithhold({ number: this.#lastNumber, pairs }));
  }

  #send(text: string): void {
    this.#connection.publish(topicsOf(this.#cluster).withhold(this.#broker), text);
  }

  #receive(text: string): void {
    const decoded = decodeWithheld(text, { broker: this.#broker });
    if (decoded.ok && decoded.value.answers !== null) this.#waiting.get(decoded.value.answers)?.answer(decoded.value);
  }

  #timeoutFailure(): CutterFailure {
    return new CutterFailure(
      this.#connection.isUp
        ? `The broker ${this.#broker} (${this.#url}) does not answer. Only Adrift's own brokers can withhold messages, and brokers with keys accept this only from the controller. To replace another broker, stop it: "${benchCommand("doctor")}" then prints the command that starts Adrift's. ${slowAdvice()}`
        : `The broker ${this.#broker} (${this.#url}) cannot be reached. Is it running, and is the controller's cable plugged in? ${slowAdvice()}`,
    );
  }
}
