/** The clients of a stage that send many requests, one at a time, and repeat a request with the same `msg_id`. */

import type { Body, Message } from "../../../device/node/message.ts";
import { answerText } from "../../check/raft/commands.ts";
import { rules } from "../../check/raft/rules.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { readAnswer } from "../clients/clients.ts";
import type { Load } from "../clients/load.ts";
import { linearizableStore } from "../plan/workloads/registers.ts";
import type { Traffic } from "../world/traffic.ts";
import {
  type Asked,
  elect,
  limitUsOf,
  pause,
  requestText,
  type StageContext,
  stall,
  until,
  type Waiting,
} from "./progress.ts";

/** A request over all its copies. `call` has the reply to the latest copy, and `node` is that copy's receiver. */
type Request = Asked & {
  readonly client: string;
  readonly id: number;
  readonly body: Body;
  readonly invokedAtUs: number;
  /** Whether the story has this request. Those that only lengthen the log are left out. */
  readonly isNoted: boolean;
  node: string;
  missesAnswers: boolean;
};

type SessionParts = { readonly traffic: Traffic; readonly load: Load; note(text: string): void; wake(): void };

/** The next number has one more digit. Long numbers also make a table of all requests outgrow the limit for saved state. */
const firstId = 999_999;
const unreadKey = 3;
const firstCounterKey = 4;
const patienceUsMin = 1_000_000;
/** Keeps the nodes' messages well below the limit for a flood. */
const requestEveryUs = 1_000;
const overlappingMax = 8;

/** All such clients of one run. However often a request is sent, it is one call. */
export class Sessions {
  readonly #scene: StageContext;
  readonly #parts: SessionParts;
  /** By client. */
  readonly #latest = new Map<string, Request>();
  readonly #open = new Set<Request>();
  /** The noted requests that have their answer, oldest first. */
  readonly #answered: Request[] = [];
  /** By key: the last value that was requested. */
  readonly #values = new Map<number, number>();

  constructor(scene: StageContext, parts: SessionParts) {
    this.#scene = scene;
    this.#parts = parts;
  }

  /** Sends a request whose client misses all answers until `retry`. */
  askInVain(node: string, body: Body): Asked {
    const request = this.#begin(body, true);
    this.#send(request, node);
    return request;
  }

  /** Sends those requests again. Their clients still miss the answers. */
  resend(node: string): void {
    for (const request of this.#open) if (request.missesAnswers) this.#send(request, node);
  }

  /** Repeats all open requests until they are answered. @throws {Stall} */
  *retry(): Waiting {
    for (const request of this.#open) request.missesAnswers = false;
    yield* this.insist();
  }

  /** Delivers copies of answered requests, the oldest first. */
  deliverStale(node: string): void {
    for (const request of this.#answered) {
      this.#parts.note(`A late copy of ${textOf(request)} from ${request.client} arrives at ${node}.`);
      this.#carry(request, node);
    }
  }

  /** Sends writes, and gives each up at once. */
  *abandon(node: string, writes: number): Waiting {
    for (let sent = 0; sent < writes; sent += 1) {
      const request = this.#begin({ type: "write", key: unreadKey, value: this.#nextValue(unreadKey) }, false);
      this.#send(request, node);
      yield* pause(this.#scene.world, requestEveryUs);
      // In a history, a name cannot be used again after an unknown outcome.
      const client = `${request.client}/${request.id}`;
      if (this.#open.delete(request)) this.#parts.load.calls.push({ ...this.#unanswered(request), client });
    }
  }

  /** Sends a write without waiting for its answer, unless many are open already. `insist` waits for all. */
  overlap(node: string): void {
    if (this.#waiting().length >= overlappingMax) return;
    this.#send(this.#begin({ type: "write", key: unreadKey, value: this.#nextValue(unreadKey) }, false), node);
  }

  /**
   * Raises counters by swaps, so that all later ones fail on a node that has skipped one. Returns false if a fault
   * prevents it. @throws {Stall}
   */
  *count(counters: number): Waiting<boolean> {
    if (!(yield* this.insist())) return false;
    for (let key = firstCounterKey; key < firstCounterKey + counters; key += 1) {
      const to = this.#nextValue(key);
      this.#begin(to === 0 ? { type: "write", key, value: to } : { type: "cas", key, from: to - 1, to }, false);
    }
    yield* pause(this.#scene.world, counters * requestEveryUs);
    return yield* this.insist();
  }

  /** Asks the majority's leader until no client waits for an answer. Returns false if a fault prevents that. */
  *insist(): Waiting<boolean> {
    const scene = this.#scene;
    const { world, network, view } = scene;
    const sinceUs = world.nowUs;
    const waiting = () => this.#waiting();
    for (let [first] = waiting(); first !== undefined; [first] = waiting()) {
      if (world.nowUs - sinceUs >= limitUsOf(scene)) {
        if (network.isDisturbed) return false;
        const last = `${first.node} gave ${answerText(first.call ?? this.#unanswered(first))}`;
        const what = `${first.client} sent the leader ${textOf(first)} again and again. At last, ${last}`;
        throw stall(scene, "clients are answered", what, first.isNoted ? rules.answerAgain : rules.replicate);
      }
      const leader = yield* elect(scene);
      if (leader === undefined) return false;
      for (const request of waiting()) this.#send(request, leader);
      const patienceUs = Math.max(patienceUsMin, 2 * view.timeoutUs, Math.round((world.nowUs - sinceUs) / 4));
      yield* until(
        world,
        () => waiting().length === 0,
        () => patienceUs,
      );
    }
    return true;
  }

  #waiting(): readonly Request[] {
    return [...this.#open].filter(({ missesAnswers }) => !missesAnswers);
  }

  #begin(body: Body, isNoted: boolean): Request {
    const { world } = this.#scene;
    // A call that begins at the instant of an answer would count as concurrent with that call.
    const isOver = (each: Request) => !this.#open.has(each) && each.call?.completedAtUs !== world.nowUs;
    const previous = [...this.#latest.values()].find(isOver);
    const client = previous?.client ?? this.#parts.load.newClient();
    const id = previous === undefined ? firstId : previous.id + 1;
    const unsent = { node: "", call: null, missesAnswers: isNoted };
    const request = { client, id, body, invokedAtUs: world.nowUs, isNoted, ...unsent };
    world.attach(client, (message) => this.#receive(request, message));
    this.#latest.set(client, request);
    this.#open.add(request);
    return request;
  }

  #send(request: Request, node: string): void {
    const again = request.node === "" ? "" : " again";
    if (request.isNoted) this.#parts.note(`${request.client} sends ${node} ${textOf(request)}${again}.`);
    request.node = node;
    request.call = null;
    this.#carry(request, node);
  }

  #carry({ client, body, id }: Request, node: string): void {
    const message = { src: client, dest: node, body: { ...body, msg_id: id } };
    this.#parts.traffic.fromClient(this.#scene.world.depart(message, client));
  }

  #receive(request: Request, message: Message): void {
    if (!this.#open.has(request) || message.body.in_reply_to !== request.id) return;
    const { gaveUpAtUs: completedAtUs, ...sent } = this.#unanswered(request);
    const call = { ...sent, ...readAnswer(linearizableStore, request.body, message), completedAtUs };
    const { client, isNoted, missesAnswers } = request;
    request.call = call;
    if (isNoted) this.#parts.note(`${client} ${missesAnswers ? "misses" : "gets"} the answer: ${answerText(call)}.`);
    this.#parts.wake();
    // A refusal concerns only one copy.
    if (missesAnswers || call.outcome !== "ok") return;
    this.#open.delete(request);
    this.#parts.load.calls.push(call);
    if (isNoted) this.#answered.push(request);
  }

  #unanswered({ client, node, body, invokedAtUs }: Request): Call & { readonly gaveUpAtUs: number } {
    const end = { answer: null, completedAtUs: null, gaveUpAtUs: this.#scene.world.nowUs };
    return { client, node, request: body, invokedAtUs, isFinal: false, outcome: "info", ...end };
  }

  #nextValue(key: number): number {
    const value = (this.#values.get(key) ?? -1) + 1;
    this.#values.set(key, value);
    return value;
  }
}

function textOf({ body }: Request): string {
  return `"${requestText(body)}"`;
}
