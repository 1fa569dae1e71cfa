/** Connects a learner's node to the other boards and to the controller, and records all that it does. */

import { messageOf } from "../../../../device/errors.ts";
import { parseExact, stringifyExact } from "../../../../device/node/exact-json.ts";
import type { Message } from "../../../../device/node/message.ts";
import type { RunningAgent } from "../../../bench/agents/agent-process.ts";
import type { BoundedClock } from "../../../bench/agents/bounded-clock.ts";
import { ControllerLink } from "../../../bench/agents/controller-link.ts";
import { contactMsMax, parsePayload } from "../../../bench/agents/payloads.ts";
import { awaitReadiness, type ReadinessParts } from "../../clients/readiness.ts";
import {
  type AgentSetup,
  boardClient,
  boardOf,
  type Happening,
  type Order,
  type PeerPayload,
  type StreamLine,
} from "../protocol.ts";
import { Streams } from "../streams.ts";
import { NodeFaults } from "./node-faults.ts";
import { OwnClients, setupProblem } from "./own-clients.ts";
import { RunningNode } from "./running-node.ts";
import { openServicePorts } from "./service-ports.ts";
import type { Workspace } from "./workspace.ts";

/** The board of an agent, and its ways out. Both may lose payloads. */
export type AgentParts = {
  readonly board: string;
  readonly boards: readonly string[];
  readonly workspace: Workspace;
  toBoard(board: string, payload: string): void;
  toController(payload: string): void;
};

/** Brokers accept packets of 1.5 MiB. */
const messageMibMax = 1;
/** The controller keeps all messages in its memory, and so does the agent during a cut. */
const outputMibMax = 64;
const messagesPerSecondMax = 10_000;
const setupUsMax = 30_000_000;

/** The agent of one board. Its caller calls `tick` regularly. */
export class Agent implements RunningAgent {
  readonly link: ControllerLink;
  /** After the order to leave: whether the program's files stay for a successor. */
  #leaving: { readonly keepsFiles: boolean } | null = null;
  readonly #setup: AgentSetup;
  readonly #parts: AgentParts;
  readonly #clock: BoundedClock;
  readonly #node: RunningNode;
  readonly #faults: NodeFaults;
  readonly #clients: OwnClients;
  readonly #streams = new Streams((part) =>
    this.link.channel.write(JSON.stringify({ kind: "stream", part } satisfies StreamLine)),
  );
  /** The messages that wait for the node's first start, or until it is ready after a start; `null` otherwise. */
  #held: (() => void)[] | null = [];
  readonly #counts: { clients: number; messages: number };
  #output = { bytes: 0, sinceMs: 0, messagesSince: 0 };

  constructor(setup: AgentSetup, parts: AgentParts) {
    const { board, boards, workspace, toController } = parts;
    const { run, handover } = setup;
    this.#setup = setup;
    this.#parts = parts;
    this.#counts = { clients: handover.clients, messages: handover.messages };
    this.link = new ControllerLink(run, toController, (line) => this.#carryOut(parseExact(line) as Order));
    this.#clock = this.link.clock;
    this.#node = new RunningNode(board, boards, workspace, setup, {
      record: (happening) => {
        this.record(happening);
        if (happening.kind === "error line") this.#faults.onErrorLine(happening.line);
      },
      send: (messages) => this.#send(messages),
      onReady: () => this.#prepare(),
      isExcused: () => this.#faults.excuses(),
    });
    this.#faults = new NodeFaults(setup, {
      ...parts,
      node: this.#node,
      start: (seed) => this.#start(seed),
      kill: () => this.#kill(),
      record: (happening) => this.record(happening),
    });
    this.#node.saved = handover.saved;
    this.#clients = new OwnClients({
      node: board,
      clock: this.#clock,
      newName: () => {
        this.#counts.clients += 1;
        return boardClient(board, boards, this.#counts.clients);
      },
      send: (request) => this.#request(request),
    });
    this.#faults.queue(() => this.#openServicePorts());
  }

  tick(): void {
    this.link.channel.tick();
    if (this.link.silenceMs < contactMsMax || this.#held !== null) return;
    this.#clients.work((call) => this.record({ kind: "call", call }));
  }

  /** Queues a record for the controller. Returns its time. */
  record(happening: Happening): number {
    const atUs = this.#clock.stamp();
    if (this.#leaving === null) this.link.channel.write(stringifyExact({ ...happening, atUs }));
    return atUs;
  }

  fromBoard(text: string): void {
    const payload = parsePayload<PeerPayload>(text, this.#setup.run);
    if (typeof payload?.message?.dest !== "string") return;
    this.#clock.witness(payload.atUs);
    const { id, message } = payload;
    if (!this.#faults.noise.pass(() => this.#arrive(id, message))) this.record({ kind: "arrived", id, lost: "noise" });
  }

  end(): boolean {
    this.#kill();
    return this.#leaving?.keepsFiles === true;
  }

  /** A node that shares the controller's loopback reaches the forwarders by itself. */
  async #openServicePorts(): Promise<void> {
    const { backing } = this.#setup;
    const { board, workspace } = this.#parts;
    if (backing === null || workspace.namespace === null || workspace.unconfined !== null) return;
    await openServicePorts(workspace.namespace, backing.ports, (socket, to) => this.#streams.open(socket, to)).catch(
      (error: unknown) => {
        const reason = `${board} cannot open the ports of the backing services: ${messageOf(error)}`;
        this.record({ kind: "overrun", reason });
      },
    );
  }

  #start(seed: string): void {
    if (this.#node.isAlive || this.#leaving !== null) return;
    this.#held ??= [];
    this.#node.start(seed);
  }

  async #leave(keepsFiles: boolean): Promise<void> {
    const { disk, clock, overlay } = this.#parts.workspace;
    this.#kill();
    if (keepsFiles && typeof disk !== "string") await disk.close();
    if (keepsFiles) overlay?.close();
    const clockState = clock === null ? {} : { clock: clock.state };
    this.record({
      kind: "left",
      handover: { saved: this.#node.saved, hasFiles: true, ...this.#counts, ...clockState },
    });
    this.#leaving = { keepsFiles };
  }

  #kill(): void {
    this.#held = null;
    this.#node.kill();
    this.#clients.giveUp();
  }

  #carryOut(order: Order): void {
    switch (order.kind) {
      case "act":
        this.#faults.carryOut(order);
        return;
      case "deliver":
        // A request that a cut has delayed must not follow a later one: checks of order rely on that.
        if ((order.requestedAtUs ?? Number.POSITIVE_INFINITY) > this.#clients.lastRequestUs)
          this.#arrive(order.id, order.message);
        else this.record({ kind: "arrived", id: order.id, lost: "cut" });
        return;
      case "drop":
        this.#faults.drop(order.to);
        return;
      case "stock":
        this.#clients.stock = order;
        return;
      case "stream":
        this.#streams.receive(order.part);
        return;
      case "leave":
        this.#faults.queue(() => this.#leave(order.keepsFiles));
        return;
      default:
        order satisfies never;
    }
  }

  /** Sends the workload's setup or readiness request, and then the messages that have waited. */
  #prepare(): void {
    const { setup, readiness } = this.#setup;
    this.#faults.onReady();
    const release = (): void => {
      const held = this.#held ?? [];
      this.#held = null;
      this.record({ kind: "ready", faults: this.#node.offeredFaults });
      for (const deliver of held) deliver();
    };
    if (setup === null) {
      if (readiness === undefined) release();
      else awaitReadiness(this.#readinessParts(readiness), release);
      return;
    }
    this.#clients.ask(setup, setupUsMax, (call) => {
      if (!this.#node.isAlive) return;
      const message = setupProblem(this.#parts.board, call);
      if (message === null) release();
      else this.record({ kind: "fails", failure: { message, lastErrors: [] } });
    });
  }

  #readinessParts({ request, timeoutUs }: NonNullable<AgentSetup["readiness"]>): ReadinessParts {
    // Each start has a list of its own.
    const held = this.#held;
    return {
      ask: (then) => this.#clients.ask(request, timeoutUs, ({ answer }) => then(answer?.body ?? null)),
      after: (delayUs, action) => setTimeout(action, delayUs / 1_000),
      isCurrent: () => this.#node.isAlive && this.#held === held,
    };
  }

  /** A request of a client on this board, which need not wait until the node is ready. */
  #request(message: Message): number {
    const id = this.#newId();
    const atUs = this.record({ kind: "sent", id, by: message.src, message });
    this.#deliver(id, message);
    return atUs;
  }

  /** Records all messages before the first leaves, so that a turn's reports precede everything that the turn causes. */
  #send(messages: readonly Message[]): void {
    const { board, boards, toBoard } = this.#parts;
    const overrun = messages.map((message) => this.#overrunBy(message)).find((each) => each !== null);
    if (overrun !== undefined) {
      this.record({ kind: "overrun", reason: `${board} ${overrun}` });
      this.#kill();
      return;
    }
    const flights = messages.map((message) => ({ id: this.#newId(), message }));
    for (const flight of flights) this.record({ kind: "sent", by: board, ...flight });
    for (const { id, message } of flights) {
      const to = boardOf(message.dest, boards);
      const payload: PeerPayload = { run: this.#setup.run, atUs: this.#clock.stamp(), id, message };
      if (to === board) this.#arrive(id, message);
      else if (to !== undefined && !this.#faults.drops(to)) toBoard(to, stringifyExact(payload));
    }
  }

  #overrunBy(message: Message): string | null {
    const bytes = Buffer.byteLength(stringifyExact(message));
    const nowMs = performance.now();
    const output = this.#output;
    if (nowMs - output.sinceMs > 1_000) Object.assign(output, { sinceMs: nowMs, messagesSince: 0 });
    output.bytes += bytes;
    output.messagesSince += 1;
    if (bytes > messageMibMax << 20)
      return `printed a message of more than ${messageMibMax} MiB, which boards cannot send.`;
    if (output.bytes > outputMibMax << 20)
      return `printed more than the ${outputMibMax} MiB that a board records. Try a shorter run.`;
    if (output.messagesSince <= messagesPerSecondMax) return null;
    return `printed more than ${messagesPerSecondMax} messages in a second. Does a node forward what it has forwarded before?`;
  }

  #arrive(id: string, message: Message): void {
    if (message.dest !== this.#parts.board) {
      this.record({ kind: "arrived", id, lost: null });
      this.#clients.receive(message);
    } else if (this.#held === null) this.#deliver(id, message);
    else this.#held.push(() => this.#deliver(id, message));
  }

  #deliver(id: string, message: Message): void {
    const { isAlive } = this.#node;
    this.record({ kind: "arrived", id, lost: isAlive ? null : "dead receiver" });
    if (isAlive) this.#node.receive(message);
  }

  #newId(): string {
    this.#counts.messages += 1;
    return `${this.#parts.board}/${this.#counts.messages}`;
  }
}
