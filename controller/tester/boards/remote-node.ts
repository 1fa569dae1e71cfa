/** A learner's node on a board, as the controller sees it. */

import { parseExact, stringifyExact } from "../../../device/node/exact-json.ts";
import { RemoteAgent, type RemoteAgentParts } from "../../bench/agents/remote-agent.ts";
import type { ActionOrder, AgentGreeting, AgentSetup, BoardRecord, Handover, Order, StreamLine } from "./protocol.ts";
import { Streams } from "./streams.ts";

/** What the nodes of a run share. */
export type RemoteParts = Pick<RemoteAgentParts, "sites" | "nowUs" | "onLoss"> & {
  onRecord(board: string, record: BoardRecord): void;
};

const noHandover: Handover = { saved: null, hasFiles: false, clients: 0, messages: 0 };

/** Starts the agents of one board, one after each power cut. */
export class RemoteNode {
  readonly name: string;
  readonly #setup: Omit<AgentSetup, "handover">;
  readonly #agent: RemoteAgent;
  /** The present agent's connections to backing services. */
  readonly #streams: Streams;
  /** Whether the present agent has reported that it reaches all inboxes. */
  #reachesInboxes = false;
  #handover = noHandover;
  /** The actions that the present agent has not completed yet. */
  #openActions = 0;
  /** The nodes to which its board drops all packets. A new agent must do so too. */
  readonly #dropped = new Set<string>();
  /** The latest order of each kind whose effect lasts, for the same reason. */
  readonly #conditions = new Map<string, ActionOrder>();

  constructor(name: string, setup: Omit<AgentSetup, "handover">, { onRecord, ...parts }: RemoteParts) {
    this.name = name;
    this.#setup = setup;
    const forwarders = setup.backing?.ports.map(({ to }) => to);
    this.#streams = new Streams((part) => this.order({ kind: "stream", part }), forwarders);
    const onLine = (line: string): void => {
      const record = parseExact(line) as BoardRecord | StreamLine;
      if (record.kind === "stream") {
        this.#streams.receive(record.part);
        return;
      }
      if (record.kind === "connection") this.#reachesInboxes = record.isUp;
      if (record.kind === "acted") this.#openActions -= 1;
      if (record.kind === "left") {
        this.#handover = record.handover;
        this.#agent.detach();
      }
      onRecord(name, record);
    };
    this.#agent = new RemoteAgent({ ...parts, board: name, what: "the program", onLine });
  }

  /** Whether an agent may have records that have not arrived yet. */
  get hasAgent(): boolean {
    return this.#agent.channel !== null;
  }

  get isInReach(): boolean {
    return this.#agent.isInReach;
  }

  /** Whether the agent reaches the controller and the inboxes of all boards. A server on this machine needs no inbox. */
  get isConnected(): boolean {
    const { network, isRemote } = this.#setup;
    return this.isInReach && (this.#reachesInboxes || (network !== null && !isRemote));
  }

  get isActing(): boolean {
    return this.hasAgent && this.#openActions > 0;
  }

  get hasAllOrders(): boolean {
    return !this.isActing && (this.#agent.channel?.isDrained ?? true);
  }

  /** Starts an agent. Returns why it does not confine the program, or `null`. @throws {UserError} if it does not start */
  async launch(): Promise<string | null> {
    const setup: AgentSetup = { ...this.#setup, handover: this.#handover };
    this.#reachesInboxes = false;
    const { unconfined } = await this.#agent.launch<AgentGreeting>(setup);
    this.#openActions = 0;
    if (this.#dropped.size > 0) this.order({ kind: "drop", to: [...this.#dropped] });
    for (const order of this.#conditions.values()) this.act(order);
    return unconfined;
  }

  /** Decides whether all that the node sends to another one is lost. */
  setDropping(to: string, isDropped: boolean): void {
    if (isDropped) this.#dropped.add(to);
    else this.#dropped.delete(to);
    this.order({ kind: "drop", to: [...this.#dropped] });
  }

  /** Orders an action. Returns `false` if it is lost, because the board has no agent. */
  act(order: ActionOrder): boolean {
    const { kind } = order.action;
    const isLasting = ["setNoise", "setDisk", "setClockDrift"].includes(kind);
    if (isLasting) this.#conditions.set(kind, { ...order, fault: null });
    if (kind === "eraseCard") this.#handover = { ...this.#handover, saved: null, hasFiles: false };
    this.#openActions += 1;
    this.order({ kind: "act", ...order });
    return this.hasAgent || isLasting || kind === "kill";
  }

  /** Sends an order. It waits while the board is cut off, and is lost while the board has no agent. */
  order(order: Order): void {
    this.#agent.channel?.write(stringifyExact(order));
  }

  tick(): void {
    this.#agent.channel?.tick();
  }

  /** Ends the agent. Returns false if it is cut off. */
  close(): Promise<boolean> {
    this.#streams.close();
    return this.#agent.close();
  }
}
