/** A learner's node on a board, over all its starts. It runs in real time, also if it acts in turns. */

import { readFileSync } from "node:fs";
import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { Message } from "../../../../device/node/message.ts";
import { orElse } from "../../../base/file-system.ts";
import { EndlessTurn, NodeFailure, Runaway } from "../../programs/failures.ts";
import { type HostTools, ProcessHost } from "../../programs/process/host.ts";
import { messageIds } from "../../programs/process/message-ids.ts";
import type { AgentSetup, Happening, NetworkSetup } from "../protocol.ts";
import { startSecondsDefault } from "../protocol.ts";
import { ipAddressesIn } from "./node-addresses.ts";
import { dataFolder, type Workspace } from "./workspace.ts";

/** What a node reports to its agent. */
export type NodeListener = {
  record(happening: Happening): void;
  /** The messages of one turn, or a single message of a program without turns. */
  send(messages: readonly Message[]): void;
  /** The program has answered `init`. */
  onReady(): void;
  /** The program has failed. If a fault excuses that, kills the node and returns true. */
  isExcused(): boolean;
};

const limitsCheckMs = 500;
const errorBytesMax = 16 << 20;

/** Starts, feeds, pauses and kills the program. A call whose effect already holds changes nothing. */
export class RunningNode {
  /** The state that the program saved last, as JSON. The agent outlives crashes, so it keeps the state in memory. */
  saved: string | null = null;
  /** While its disk completes no write, reading its folders could block this process. */
  isDiskStalled = false;
  /** The field `faults` of an adapter's last `init_ok`. */
  offeredFaults: unknown = null;
  readonly #id: string;
  readonly #ids: readonly string[];
  readonly #workspace: Workspace;
  readonly #network: NetworkSetup | null;
  readonly #initFields: AgentSetup["initFields"];
  readonly #listener: NodeListener;
  readonly #nextMessageId: () => number;
  /** `null` while the node is dead. */
  #host: ProcessHost | null = null;
  #pid: number | null = null;
  /** The first process in the program's namespace, as last seen. `null` again when the node dies. */
  #first: number | null = null;
  #ended = Promise.resolve();
  /** Whether the program acts in turns; `null` until its first answer to `init`. */
  #keepsTurns: boolean | null;
  /** Whether its server leads, by its last report since its start. */
  #leads = false;
  /** What waits for the end of a turn or of a pause: messages, and `null` for the timer. Empty after a kill. */
  #inputs: (Message | null)[] = [];
  /** From each launch until `init` is answered. */
  #isStarting = false;
  #isInTurn = false;
  #isPaused = false;
  #wake: NodeJS.Timeout | undefined;
  #errorBytes = 0;
  #seed = "";

  constructor(
    id: string,
    ids: readonly string[],
    workspace: Workspace,
    { network, initFields }: Pick<AgentSetup, "network" | "initFields">,
    listener: NodeListener,
  ) {
    this.#id = id;
    this.#ids = ids;
    this.#workspace = workspace;
    this.#network = network;
    this.#initFields = initFields;
    // A server runs in real time, and an offer of turns would start it twice.
    this.#keepsTurns = network === null ? null : false;
    this.#listener = listener;
    this.#nextMessageId = messageIds(id, ids);
    setInterval(() => {
      this.#findFirst();
      this.#checkLimits();
      // A pause may have come before the program's first process.
      if (this.#isPaused && this.#isStarting) this.#continue();
    }, limitsCheckMs).unref();
  }

  get isAlive(): boolean {
    return this.#host !== null;
  }

  get leads(): boolean {
    return this.#leads;
  }

  /** See `Workspace.processesOf`. Empty during a start, when they may still be those that set the program up. */
  get processes(): readonly string[] {
    return this.#pid === null || this.#isStarting ? [] : this.#workspace.processesOf(this.#pid);
  }

  /** Resolves when no process of a killed, confined program is left. The first one of its namespace ends last. */
  ended(): Promise<void> {
    return this.#ended;
  }

  start(seed: string): void {
    if (this.isAlive) return;
    this.#listener.record({ kind: "starts" });
    if (this.#network?.kind === "loopback") this.#listener.record({ kind: "bypass", bypass: { way: "connections" } });
    this.#seed = seed;
    this.#leads = false;
    this.#launch();
  }

  kill(): void {
    if (!this.isAlive) return;
    this.#end();
    this.#isPaused = false;
    this.#listener.record({ kind: "dies" });
  }

  /** Stops or continues the program's processes. A turn that has begun ends first, and so does a start without a server. */
  setPaused(isPaused: boolean): void {
    if (!this.isAlive || isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    this.#listener.record({ kind: isPaused ? "pauses" : "resumes" });
    if (this.#network !== null) this.#host?.setHeldUp(isPaused);
    if (!isPaused) this.#signal("SIGCONT");
    this.#continue();
  }

  receive(message: Message | null): void {
    this.#inputs.push(message);
    if (!this.#isPaused) this.#continue();
  }

  #launch(): void {
    const offersTurns = this.#keepsTurns ?? true;
    const id = this.#id;
    const { record, send, onReady } = this.#listener;
    const host: ProcessHost = new ProcessHost(
      { id, ids: this.#ids, saved: this.saved, seed: this.#seed, atMs: nowMs() },
      this.#workspace.command,
      offersTurns,
      {
        log: { follow: (_, errors) => this.#limitErrors(errors) },
        cleanup: { watch: (pid) => this.#setPid(pid), forget: () => this.#setPid(null) },
        nextMessageId: this.#nextMessageId,
        onErrorLine: (_, line) => record({ kind: "error line", line }),
        onSave: (state) => {
          this.saved = state;
        },
        // A confined program has no lasting files elsewhere and no network. Tunnels are the network that faults affect.
        ...(this.#workspace.unconfined !== null && this.#network?.kind !== "tunnels" && { hasFaults: true }),
        ...(this.#network !== null && this.#toolsForServer(this.#network)),
      },
      {
        onHandshake: ({ body }) => {
          if (this.#network !== null) this.offeredFaults = body["faults"] ?? null;
          if (this.#keepsTurns !== null || body.type !== "init_ok") return;
          if (body["turns"] === true) this.#keepsTurns = true;
          else this.#startPlainly();
        },
        onReady: () => {
          if (this.#host !== host) return;
          this.#isStarting = false;
          onReady();
          this.#continue();
        },
        onMessage: (_, message) => send([message]),
        onFailure: (error) => this.#fail(error),
        onBypass: (bypass) => record({ kind: "bypass", bypass }),
        onAnswer: () => undefined,
      },
    );
    this.#host = host;
    this.#isStarting = true;
    this.#turn(host, null);
  }

  #toolsForServer(network: NetworkSetup): Partial<HostTools> {
    const { startSeconds: seconds = startSecondsDefault } = network;
    return {
      initFields: { addresses: ipAddressesIn(network), folder: dataFolder, ...this.#initFields },
      startAllowance: { computing: seconds, working: seconds, waiting: seconds },
      onLeader: (leads) => {
        if (leads !== this.#leads) this.#listener.record({ kind: leads ? "leads" : "follows" });
        this.#leads = leads;
      },
    };
  }

  /** A program that rejects or ignores the offer of turns starts again, with Maelstrom's `init`. */
  #startPlainly(): void {
    this.#keepsTurns = false;
    this.#end();
    this.#launch();
  }

  #continue(): void {
    while (this.#host !== null && !this.#isInTurn) {
      if (this.#isPaused) {
        if (!this.#isStarting || this.#network !== null) this.#signal("SIGSTOP");
        return;
      }
      const input = this.#inputs.shift();
      if (input === undefined) return;
      this.#turn(this.#host, input);
    }
  }

  #turn(host: ProcessHost, message: Message | null): void {
    // Without turns, the host is done as soon as it has written the line.
    const takesTime = this.#keepsTurns !== false;
    this.#isInTurn = takesTime;
    host.turn({ atMs: nowMs(), clockMs: Date.now(), message }, (outcome) => {
      if (!takesTime) return;
      if ("error" in outcome) {
        this.#fail(outcome.error);
        return;
      }
      const { messages, save, wakeMs } = outcome;
      clearTimeout(this.#wake);
      if (typeof save === "string") this.saved = save;
      if (wakeMs !== null) this.#wake = setTimeout(() => this.receive(null), Math.min(wakeMs - nowMs(), 2 ** 30));
      this.#listener.send(messages);
      this.#isInTurn = false;
      this.#continue();
    });
  }

  /** A program that logs too much is not wrong, so it continues, and the rest is discarded. */
  #limitErrors(errors: Readable | null): void {
    errors?.on("data", ({ length }: Buffer) => {
      this.#errorBytes += length;
      if (this.#errorBytes <= errorBytesMax) return;
      errors.removeAllListeners("data").resume();
      this.#listener.record({ kind: "error line", line: `(A board keeps only the first ${errorBytesMax >> 20} MiB.)` });
    });
  }

  #checkLimits(): void {
    const excess = this.#pid === null || this.isDiskStalled ? null : this.#workspace.excess(this.#pid);
    if (excess === null) return;
    this.kill();
    this.#listener.record({ kind: "overrun", reason: `${this.#id} ${excess}.` });
  }

  #fail(error: unknown): void {
    if (!(error instanceof NodeFailure)) throw error;
    if (this.#keepsTurns === null && !(error instanceof EndlessTurn)) {
      this.#startPlainly();
      return;
    }
    if (this.#listener.isExcused()) return;
    this.#end();
    const { message, lastErrors } = error;
    this.#listener.record({ kind: "fails", failure: { message, lastErrors }, isLate: error instanceof Runaway });
  }

  #end(): void {
    this.#findFirst();
    if (this.#first !== null) this.#ended = endOf(this.#first);
    this.#first = null;
    // Processes outside the group would otherwise run until the first one has ended, perhaps after the disk's stall.
    if (this.isDiskStalled) this.#signal("SIGKILL");
    this.#host?.kill();
    this.#host = null;
    this.#inputs = [];
    this.#isInTurn = false;
    clearTimeout(this.#wake);
  }

  /** A host that fails kills its process at once, and then it is too late for this. */
  #findFirst(): void {
    if (this.#pid !== null) this.#first ??= this.#workspace.firstProcessOf(this.#pid);
  }

  #setPid(pid: number | null): void {
    this.#pid = pid;
  }

  #signal(signal: "SIGSTOP" | "SIGCONT" | "SIGKILL"): void {
    if (this.#pid !== null) this.#workspace.signal(this.#pid, signal);
  }
}

async function endOf(pid: number): Promise<void> {
  const status = (): string => orElse(() => readFileSync(`/proc/${pid}/status`, "latin1"), "");
  while (/^State:\s+[^ZX\s]/m.test(status())) await sleep(5);
}

function nowMs(): number {
  return Math.floor(performance.now());
}
