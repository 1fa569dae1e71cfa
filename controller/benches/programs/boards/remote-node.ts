/** A learner's node on a board, as the controller sees it: the process of its agent, and the channel to it. */

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { Socket } from "node:net";
import { createInterface } from "node:readline";
import { platform } from "../../../../device/board/platform.ts";
import { parseExact, stringifyExact } from "../../../../device/node/exact-json.ts";
import { BenchFailure } from "../../../bench.ts";
import { inTime } from "../../../in-time.ts";
import { UserError } from "../../../shell.ts";
import { Channel } from "./channel.ts";
import {
  type AgentGreeting,
  type AgentPayload,
  type AgentSetup,
  type BoardRecord,
  type ControllerPayload,
  contactMsMax,
  type Echo,
  type Handover,
  type Order,
  parsePayload,
} from "./protocol.ts";
import type { Sites } from "./sites.ts";

/** What the nodes of a trial share. */
export type RemoteParts = {
  readonly sites: Sites;
  nowUs(): number;
  onRecord(board: string, record: BoardRecord): void;
  /** The node's records are no longer complete, or their times no longer certain. */
  onLoss(reason: string): void;
};

/** A board that refuses the program, which no retry changes. */
export class ProgramRefused extends UserError {}

/** The greeting follows the transfer of up to 64 MiB to an SD card. */
const greetingMsMax = 120_000;
const exitMsMax = 3_000;
const noHandover: Handover = { saved: null, hasFiles: false, clients: 0, messages: 0 };

/** One agent, from its greeting until it has handed over. */
type Link = { readonly channel: Channel; contactUs: number; echo: Echo | null; isConnected: boolean };

/** Starts the agents of one board, one after each power cut. */
export class RemoteNode {
  readonly name: string;
  readonly #setup: Omit<AgentSetup, "handover">;
  readonly #parts: RemoteParts;
  #process: { readonly child: ChildProcessWithoutNullStreams; readonly ended: Promise<true> } | null = null;
  #link: Link | null = null;
  #handover = noHandover;

  constructor(name: string, setup: Omit<AgentSetup, "handover">, parts: RemoteParts) {
    this.name = name;
    this.#setup = setup;
    this.#parts = parts;
  }

  /** Whether an agent may have records that have not arrived yet. */
  get hasAgent(): boolean {
    return this.#link !== null;
  }

  /** Whether orders reach the agent now. On this machine they always do, however busy it is. */
  get isInReach(): boolean {
    if (this.#link === null || this.#link.echo === null) return false;
    return !this.#setup.isRemote || this.#parts.nowUs() - this.#link.contactUs < contactMsMax * 1_000;
  }

  /** Whether the agent reaches the controller and the inboxes of all boards. */
  get isConnected(): boolean {
    return this.isInReach && this.#link?.isConnected === true;
  }

  get hasAllOrders(): boolean {
    return this.#link?.channel.isDrained ?? true;
  }

  /** Starts an agent. Returns why it does not confine the program, or `null`. @throws {UserError} if it does not start */
  async launch(): Promise<string | null> {
    const { name } = this;
    const [program = "", ...args] = await this.#parts.sites.install(name, this.#setup.run);
    // Ctrl-C must reach only the controller, which still needs the records.
    const child = spawn(program, args, platform.ownGroup);
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      errors = (errors + text).slice(-300);
    });
    child.stdin.on("error", () => undefined).write(`${stringifyExact({ ...this.#setup, handover: this.#handover })}\n`);
    const ended = new Promise<true>((resolve) =>
      child.once("close", () => resolve(true)).once("error", () => resolve(true)),
    );
    this.#process = { child, ended };
    const lines = createInterface({ input: child.stdout });
    // A login script on a board may print lines of its own.
    const greeted = new Promise<string>((resolve) =>
      lines.on("line", (line) => line.startsWith('{"problem"') && resolve(line)),
    );
    const greeting = await inTime(Promise.race([greeted, ended]), greetingMsMax);
    const lastWords = () => errors.trim().replaceAll(/\s+/g, " ") || "no reason is known";
    if (typeof greeting !== "string") {
      await this.close();
      throw new BenchFailure(`The program could not be set up on ${name}: ${lastWords()}`);
    }
    const { problem, unconfined }: AgentGreeting = JSON.parse(greeting);
    if (problem !== null) throw new ProgramRefused(`${name} ${problem}`);
    const link = this.#connect(child, (receive) => lines.on("line", receive));
    void ended.then(() => {
      if (this.#link !== link) return;
      this.#link = null;
      this.#parts.onLoss(
        `The process that runs the program on ${name} has ended, with its last records: ${lastWords()}.`,
      );
    });
    return unconfined;
  }

  /** Sends an order. It waits while the board is cut off, and is lost while the board has no agent. */
  order(order: Order): void {
    if (order.kind === "eraseCard") this.#handover = { ...this.#handover, saved: null, hasFiles: false };
    this.#link?.channel.write(stringifyExact(order));
  }

  tick(): void {
    this.#link?.channel.tick();
  }

  /** Ends the agent's input, and so the agent. Returns false if it is cut off: SSH then delivers the end after the heal. */
  async close(): Promise<boolean> {
    const process = this.#process;
    this.#process = null;
    this.#link = null;
    if (process === null) return true;
    const { child, ended } = process;
    child.stdin.end();
    if (await inTime(ended, exitMsMax)) return true;
    child.unref();
    for (const stream of child.stdio) if (stream instanceof Socket) stream.unref();
    return false;
  }

  #connect(child: ChildProcessWithoutNullStreams, readLines: (receive: (line: string) => void) => void): Link {
    const { name } = this;
    const { run } = this.#setup;
    const { sites, nowUs, onLoss } = this.#parts;
    const channel = new Channel(
      (segment) => {
        const payload = JSON.stringify({ run, atUs: nowUs(), echo: link.echo, ...segment } satisfies ControllerPayload);
        if (sites.remote === null) child.stdin.write(`${payload}\n`);
        else sites.remote.send(name, payload);
      },
      (line) => this.#take(link, parseExact(line) as BoardRecord),
    );
    const link: Link = { channel, contactUs: 0, echo: null, isConnected: false };
    const receive = (text: string): void => {
      const payload = parsePayload<AgentPayload>(text, run);
      if (payload === null || this.#link !== link) return;
      link.contactUs = nowUs();
      link.echo = { ownUs: payload.ownUs, receivedUs: link.contactUs };
      if (payload.atUs > link.contactUs + 1_000) {
        onLoss(
          `The clock of ${name} ran ahead of this machine's, so the order of events is uncertain. Was this machine asleep?`,
        );
      }
      channel.receive(payload);
    };
    if (sites.remote === null) readLines(receive);
    else sites.remote.listen(name, receive);
    this.#link = link;
    return link;
  }

  #take(link: Link, record: BoardRecord): void {
    if (record.kind === "connection") link.isConnected = record.isUp;
    if (record.kind === "left") {
      this.#handover = record.handover;
      this.#link = null;
    }
    this.#parts.onRecord(this.name, record);
  }
}
