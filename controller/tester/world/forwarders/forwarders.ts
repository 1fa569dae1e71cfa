/** The forwarders of one run in real time, through which its faults reach real sockets. */

import { createRandom, type Random } from "../../../../device/random.ts";
import type { NoiseSettings } from "../../../base/bench-action.ts";
import { Forwarder } from "../../../bench/local/forwarder.ts";
import type { Directions, EndName, Upstream } from "../../../bench/local/link.ts";
import type { Touch } from "../../plan/faults/kinds.ts";
import type { RunSettings } from "../../plan/settings.ts";
import { BackingLinks, resetChance } from "../backing/links.ts";
import { travelUs } from "../latency.ts";

/** What the faults are doing at present. An `Executor` is one. */
export type Conditions = {
  readonly backingLinks: BackingLinks;
  readonly noise: NoiseSettings | null;
  /** Whether packets of one node arrive at another. */
  reaches(from: string, to: string): boolean;
};

/** The way from a node to a server. */
export type Path = {
  upstream(): Upstream | null;
  directions(conditions: Conditions): Directions;
  isResetting?(conditions: Conditions): boolean;
  /** Whether a failover affects its server. */
  readonly failsOver?: boolean;
};

const calm: Conditions = { backingLinks: new BackingLinks(), noise: null, reaches: () => true };
/** Linux's shortest time until it retransmits a lost segment. */
const retransmissionMs = 200;
/** Linux's shortest time until it repeats a SYN. A client with a shorter timeout gives up, even if the cut has ended meanwhile. */
const synEveryMs = 1_000;
const million = 1_000_000;

/** Opens forwarders, and keeps them in step with the faults. */
export class Forwarders {
  readonly touches: Touch[] = [];
  /** Whether any connection or datagram has arrived. */
  isUsed = false;
  readonly #paths = new Map<Forwarder, Path>();
  readonly #latency: RunSettings["latency"];
  readonly #random: Random;
  /** Whether the present failover has affected a connection. Reset at its end. */
  #hasFailoverHit = false;
  #conditions = calm;
  #nowUs: () => number = () => 0;

  constructor({ seed, latency }: Pick<RunSettings, "seed" | "latency">) {
    this.#latency = latency;
    this.#random = createRandom(seed).fork("forwarders");
  }

  get ports(): readonly number[] {
    return Array.from(this.#paths.keys(), ({ port }) => port);
  }

  /** Opens a forwarder from a node to a backing service, and returns its port. */
  async toService(node: string, upstream: Path["upstream"], failsOver = false): Promise<number> {
    const { port } = await this.open(0, {
      upstream,
      failsOver,
      directions: ({ backingLinks: links }) => ({
        toServer: !links.loses(node, "outgoing"),
        toClient: !links.loses(node, "incoming"),
      }),
      isResetting: ({ backingLinks }) => backingLinks.isResetting(node),
    });
    return port;
  }

  /** Opens a forwarder on a port of 127.0.0.1, or on a free one for 0. */
  async open(port: number, path: Path): Promise<Forwarder> {
    const onConnection = (): void => {
      const { toServer, toClient } = path.directions(this.#conditions);
      this.isUsed = true;
      if (!toServer || !toClient) this.#touch("cut");
      if (path.failsOver === true && this.#conditions.backingLinks.isFailingOver) this.#hasFailoverHit = true;
    };
    const fateOf = (from: EndName) => this.#fateOfBytes(path, from);
    const forwarder = await Forwarder.along({ upstream: path.upstream, fateOf, onConnection, synEveryMs }, port);
    this.#paths.set(forwarder, path);
    return forwarder;
  }

  /** Call it after each action of a fault. @param nowUs The clock of the run's faults. */
  follow(conditions: Conditions, nowUs: () => number): void {
    this.#conditions = conditions;
    this.#nowUs = nowUs;
    for (const [forwarder, path] of this.#paths) forwarder.setDirections(path.directions(conditions));
    this.#followFailover(conditions.backingLinks);
  }

  /** The delay in ms of each copy of a datagram between two nodes that arrives. */
  fateOfDatagram(from: string, to: string): readonly number[] {
    const { noise } = this.#conditions;
    this.isUsed = true;
    if (!this.#conditions.reaches(from, to)) {
      this.#touch("cut");
      return [];
    }
    const delayMs = this.#drawDelayMs();
    if (noise === null) return [delayMs];
    if (this.#random.chance(noise.lossPpm, million)) return [];
    return this.#random.chance(noise.duplicationPpm, million) ? [0, delayMs] : [delayMs];
  }

  /** Resets all connections, and frees the ports. */
  async close(): Promise<void> {
    await Promise.all(Array.from(this.#paths.keys(), (forwarder) => forwarder.close()));
  }

  /** The touch is at the end, since a run on boards dates the start of a fault after its actions. */
  #followFailover({ isFailingOver }: BackingLinks): void {
    if (!isFailingOver && this.#hasFailoverHit) this.#touch("failover");
    const isConnected = () => [...this.#paths].some(([{ connections }, { failsOver }]) => failsOver && connections > 0);
    this.#hasFailoverHit = isFailingOver && (this.#hasFailoverHit || isConnected());
  }

  /** TCP turns a loss into a delay, and drops duplicates. */
  #fateOfBytes(path: Path, from: EndName): number | "reset" {
    const conditions = this.#conditions;
    if (!path.directions(conditions)[from === "near" ? "toServer" : "toClient"]) this.#touch("cut");
    else if (from === "far" && path.isResetting?.(conditions) === true && this.#random.chance(...resetChance)) {
      this.#touch("reset");
      return "reset";
    }
    const isLost = conditions.noise !== null && this.#random.chance(conditions.noise.lossPpm, million);
    return this.#drawDelayMs() + (isLost ? retransmissionMs : 0);
  }

  #drawDelayMs(): number {
    const { noise } = this.#conditions;
    if (noise !== null) this.#touch("noise");
    const isLate = noise !== null && this.#random.chance(noise.delayPpm, million);
    const lateUs = isLate ? this.#random.between(0, Math.max(1, noise.delayUsMax)) : 0;
    return (travelUs(this.#latency, true, this.#random) + lateUs) / 1_000;
  }

  #touch(by: Touch["by"]): void {
    this.touches.push({ by, atUs: this.#nowUs() });
  }
}
