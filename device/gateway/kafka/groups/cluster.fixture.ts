/** Three coordinators on one log, in virtual time. Requests and responses pass through the codec. */

import { checkCall } from "../../../client/check-call.ts";
import type { Call, CallOutcome } from "../../../client/client.ts";
import { type Json, parseJson, toAsciiJson } from "../../../json.ts";
import { GroupsMachine, type GroupsRules } from "../../../machine/groups/index.ts";
import type { MachineResult } from "../../../machine/machine.ts";
import type { Standing } from "../../gateway.ts";
import {
  apis,
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  type RequestBody,
  type RequestInput,
  type ResponseBody,
  type ResponseInput,
} from "../codec/index.ts";
import { type Caller, Coordinator, type CoordinatorOptions } from "./index.ts";

/** The requests that a coordinator serves. */
export type Name = Exclude<keyof Coordinator, "disconnected" | "nextWakeUs" | "wake" | "flush">;

type Handlers = {
  [Each in Name]: (request: RequestBody<Each>, caller: Caller<ResponseInput<Each>>, nowUs: number) => void;
};

/** A request's response, once it has one. */
export type Pending<Of extends Name> = { response: ResponseBody<Of> | null };

/** Where and how a request is sent. The defaults are the leader, a new connection and the latest version. */
export type Route = { readonly board?: number; readonly connection?: number; readonly version?: number };

/** A call on its way to the log. */
export type OpenCall = { readonly board: number; readonly call: Call; done: (outcome: CallOutcome) => void };

/** The cluster. */
export class Cluster {
  nowUs = 0;
  leader = 0;
  machine: GroupsMachine;
  roomBytes = Number.POSITIVE_INFINITY;
  /** While this is true, calls stay in `calls` until the test executes them. */
  isLogHeld = false;
  hasTime = true;
  calls: OpenCall[] = [];
  readonly log: Json[] = [];
  readonly warnings: string[] = [];
  readonly topics = new Map([["orders", { id: 7, partitionCount: 4 }]]);
  /** The deposed leaders that are cut off, with their last state. They still act as leaders. */
  readonly cutOff = new Map<number, GroupsMachine>();
  readonly coordinators: readonly Coordinator[];
  readonly #machineRules: GroupsRules | undefined;
  #numbers = 1_000;

  constructor(options: CoordinatorOptions & { readonly machineRules?: GroupsRules } = {}) {
    this.#machineRules = options.machineRules;
    this.machine = new GroupsMachine(options.machineRules);
    this.coordinators = [0, 1, 2].map((board) => this.#create(board, options));
  }

  /** A number that no connection has had. */
  newConnection(): number {
    this.#numbers += 1;
    return this.#numbers;
  }

  send<Of extends Name>(name: Of, body: RequestInput<Of>, route: Route = {}): Pending<Of> {
    const { board = this.leader, connection = this.newConnection(), version = apis[name].last } = route;
    const header = { name, version, correlationId: 1, clientId: "app" };
    const decoded = decodeRequest(encodeRequest(header, body).subarray(4));
    const handlers: Handlers | undefined = this.coordinators[board];
    if (decoded.kind !== "request" || handlers === undefined) throw new Error(`The request ${name} cannot be sent.`);
    const pending: Pending<Of> = { response: null };
    const respond = (response: ResponseInput<Of>): void => {
      if (pending.response !== null) throw new Error(`The request ${name} was answered twice.`);
      pending.response = decodeResponse(header, encodeResponse(header, response).subarray(4));
    };
    const caller = { connection, version, clientId: "app", address: "10.0.0.9", respond };
    handlers[name](decoded.request.body as RequestBody<Of>, caller, this.nowUs);
    this.settle();
    return pending;
  }

  /** Sends a request that must be answered without any time passing. */
  ask<Of extends Name>(name: Of, body: RequestInput<Of>, route: Route = {}): ResponseBody<Of> {
    return answerOf(this.send(name, body, route));
  }

  disconnect(connection: number): void {
    for (const coordinator of this.coordinators) coordinator.disconnected(connection, this.nowUs);
    this.settle();
  }

  /** The next board leads, with the state from a snapshot. */
  failOver({ isCutOff = false } = {}): void {
    if (isCutOff) this.cutOff.set(this.leader, this.machine);
    const items = this.machine.snapshot();
    this.machine = new GroupsMachine(this.#machineRules);
    for (const item of items) this.machine.restore(parseJson(toAsciiJson(item)));
    this.leader = (this.leader + 1) % 3;
    this.cutOff.delete(this.leader);
    this.settle();
  }

  heal(): void {
    this.cutOff.clear();
    this.settle();
  }

  advance(ms: number): void {
    const endUs = this.nowUs + 1_000 * ms;
    for (let wakes = 0; this.nowUs < endUs; wakes += 1) {
      if (wakes > 10_000) throw new Error("A coordinator keeps waking up.");
      this.nowUs = Math.max(this.nowUs, Math.min(endUs, ...this.coordinators.map((each) => each.nextWakeUs())));
      for (const each of this.coordinators) if (this.nowUs >= each.nextWakeUs()) each.wake(this.nowUs);
      this.settle();
    }
  }

  settle(): void {
    for (;;) {
      for (const coordinator of this.coordinators) coordinator.flush(this.nowUs);
      const open = this.isLogHeld ? undefined : this.calls.find(({ board }) => !this.cutOff.has(board));
      if (open === undefined) return;
      this.execute(open);
    }
  }

  /** Lets the log work again. */
  release(): void {
    this.isLogHeld = false;
    this.settle();
  }

  /** Reports an unknown outcome. The call can still be executed. */
  abandon(open: OpenCall): void {
    open.done({ type: "info", error: "No board answered." });
    open.done = () => {};
    this.settle();
  }

  execute(open: OpenCall): MachineResult {
    const { call } = open;
    this.calls = this.calls.filter((other) => other !== open);
    const problem = checkCall(call) ?? (call.kind === "command" ? this.machine.check(call.command) : null);
    if (problem !== null) throw new Error(problem);
    const result = call.kind === "query" ? this.machine.query(call.query) : this.#apply(call.command);
    open.done(result.ok ? { type: "ok", result: result.value } : { type: "fail", error: result.error });
    return result;
  }

  #apply(command: Json): MachineResult {
    const fitted = parseJson(toAsciiJson(this.machine.footprint.fit(command, this.roomBytes)?.command ?? null));
    return this.machine.apply(fitted, { index: this.log.push(fitted), timeMs: 0, client: "" });
  }

  #create(board: number, options: CoordinatorOptions): Coordinator {
    const standing = (): Standing => (board === this.leader || this.cutOff.has(board) ? "leader" : "follower");
    return new Coordinator(
      {
        machine: () => this.cutOff.get(board) ?? this.machine,
        standing,
        createSecret: () => String(this.newConnection()).padStart(32, "0"),
        hasTime: () => this.hasTime,
        warn: (message) => this.warnings.push(message),
        submit: (call, done) => this.calls.push({ board, call, done: (outcome) => done(outcome, this.nowUs) }),
        topic: (name) => this.topics.get(name),
        leader: () => ({ id: this.leader + 1, host: `pi-${this.leader + 1}`, port: 9092 }),
      },
      options,
    );
  }
}

/** The response, which must have arrived. */
export function answerOf<Of extends Name>({ response }: Pending<Of>): ResponseBody<Of> {
  if (response === null) throw new Error("The request is still parked.");
  return response;
}
