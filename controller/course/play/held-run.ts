/** Nodes whose messages wait until the run passes them on: a user's run, a scripted one, or one of the shared search. */

import type { Body, Message } from "../../../device/node/index.ts";
import type { StartNode } from "../../../sim/nodes/node-host.ts";
import { type Flight, NodeWorld, type Witness } from "../../../sim/nodes/nodes.ts";
import type { SmallRun } from "../../../sim/nodes/surprises.ts";
import type { Move, Play } from "../trace/play.ts";
import { HandClock } from "./hand-clock.ts";
import type { PlayedCall, Rules } from "./rules.ts";

/** No later timer ends, since pauses that keep doubling would overflow the clocks. */
export const horizonUs = 2 ** 52;
/** A check's longer run cannot be taken over, since each action of the user repeats all earlier moves. */
export const movesMax = 1_000;

/** The nodes have their first turn when the subclass lets the world run. */
export abstract class HeldRun {
  readonly ids: readonly string[];
  readonly world: NodeWorld;
  readonly calls: PlayedCall[] = [];
  /** The move under way, while its node has not finished its turn. */
  protected move: Move | undefined;
  readonly #view: Body | undefined;
  readonly #clocks: ReadonlyMap<string, HandClock>;
  /** A dead node keeps its last view. */
  readonly #views = new Map<string, Body>();

  /** @param hasHandClocks Whether timers wait too. */
  constructor(
    rules: Pick<Rules, "start" | "view" | "onTurn">,
    { ids, seed, clocksMs }: Omit<Play, "moves">,
    witness: Witness | undefined,
    hasHandClocks = true,
  ) {
    this.ids = ids;
    this.#view = rules.view;
    this.#clocks = new Map(ids.map((id) => [id, new HandClock(clocksMs?.[id])]));
    const startHeld: StartNode = (start) => this.clockOf(start.id).drive(rules.start(start), () => this.move?.clocks);
    this.world = new NodeWorld({
      ids,
      seed,
      witness,
      holdsOwnMessages: true,
      start: hasHandClocks ? startHeld : rules.start,
      onTurn: (turn) => rules.onTurn?.(turn),
      onOutput: (_node, message) => this.#noteAnswer(message),
      onSent: (_node, flights) => this.hold(flights),
    });
  }

  get skewed(): readonly string[] {
    return this.ids.filter((id) => this.clockOf(id).isSkewed);
  }

  get summary(): SmallRun {
    const { ids, calls, world } = this;
    const views = new Map(ids.map((id) => [id, this.viewOf(id)]));
    const dead = new Set(ids.filter((id) => !world.isAlive(id)));
    return { surprises: [], places: [], calls, views, dead, log: world.log, isEndless: false };
  }

  /** What the clients of a node see. */
  viewOf(id: string): Body {
    if (this.#view !== undefined && this.world.isAlive(id)) this.#views.set(id, this.world.peek(id, this.#view) ?? {});
    return this.#views.get(id) ?? {};
  }

  /** Takes the messages that a node has sent to nodes. */
  protected abstract hold(flights: readonly Flight[]): void;

  /** Notes a client's request, and returns its message, which has not moved yet. */
  protected call(client: string, node: string, body: Body): { readonly call: PlayedCall; readonly flight: Flight } {
    const { world } = this;
    const call = { client, node, body, view: this.viewOf(node), sentUs: world.nowUs, answer: null, answeredUs: null };
    this.calls.push(call);
    return { call, flight: world.depart({ src: client, dest: node, body }, client) };
  }

  protected crash(node: string): void {
    this.viewOf(node);
    this.world.crash(node);
  }

  protected clockOf(node: string): HandClock {
    const clock = this.#clocks.get(node);
    if (clock === undefined) throw new RangeError(`There is no node ${node}.`);
    return clock;
  }

  #noteAnswer({ dest, body }: Message): void {
    if (body.in_reply_to === undefined) return;
    const call = this.calls.findLast((each) => each.client === dest && each.body.msg_id === body.in_reply_to);
    if (call?.answer === null) Object.assign(call, { answer: body, answeredUs: this.world.nowUs });
  }
}
