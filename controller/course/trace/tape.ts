/** Writes a run of `sim/nodes` down as moves, whatever drives it. */

import type { Message } from "../../../device/node/index.ts";
import type { BegunTurn } from "../../../sim/nodes/node-host.ts";
import type { Flight, NodeEvent, NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { Action, Move, Play } from "./play.ts";

/** A longer run takes too long to repeat after each action. */
export const movesMax = 20_000;

/** Names messages by their route, type and order. So a message keeps its id if an edit changes its content, or other messages. */
export class MessageIds {
  readonly #ids = new WeakMap<Message, string>();
  readonly #counts = new Map<string, number>();

  /** Call this at each start of a node: a crash may have lost some of its messages before they were counted. */
  restart(node: string): void {
    this.#count(node);
  }

  has(message: Message): boolean {
    return this.#ids.has(message);
  }

  /** Call this in the order of sending. */
  of(message: Message): string {
    const kind = `${message.src}.${this.#counts.get(message.src) ?? 0}>${message.dest} ${message.body.type}`;
    const id = this.#ids.get(message) ?? `${kind} ${this.#count(kind)}`;
    this.#ids.set(message, id);
    return id;
  }

  #count(key: string): number {
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    return count;
  }
}

/** The message with this id in words, such as `"vote" from n1 to n2`. */
export function messageText(id: string): string {
  return id.replace(/^(.*?)\.\d+>(\S*) (.*) \d+$/s, '"$3" from $1 to $2');
}

/** The moves of one run. */
export class Tape {
  readonly messageIds = new MessageIds();
  readonly #ids: readonly string[];
  readonly #hasHandClocks: boolean;
  readonly #moves: Move[] = [];
  readonly #clocksMs: Record<string, number> = {};
  readonly #duplicates = new WeakSet<Flight>();
  /** The nodes that have crashed at any time. */
  readonly #crashed = new Set<string>();
  /** The nodes whose start has had no turn of its own yet. A message may arrive before that. */
  readonly #starting = new Set<string>();

  /** @param hasHandClocks The nodes' clocks are not the world's, and the same moves set them in the same way. */
  constructor(ids: readonly string[], hasHandClocks = false) {
    this.#ids = ids;
    this.#hasHandClocks = hasHandClocks;
  }

  get length(): number {
    return this.#moves.length;
  }

  get played(): Pick<Play, "ids" | "clocksMs" | "moves"> {
    return { ids: this.#ids, clocksMs: this.#clocksMs, moves: [...this.#moves] };
  }

  /** Takes each event of the world's log. */
  addEvent(event: NodeEvent): void {
    if (event.kind === "message") {
      if (this.messageIds.has(event.message)) this.#duplicates.add(event);
      this.messageIds.of(event.message);
    } else if (event.kind === "starts") {
      this.messageIds.restart(event.node);
      this.#starting.add(event.node);
      if (this.#crashed.has(event.node)) this.#add({ ...event, kind: "restart" });
    } else if (event.kind === "dies") {
      this.#crashed.add(event.node);
      this.#add({ ...event, kind: "crash" });
    } else if (event.kind === "cut" || event.kind === "heal") this.#add(event);
  }

  /** @param flight What has carried the turn's message, if it has one. */
  addTurn(world: NodeWorld, { node }: BegunTurn, flight: Flight | undefined): void {
    const [atUs, clock] = [world.nowUs, world.clockOf(node)];
    const atMs = Math.floor(clock.monotonicUs(atUs) / 1_000);
    const clockMs = Math.floor(clock.wallUs(atUs) / 1_000);
    this.#clocksMs[node] ??= clockMs;
    if (flight === undefined && this.#starting.delete(node)) return;
    const action: Action = flight === undefined ? { kind: "timer", node } : this.#arrivalOf(flight);
    this.#add({ ...action, atUs, ...(!this.#hasHandClocks && { clocks: { atMs, clockMs } }) });
  }

  addLoss(flight: Flight, atUs: number): void {
    if (!this.#duplicates.has(flight)) this.#add({ kind: "drop", message: this.messageIds.of(flight.message), atUs });
  }

  #arrivalOf(flight: Flight): Action {
    const { by, message } = flight;
    if (!this.#ids.includes(by)) return { kind: "request", client: by, node: message.dest, body: message.body };
    return { kind: this.#duplicates.has(flight) ? "repeat" : "deliver", message: this.messageIds.of(message) };
  }

  #add(move: Move): void {
    if (this.length < movesMax) this.#moves.push(move);
  }
}
