/** A node whose program is a process. */

import { platform } from "../../../../device/board/platform.ts";
import { ExactNumber, parseExact, stringifyExact } from "../../../../device/node/exact-json.ts";
import type { Body, Message, Turn } from "../../../../device/node/index.ts";
import { isReport } from "../../../../device/node/raft-reports.ts";
import { messagesPerTurnMax } from "../../../../device/node/turns.ts";
import type { TurnTimes, UncheckedLine } from "../../../../device/program/protocol/lines.ts";
import type { BegunTurn, Death, Host, HostStart, TurnInput } from "../../../../sim/nodes/node-host.ts";
import type { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { count } from "../../../base/words.ts";
import type { LogFile } from "../../../bench/local/log-file.ts";
import type { BypassWay } from "../bypass.ts";
import type { ProgramCommand } from "../command.ts";
import { EndlessTurn, NodeFailure, OutsideWorld, obstacleIn } from "../failures.ts";
import type { HostListener } from "../host-listener.ts";
import { parseFileCall } from "./file-call.ts";
import { findFileBypasses, findOpenFiles, findSocketBypasses, type OpenFile } from "./open-resources.ts";
import { parseMessage } from "./parse-message.ts";
import { Supervisor } from "./supervisor.ts";
import { type Allowance, forStart, forTurn, lateServer, lateStart, lateTurn, type Overrun } from "./time-limit.ts";
import type { Transcript } from "./transcript.ts";

/** The dependencies of a process host. */
export type HostTools = {
  readonly log: Pick<LogFile, "follow">;
  readonly cleanup: Pick<CleanupProcess, "watch" | "forget">;
  /** The `id` of the next message to this node. */
  readonly nextMessageId: () => number;
  readonly onErrorLine?: ((node: string, line: string) => void) | undefined;
  readonly transcript?: Transcript | undefined;
  /** Whether a turn ends only after its lines of the log were read. Otherwise a busy machine can move one to a later turn. */
  readonly awaitsLog?: boolean;
  /** Called with each state that a node saves in real time, as the text that its next start must get as `saved`. */
  readonly onSave?: (state: string) => void;
  /** Called when a node reports whether its server leads. */
  readonly onLeader?: (leads: boolean) => void;
  /** Further fields of `init`. */
  readonly initFields?: Body | undefined;
  /** Default: `forStart`. */
  readonly startAllowance?: Allowance | undefined;
  /** Whether the run has faults. The host then looks for bypasses. */
  readonly hasFaults?: boolean;
  /** Called before the program is killed, with the files that it has open outside its own folders. */
  readonly onOpenFiles?: (files: readonly OpenFile[]) => void;
  /** Called before a program is killed whose sockets are not simulated. */
  readonly onKill?: (pids: readonly number[]) => void;
  /** Whether the caller looks for the bypasses of real sockets, since some of those lead to forwarders. */
  readonly hasForwarders?: boolean;
  /** Whether the start and the turns have no time limit, as needed for debugging. */
  readonly isPatient?: boolean;
};

/** The name under which the bench sends `init`. */
export const initiator = "c0";

/** The most characters that a program may print in one turn. */
const turnLengthMax = 64 << 20;

/** A later time means "never", and has no exact number of microseconds. */
const wakeMsMax = Number.MAX_SAFE_INTEGER / 1_000;

type OpenTurn = {
  readonly begun: BegunTurn;
  readonly messages: Message[];
  /** The state of its last `save` line. */
  save?: string;
  /** Whether the node has answered `init` in it. */
  isReady?: boolean;
  /** The earliest time at which the node can be woken next. */
  readonly wakeMsMin: number;
  /** The characters that it has printed. */
  length: number;
  done(outcome: Turn | Death): void;
};

/** Passes messages as lines, and reads what the program prints. */
export class ProcessHost implements Host {
  readonly #start: HostStart;
  readonly #command: ProgramCommand;
  readonly #keepsTurns: boolean;
  readonly #tools: HostTools;
  readonly #listener: HostListener;
  readonly #process: Supervisor;
  #open: OpenTurn | null = null;
  #hasBegun = false;
  /** Whether it has answered `init`. */
  #hasAnswered = false;
  /** Whether the preload for Node.js keeps its turns. */
  #isPreloaded = false;
  #hasThreads = false;
  /** What to call at the end of each delay that goes on, by its id. */
  readonly #delays = new Map<unknown, (() => void) | undefined>();
  /** Set while a lock of the program stands still. */
  #onUnstuck: (() => void) | undefined;
  /** Set if a turn of the preload has timed out while the process was blocked, which need not be an error of the program. */
  #isBlocked = false;
  /** Whether the latest turn has ended with pending operations or delayed goroutines. */
  #isAwaiting = false;
  /** Set when the process is left blocked in a system call, until it is killed. */
  #isStopped = false;

  /** @param keepsTurns Whether the program acts only in turns, and ends each with a line for the bench. */
  constructor(
    start: HostStart,
    command: ProgramCommand,
    keepsTurns: boolean,
    tools: HostTools,
    listener: HostListener,
  ) {
    this.#start = start;
    this.#command = command;
    this.#keepsTurns = keepsTurns;
    this.#listener = listener;
    this.#tools = tools;
    const { log, cleanup, onErrorLine, transcript } = tools;
    const environment = { ...command.environment, ADRIFT_SEED: String(start.seed), ADRIFT_AT: String(start.atMs) };
    this.#process = new Supervisor(start.id, { ...command, environment }, log, cleanup, {
      onLine: (line) => this.#receive(line),
      onErrorLine: (line) => {
        onErrorLine?.(start.id, line);
        transcript?.add({ kind: "print", node: start.id, line });
      },
      onFailure: (failure) =>
        this.#fail(this.#isBlocked ? new OutsideWorld("the program blocks its main thread") : failure),
    });
  }

  /** See `Supervisor.pids`. */
  get pids(): readonly number[] {
    return this.#process.pids;
  }

  turn({ atMs, clockMs, message }: TurnInput, done: (outcome: Turn | Death) => void): void {
    if (this.#isStopped) {
      done({ messages: [], wakeMs: null });
      return;
    }
    const { id } = this.#start;
    const begun = { node: id, isFirst: !this.#hasBegun, message };
    this.#tools.transcript?.add({ kind: "turn", atMs, ...begun });
    const next = begun.isFirst && this.#command.isServer !== true ? this.#init() : message;
    const line = next === null ? null : { ...next, id: this.#tools.nextMessageId() };
    if (begun.isFirst && next !== null) this.#listener.onHandshake?.(next);
    this.#hasBegun = true;
    if (this.#tools.isPatient !== true) this.#setLimit(begun);
    if (!this.#keepsTurns) {
      if (line !== null) this.#process.send(stringifyExact(line));
      done({ messages: [], wakeMs: null });
      return;
    }
    // Time would stand still if a node could answer each wake with another one for the same instant.
    this.#open = { begun, messages: [], wakeMsMin: line === null ? atMs + 1 : 0, length: 0, done };
    const times: TurnTimes = {
      ...(this.#hasThreads && this.#listener.lag?.()),
      ...(this.#command.hasWallClock && { skew: clockMs - atMs }),
      at: atMs,
    };
    this.#process.send(stringifyExact({ ...(line ?? { src: "bench", dest: id, body: { type: "wake" } }), ...times }));
  }

  kill(): void {
    if (this.#tools.hasFaults === true || this.#tools.onOpenFiles !== undefined) this.#inspect();
    this.#process.kill();
    this.#open = null;
  }

  /** A program that keeps turns stands still by itself while it gets none. */
  setPaused(isPaused: boolean): void {
    if (this.#keepsTurns) return;
    const reason = platform.whyNoPause;
    if (reason !== null) this.#noteBypass({ way: "signals", reason });
    else this.#process.signal(isPaused ? "SIGSTOP" : "SIGCONT");
    this.setHeldUp(isPaused);
  }

  /** See `Supervisor.isHeldUp`. */
  setHeldUp(isHeldUp: boolean): void {
    this.#process.isHeldUp = isHeldUp;
  }

  #inspect(): void {
    const { environment, copy } = this.#command;
    const { pids } = this.#process;
    const files = findOpenFiles(
      pids,
      [environment["ADRIFT_DATA"], copy?.top].flatMap((folder) => folder ?? []),
    );
    this.#tools.onOpenFiles?.(files);
    if (!this.#isPreloaded) this.#tools.onKill?.(pids);
    if (this.#tools.hasFaults !== true) return;
    const ofSockets = this.#tools.hasForwarders === true ? [] : findSocketBypasses(pids);
    for (const way of [...ofSockets, ...findFileBypasses(files, this.#isPreloaded)]) this.#noteBypass(way);
  }

  #setLimit(begun: BegunTurn): void {
    const explain = (overrun: Overrun) => {
      this.#isBlocked = this.#isPreloaded && overrun.activity === "waiting";
      if (this.#command.isAdapter === true) return lateServer(begun.node, overrun);
      return this.#hasAnswered || this.#command.isServer === true
        ? lateTurn(begun, overrun)
        : lateStart(begun.node, overrun);
    };
    if (begun.isFirst) this.#process.setLimit(this.#tools.startAllowance ?? forStart, explain);
    else if (this.#keepsTurns) this.#process.setLimit(forTurn, explain);
  }

  #init(): Message {
    const { id, ids, saved, seed } = this.#start;
    const state = typeof saved === "string" ? parseExact(saved) : null;
    // A program that has never saved gets Maelstrom's plain `init`.
    const additions = this.#keepsTurns ? { turns: true, seed, saved: state } : state === null ? {} : { saved: state };
    const body = { type: "init", msg_id: 1, node_id: id, node_ids: ids, ...additions, ...this.#tools.initFields };
    return { src: initiator, dest: id, body };
  }

  #receive(line: string): void {
    const { id } = this.#start;
    const message = this.#excessAfter(line) ?? parseMessage(id, line, this.#command);
    if (message instanceof NodeFailure) this.#fail(message);
    else if (message.dest === "bench" && !isReport(message)) this.#receiveForBench(message.body as UncheckedLine);
    else if (message.dest === initiator) this.#begin(message);
    else this.#forward(message);
  }

  #forward(message: Message): void {
    const { id } = this.#start;
    this.#tools.transcript?.add({ kind: "output", node: id, message });
    if (this.#keepsTurns) this.#open?.messages.push(message);
    else this.#listener.onMessage(id, message);
  }

  #excessAfter(line: string): EndlessTurn | null {
    const open = this.#open;
    if (open === null) return null;
    open.length += line.length;
    if (open.length <= turnLengthMax && open.messages.length < messagesPerTurnMax) return null;
    return new EndlessTurn(
      open.begun,
      `it has printed ${count(open.messages.length, "message")}, with ${open.length >> 20} MiB`,
    );
  }

  #begin(message: Message): void {
    const { body: answer } = message;
    this.#hasAnswered = true;
    if (!this.#keepsTurns) this.#process.clearLimit();
    this.#listener.onHandshake?.(message);
    this.#hasThreads = this.#keepsTurns && answer["threads"] === true;
    if (this.#hasThreads) this.#listener.onThreads?.(answer["delays"] === true);
    if (this.#open !== null) this.#open.isReady = answer.type === "init_ok";
    if (answer.type === "init_ok") this.#listener.onReady(this.#start.id);
    else
      this.#fail(
        new NodeFailure(`${this.#start.id} answered "init" with ${stringifyExact(answer)}, not with "init_ok".`),
      );
  }

  /** Handles a line for the bench itself. */
  #receiveForBench(body: UncheckedLine): void {
    const obstacle = obstacleIn(body);
    if (obstacle !== null) this.#fail(obstacle);
    if (body.type === "turns") this.#isPreloaded = true;
    if (body.type === "caveat") this.#listener.onCaveat?.(String(body.caveat));
    if (body.type === "stuck") this.#noteStuck(body);
    if (body.type === "save") this.#save(body);
    if (body.type === "file") this.#noteFileCall(body);
    if (body.type === "socket" && this.#isPreloaded)
      this.#open?.messages.push({ src: this.#start.id, dest: "bench", body });
    if (body.type === "leader") this.#noteLeader(body);
    if (body.type === "delay" && this.#hasThreads) this.#noteDelay(body);
    if (body.type !== "turn") return;
    this.#noteAwaiting((this.#isPreloaded || this.#hasThreads) && body.awaits === true);
    const wake: unknown = body.wake ?? null;
    const askedMs = wake instanceof ExactNumber ? Number(wake.text) : wake;
    if (askedMs !== null && typeof askedMs !== "number") {
      const text = `${this.#start.id} ended a turn with the "wake" ${stringifyExact(askedMs)}. It must be a time in ms, or null.`;
      this.#fail(new NodeFailure(text));
      return;
    }
    const { messages = [], wakeMsMin = 0 } = this.#open ?? {};
    // `at` is a whole number, so a timer is due only at the next one.
    const wakeMs = askedMs === null || askedMs > wakeMsMax ? null : Math.max(wakeMsMin, Math.ceil(askedMs));
    // The state is saved as a text, so that its numbers keep their digits.
    const save = "save" in body ? stringifyExact(body.save) : this.#open?.save;
    this.#end({ messages, wakeMs, ...(save !== undefined && { save }) });
  }

  /** A stop ends the turn, so that what the program has printed before it still leaves. */
  #noteFileCall(body: Body): void {
    const [call, open] = [parseFileCall(body), this.#open];
    if (call === null || open === null) return;
    this.#isStopped = this.#listener.onFileCall?.(this.#start.id, call) === false;
    if (!this.#isStopped) {
      this.#process.send("");
      return;
    }
    // Even a synchronous handler is unfinished now, and may have reported what it had yet to store.
    this.#noteAwaiting(true);
    this.#end({ messages: open.messages, wakeMs: null, ...(open.save !== undefined && { save: open.save }) });
  }

  #noteBypass(way: BypassWay): void {
    this.#listener.onBypass?.({ node: this.#start.id, ...way });
  }

  #noteAwaiting(isAwaiting: boolean): void {
    if (isAwaiting !== this.#isAwaiting) this.#listener.onAwait?.(this.#start.id, isAwaiting);
    this.#isAwaiting = isAwaiting;
  }

  #noteDelay({ id, place, before, over }: UncheckedLine): void {
    if (over === true) {
      this.#delays.get(id)?.();
      this.#delays.delete(id);
      return;
    }
    this.#delays.set(
      id,
      this.#listener.onDelay?.({ node: this.#start.id, place: String(place), before: String(before) }),
    );
  }

  #noteStuck({ waits }: UncheckedLine): void {
    this.#onUnstuck?.();
    const text = `A lock of ${this.#start.id} stood still for over 10 s, until its process was ended. Is that a deadlock? ${waits}`;
    this.#onUnstuck = waits ? this.#listener.onStuck?.(text) : undefined;
  }

  #noteLeader({ leads }: UncheckedLine): void {
    const { onLeader } = this.#tools;
    if (onLeader === undefined) return;
    if (typeof leads === "boolean") onLeader(leads);
    else this.#fail(new NodeFailure(`${this.#start.id} sent bench "leader", whose "leads" must be true or false.`));
  }

  /** Lines are read in order, so the state is safe before any later message leaves. */
  #save(body: UncheckedLine): void {
    if (!("state" in body)) this.#fail(new NodeFailure(`${this.#start.id} sent bench "save" without a "state".`));
    else if (this.#open === null) this.#tools.onSave?.(stringifyExact(body.state));
    else this.#open.save = stringifyExact(body.state);
  }

  #end(outcome: Turn | Death): void {
    const turn = this.#open;
    this.#open = null;
    this.#process.clearLimit();
    if (turn !== null) this.#tools.transcript?.turns.push({ outcome, isReady: turn.isReady === true });
    // Standard error is another pipe. One more poll reads this turn's lines from it, before the next turn can add any.
    if (this.#tools.awaitsLog === true) setImmediate(() => setImmediate(() => this.#report(turn, outcome)));
    else this.#report(turn, outcome);
  }

  #report(turn: OpenTurn | null, outcome: Turn | Death): void {
    try {
      turn?.done(outcome);
    } catch (error) {
      // Handling the program's output failed, which ends the run.
      this.#listener.onFailure(error instanceof Error ? error : new Error(String(error)));
    }
    this.#listener.onAnswer();
  }

  #fail(error: Error): void {
    if (error instanceof NodeFailure) error.of(this.#start.id);
    this.#tools.transcript?.add({ kind: "failure", node: this.#start.id, problem: error.message });
    this.#process.kill();
    if (this.#open === null) this.#listener.onFailure(error);
    else this.#end({ error });
  }
}
