/** The load of a run: requests at random times while faults happen, and final requests to all nodes afterwards. */

import type { Random } from "../../../device/random.ts";
import { formatDurationUs, parseDurationUs } from "../../../sim/kernel/duration.ts";
import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import { type Call, endOf } from "../../check/workloads/calls.ts";
import { clientNodesOf, patienceUsOf, type RunSettings } from "../plan/settings.ts";
import type { RequestScript, Requests, Slot } from "../plan/workloads/workload.ts";
import type { Liars } from "../world/liars.ts";
import type { Clients } from "./clients.ts";
import { endRun } from "./ending/ending.ts";
import type { BoardConditions, Recovery } from "./ending/parts.ts";
import { start } from "./ending/routine.ts";
import type { Records } from "./unanswered.ts";

/** At the end, the interval between checks whether all requests are answered. */
const pollEveryUs = 10_000;

/** The requests of a rush, and the bounds of its length. That follows the slower ones among the latest `samples` successes. */
const rush = { requests: 5, usMin: 300, usMax: 100_000, samples: 20, quantile: 0.8 } as const;

/** The parts of a run that its load uses. */
export type LoadParts = {
  readonly world: Pick<NodeWorld, "queue" | "nowUs">;
  readonly clients: Clients;
  readonly requests: Requests;
  readonly liars: Liars;
  readonly random: Random;
  /** What the run has recorded so far. */
  readonly records: () => Records;
  /** On a rack: whether a cut separates a node from these clients. */
  readonly isOutOfReach?: (node: string) => boolean;
  readonly boards?: BoardConditions;
};

/** A client always asks the same node. After an unknown outcome, it continues under a new name. */
type ClientState = {
  readonly index: number;
  readonly node: string;
  name: string;
  isBusy: boolean;
  /** The draws of its recorded slots that have come while it was busy. */
  readonly due: number[];
};

type SentRequest = Omit<Slot, "at"> & { readonly atUs: number };

/** Decides when which client sends a request, and records the calls. */
export class Load {
  readonly calls: Call[] = [];
  /** Whether the final requests have ended, and with them the wait for a request that hangs. */
  isOver = false;
  /** The requests that were still due at the time limit; 0 before it. */
  unsent = 0;
  /** How many requests have succeeded at each node, without the final ones. */
  readonly successes = new Map<string, number>();
  /** Missing until the final requests have ended, and without any. */
  recovery: Recovery | undefined;
  readonly #settings: RunSettings;
  readonly #parts: LoadParts;
  /** For the times and the clients of requests. */
  readonly #random: Random;
  /** The nodes with clients. */
  readonly #nodes: readonly string[];
  readonly #clientStates: readonly ClientState[];
  /** The requests that were sent, without the final ones. */
  readonly #sent: SentRequest[] = [];
  /** By the name of a client that has sent a request. */
  readonly #indexes = new Map<string, number>();
  #beganUs = 0;
  #finishingSinceUs: number | null = null;
  #clientCount = 0;
  /** Requests that were due while all clients waited. */
  #owed = 0;
  #phase: "working" | "finishing" | "stopped" = "working";

  constructor(settings: RunSettings, parts: LoadParts) {
    this.#settings = settings;
    this.#parts = parts;
    // Recorded slots replace these draws. In a series, that must not change the other numbers of the run.
    this.#random = settings.swarm === undefined ? parts.random : parts.random.fork("load");
    this.#nodes = clientNodesOf(settings);
    this.#clientStates = Array.from({ length: settings.clientCount }, (_, index) => ({
      index,
      node: this.#nodes[index % this.#nodes.length] ?? "",
      name: this.newClient(),
      isBusy: false,
      due: [],
    }));
  }

  /** Sends requests from now until `endUs`: at the recorded times if there are any, or else at random ones. */
  schedule(endUs: number): void {
    const slots = this.#settings.recorded?.requests;
    this.#beganUs = this.#parts.world.nowUs;
    if (slots === undefined) this.#scheduleRandom(endUs);
    else for (const slot of slots) this.#scheduleSlot(slot, endUs);
  }

  /** Waits for the open requests, and then sends the final ones. */
  finish(): void {
    const { world, clients } = this.#parts;
    const { queue, nowUs } = world;
    if (this.#phase === "stopped") return;
    this.#phase = "finishing";
    this.#finishingSinceUs ??= nowUs;
    this.unsent += this.#owed;
    this.#owed = 0;
    if (clients.openCount > 0) queue.at(nowUs + pollEveryUs, () => this.finish());
    else this.#askFinally();
  }

  /** For how long the run has been waiting for its last answers; 0 before the time limit. */
  get finishingUs(): number {
    return this.#finishingSinceUs === null ? 0 : this.#parts.world.nowUs - this.#finishingSinceUs;
  }

  /**
   * Sends a few more requests, and returns the time after which each is at another point of its work. A request takes
   * milliseconds, so a fault at a random time would hardly ever fall between two of its steps.
   */
  readonly rush = (): number => {
    const { queue, nowUs } = this.#parts.world;
    const latest = this.calls.filter(({ outcome }) => outcome === "ok").slice(-rush.samples);
    const latencies = latest.map((call) => endOf(call) - call.invokedAtUs).sort((one, other) => one - other);
    const usualUs = latencies[Math.floor(rush.quantile * latencies.length)] ?? 0;
    const spanUs = Math.min(Math.max(usualUs, rush.usMin), rush.usMax);
    const stepUs = Math.floor(spanUs / rush.requests);
    const firstUs = nowUs + this.#random.between(1, stepUs);
    for (let at = 0; at < rush.requests; at += 1) queue.at(firstUs + at * stepUs, () => this.#requestOneMore());
    return spanUs;
  };

  /** See `Requests.writeApart`. */
  readonly writeApart = (isOn: boolean): void => this.#parts.requests.writeApart?.(isOn);

  /** See `Requests.script`. */
  get script(): RequestScript | undefined {
    const script = this.#parts.requests.script?.();
    const slotOf = ({ atUs, client, draw }: SentRequest): Slot => ({
      at: formatDurationUs(atUs - this.#beganUs),
      client,
      draw,
    });
    const nodesWithClients = this.#settings.workload.nodesWithClients && this.#nodes;
    return script && { ...script, nodesWithClients, slots: this.#sent.map(slotOf) };
  }

  /** Ends the load early, without final requests. */
  stop(): void {
    this.#phase = "stopped";
    this.#owed = 0;
  }

  /** How long a client waits for an answer. */
  get patienceUs(): number {
    return patienceUsOf(this.#settings);
  }

  /** A name for a new client. Some programs parse these names, so they are like Maelstrom's. */
  newClient(): string {
    this.#clientCount += 1;
    return `c${this.#clientCount}`;
  }

  #scheduleRandom(endUs: number): void {
    const { requestsPerSecond } = this.#settings;
    if (requestsPerSecond <= 0) return;
    const [{ world }, random] = [this.#parts, this.#random];
    // A quarter of the requests come right after another one, since many errors need two at the same time.
    const meanUs = 1_000_000 / requestsPerSecond;
    const gapUs = random.chance(1, 4)
      ? random.between(1, 200)
      : random.between(1, Math.max(2, Math.round((8 / 3) * meanUs)));
    const atUs = world.nowUs + gapUs;
    if (atUs >= endUs) return;
    world.queue.at(atUs, () => {
      if (this.#phase !== "working") return;
      this.#requestOneMore();
      this.#scheduleRandom(endUs);
    });
  }

  #scheduleSlot({ at, client, draw }: Slot, endUs: number): void {
    const atUs = this.#beganUs + parseDurationUs(at);
    if (atUs >= endUs) return;
    this.#parts.world.queue.at(atUs, () => {
      this.#clientStates[client % this.#clientStates.length]?.due.push(draw);
      this.#request();
    });
  }

  #requestOneMore(): void {
    if (this.#phase !== "working") return;
    this.#owed += 1;
    this.#request();
  }

  /** Lets a free client send a request, if one is due. */
  #request(): void {
    if (this.#phase !== "working") return;
    const { liars, isOutOfReach } = this.#parts;
    // Answers of a liar would mean nothing.
    const free = this.#clientStates.filter(({ isBusy, node }) => !isBusy && !liars.has(node) && !isOutOfReach?.(node));
    const named = free.find(({ due }) => due.length > 0);
    if (named !== undefined) this.#send(named, named.due.shift());
    else if (this.#owed > 0 && free.length > 0) {
      this.#owed -= 1;
      this.#send(this.#random.pick(free));
    }
  }

  #send(client: ClientState, draw?: number): void {
    const { world, clients, requests, liars } = this.#parts;
    const { name, node, index } = client;
    this.#sent.push({ atUs: world.nowUs, client: index, draw: draw ?? this.#sent.length });
    this.#indexes.set(name, index);
    client.isBusy = true;
    const question = { client: name, node, body: requests.next(index, draw), timeoutUs: this.patienceUs };
    liars.noteRequest(question.body);
    clients.ask(question, false, (call) => {
      this.calls.push(call);
      requests.completed?.(index, call);
      if (call.outcome === "ok") this.successes.set(node, (this.successes.get(node) ?? 0) + 1);
      if (call.outcome === "info") client.name = this.newClient();
      // The next request begins later than this answer, so that the order of the two is known.
      world.queue.at(world.nowUs + 1, () => {
        client.isBusy = false;
        this.#request();
      });
    });
  }

  #askFinally(): void {
    const parts = {
      ...this.#parts,
      calls: this.calls,
      patienceUs: this.patienceUs,
      newClient: () => this.newClient(),
      indexOf: (client: string) => this.#indexes.get(client),
    };
    start(endRun(this.#settings, parts), (recovery) => {
      if (this.#phase === "stopped") return;
      this.recovery = recovery;
      this.isOver = true;
    });
  }
}
