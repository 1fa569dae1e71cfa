/** An agent as the controller sees it: its process, and the channel to it. */

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { Socket } from "node:net";
import { createInterface, type Interface } from "node:readline";
import { platform } from "../../../device/board/platform.ts";
import { stringifyExact } from "../../../device/node/exact-json.ts";
import { BenchFailure, type Sites } from "../../base/bench.ts";
import { inTime } from "../../base/in-time.ts";
import { patient } from "../../base/patience.ts";
import { UserError } from "../../base/shell.ts";
import { capitalized } from "../../base/words.ts";
import { Channel } from "./channel.ts";
import {
  type AgentPayload,
  type CommonSetup,
  type ControllerPayload,
  contactMsMax,
  type Echo,
  type Greeting,
  parsePayload,
} from "./payloads.ts";

/** The board of an agent, and the receivers of its records. */
export type RemoteAgentParts = {
  readonly board: string;
  /** What it runs, for messages, such as "the program". */
  readonly what: string;
  readonly sites: Sites;
  nowUs(): number;
  onLine(line: string): void;
  /** Its records are no longer complete, or their times no longer certain. */
  onLoss(reason: string): void;
};

/** A board that refuses its work, which no retry changes. */
export class AgentRefusal extends UserError {}

/** The greeting follows the transfer of up to 64 MiB to an SD card. */
const greetingMsMax = 120_000;
/** An agent on this machine cannot be cut off, but may have many files to remove. */
const exitMsMax = { remote: 3_000, local: 60_000 };

/** One agent, from its greeting until `detach` or the end of its process. */
type Link = { readonly channel: Channel; contactUs: number; echo: Echo | null };

/** Starts the agents of one board, one at a time. */
export class RemoteAgent {
  readonly #parts: RemoteAgentParts;
  #process: { readonly child: ChildProcessWithoutNullStreams; readonly ended: Promise<true> } | null = null;
  #link: Link | null = null;

  constructor(parts: RemoteAgentParts) {
    this.#parts = parts;
  }

  /** The channel to an agent that may have further records; `null` without one. Its owner calls `tick` regularly. */
  get channel(): Channel | null {
    return this.#link?.channel ?? null;
  }

  /** Whether orders reach the agent now. On this machine they always do, however busy it is. */
  get isInReach(): boolean {
    const { sites, nowUs } = this.#parts;
    if (this.#link === null || this.#link.echo === null) return false;
    return sites.remote === null || nowUs() - this.#link.contactUs < contactMsMax * 1_000;
  }

  /** Starts an agent, and returns its greeting. @throws {UserError} if it does not start */
  async launch<Greeted extends Greeting>(setup: CommonSetup): Promise<Greeted> {
    const { board, what, sites, onLoss } = this.#parts;
    const [program = "", ...args] = await sites.install(board, setup.run);
    // Ctrl-C must reach only the controller, which still needs the records.
    const child = spawn(program, args, platform.ownGroup);
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      errors = (errors + text).slice(-300);
    });
    child.stdin.on("error", () => undefined).write(`${stringifyExact(setup)}\n`);
    const ended = new Promise<true>((resolve) =>
      child.once("close", () => resolve(true)).once("error", () => resolve(true)),
    );
    this.#process = { child, ended };
    const lines = createInterface({ input: child.stdout });
    // A login script on a board may print lines of its own.
    const greeted = new Promise<string>((resolve) =>
      lines.on("line", (line) => line.startsWith('{"problem"') && resolve(line)),
    );
    const line = await inTime(Promise.race([greeted, ended]), patient(greetingMsMax));
    const lastWords = () => errors.trim().replaceAll(/\s+/g, " ") || "no reason is known";
    if (typeof line !== "string") {
      await this.close();
      throw new BenchFailure(`${capitalized(what)} could not be set up on ${board}: ${lastWords()}`);
    }
    const greeting: Greeted = JSON.parse(line);
    if (greeting.problem !== null) throw new AgentRefusal(`${board} ${greeting.problem}`);
    const link = this.#connect(setup.run, child, lines);
    void ended.then(() => {
      if (this.#link !== link) return;
      this.#link = null;
      onLoss(`The process that runs ${what} on ${board} has ended, with its last records: ${lastWords()}.`);
    });
    return greeting;
  }

  /** Expects nothing further of the agent. */
  detach(): void {
    this.#link = null;
  }

  /** Ends the agent's input, and so the agent. Returns false if it is cut off: SSH then delivers the end after the heal. */
  async close(): Promise<boolean> {
    const process = this.#process;
    this.#process = null;
    this.#link = null;
    if (process === null) return true;
    const { child, ended } = process;
    child.stdin.end();
    if (await inTime(ended, this.#parts.sites.remote === null ? exitMsMax.local : exitMsMax.remote)) return true;
    child.unref();
    for (const stream of child.stdio) if (stream instanceof Socket) stream.unref();
    return false;
  }

  #connect(run: string, child: ChildProcessWithoutNullStreams, lines: Interface): Link {
    const { board, sites, nowUs, onLine, onLoss } = this.#parts;
    const channel = new Channel((segment) => {
      const payload = JSON.stringify({ run, atUs: nowUs(), echo: link.echo, ...segment } satisfies ControllerPayload);
      if (sites.remote === null) child.stdin.write(`${payload}\n`);
      else sites.remote.send(board, payload);
    }, onLine);
    const link: Link = { channel, contactUs: 0, echo: null };
    const receive = (text: string): void => {
      const payload = parsePayload<AgentPayload>(text, run);
      if (payload === null || this.#link !== link) return;
      link.contactUs = nowUs();
      link.echo = { ownUs: payload.ownUs, receivedUs: link.contactUs };
      if (payload.atUs > link.contactUs + 1_000) {
        onLoss(
          `The clock of ${board} ran ahead of this machine's, so the order of events is uncertain. Was this machine asleep?`,
        );
      }
      channel.receive(payload);
    };
    if (sites.remote === null) lines.on("line", receive);
    else sites.remote.listen(board, receive);
    this.#link = link;
    return link;
  }
}
