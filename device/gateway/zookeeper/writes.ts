/**
 * Sends the steps of sessions to the leader, batching many sessions into one command.
 *
 * At most one command in flight contains steps of a given session. So they keep their order, although commands may be
 * repeated and overtake each other when the leader changes.
 */

import type { Client, FinishedCall } from "../../client/client.ts";
import { type Json, objectOr } from "../../json.ts";
import type { Applied } from "../../machine/host.ts";
import { type AppliedStep, type Step, stepsMax, type TreeCommand } from "../../machine/tree/index.ts";
import type { Request } from "../../transport/protocol.ts";
import type { GatewayRules } from "./rules.ts";
import type { GatewayLimits } from "./settings.ts";

/** A step to execute, and the callbacks for its result. */
export type Write = {
  /** Called when this board has applied the step. */
  readonly applied: (step: AppliedStep) => void;
  /** Called when it is unknown whether the step takes effect. */
  readonly lost: () => void;
  readonly step: Step;
  /** The estimated size of the step in the log. */
  readonly bytes: number;
};

/** The steps of one session, executed in order. `session` is 0 if they open a new one. */
export type SessionWrites = { readonly session: number; readonly writes: readonly Write[] };

type Command = {
  readonly parts: readonly SessionWrites[];
  readonly json: TreeCommand;
  readonly bytes: number;
  readonly sentUs: number;
  /** The session and number of its request; `null` until it is sent. */
  key: string | null;
  /** The zxid of the first step, if the leader has answered before this board applied the command. */
  zxid: number | null;
};

/** The writes of one gateway. */
export class Writes {
  readonly #client: Client;
  readonly #limits: GatewayLimits;
  readonly #rules: GatewayRules;
  /** The sessions with steps in `#waiting` or in flight. */
  readonly #busy = new Set<number>();
  #waiting: SessionWrites[] = [];
  /** The commands without a local result, in the order of submission. */
  readonly #commands = new Set<Command>();
  readonly #byHandle = new Map<number, Command>();
  /** The commands not sent yet, keyed by their JSON object. */
  readonly #unsent = new Map<Json, Command>();
  readonly #byKey = new Map<string, Command>();

  constructor(client: Client, limits: GatewayLimits, rules: GatewayRules) {
    this.#client = client;
    this.#limits = limits;
    this.#rules = rules;
  }

  /** Whether further steps of this session must wait. */
  isBusy(session: number): boolean {
    return session !== 0 && this.#rules.waitsForCommand(this.#busy.has(session));
  }

  /** Adds steps of a session that is not busy. */
  add(writes: SessionWrites): void {
    this.#busy.add(writes.session);
    this.#waiting.push(writes);
  }

  /** Submits the waiting steps, in as few commands as possible. */
  submit(nowUs: number): void {
    while (this.#waiting.length > 0 && this.#hasRoom()) {
      const parts = this.#takeParts();
      const json = { steps: parts.flatMap(({ writes }) => writes.map(({ step }) => step)) };
      const command: Command = { parts, json, bytes: sum(parts.map(sizeOf)), sentUs: nowUs, key: null, zxid: null };
      this.#commands.add(command);
      this.#unsent.set(json, command);
      this.#byHandle.set(this.#client.submit({ kind: "command", machine: "tree", command: json }, nowUs), command);
    }
  }

  /** Records the session and number of each outgoing request, so that its log entry can be recognized later. */
  sending(requests: readonly Request[]): void {
    for (const request of requests) {
      const command = request.type === "command" ? this.#unsent.get(request.command) : undefined;
      if (request.type !== "command" || command === undefined) continue;
      this.#unsent.delete(request.command);
      command.key = keyOf(request.session, request.request);
      this.#byKey.set(command.key, command);
    }
  }

  /** If the entry contained a command of this gateway, returns its steps in order and ends it; otherwise `null`. */
  take(applied: Applied): { readonly writes: readonly Write[]; readonly sentUs: number } | null {
    if (applied.kind !== "executed") return null;
    const command = this.#byKey.get(keyOf(applied.session, applied.request));
    return command === undefined ? null : { writes: this.#end(command), sentUs: command.sentUs };
  }

  /** Handles the leader's answer. The result counts only when this board applies the entry. */
  finished({ handle, outcome }: FinishedCall): void {
    const command = this.#byHandle.get(handle);
    if (command === undefined) return;
    this.#byHandle.delete(handle);
    if (outcome.type === "ok") command.zxid = firstZxidOf(outcome.result);
    else this.#lose(command);
  }

  /** Reports as lost the commands that this board will never apply, because it received their effect in a snapshot. */
  loseMissed(lastZxid: number): void {
    for (const command of this.#commands) {
      if (command.zxid !== null && command.zxid <= lastZxid) this.#lose(command);
    }
  }

  #hasRoom(): boolean {
    const { commandsMax, inFlightBytesMax } = this.#limits;
    return (
      this.#client.load() < commandsMax && sum(Array.from(this.#commands, ({ bytes }) => bytes)) < inFlightBytesMax
    );
  }

  #takeParts(): readonly SessionWrites[] {
    let bytes = 0;
    let steps = 0;
    let count = 0;
    for (const part of this.#waiting) {
      bytes += sizeOf(part);
      steps += part.writes.length;
      if (count > 0 && (bytes > this.#limits.commandBytesMax || steps > stepsMax)) break;
      count += 1;
    }
    return this.#waiting.splice(0, count);
  }

  #lose(command: Command): void {
    if (this.#commands.has(command)) for (const write of this.#end(command)) write.lost();
  }

  #end(command: Command): readonly Write[] {
    this.#commands.delete(command);
    this.#unsent.delete(command.json);
    if (command.key !== null) this.#byKey.delete(command.key);
    for (const { session } of command.parts) this.#busy.delete(session);
    return command.parts.flatMap(({ writes }) => writes);
  }
}

function sizeOf({ writes }: SessionWrites): number {
  return sum(writes.map(({ bytes }) => bytes));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

function keyOf(session: number, request: number): string {
  return `${session} ${request}`;
}

function firstZxidOf(result: Json): number | null {
  const { zxid } = objectOr(result);
  return typeof zxid === "number" ? zxid : null;
}
