/** Three boards with gateways in virtual time: one log without consensus, and cables that a test can cut. */

import { objectOr } from "../json.ts";
import { createMachineHost, type MachineHost } from "../machine/host.ts";
import { encodeCommand, type LogCommand } from "../machine/log-command.ts";
import type { Machine } from "../machine/machine.ts";
import { refusalOf } from "../machine/refusal.ts";
import type { Outcome, Request } from "../transport/protocol.ts";
import type { Gateway, GatewayHost, HttpGet } from "./gateway.ts";

/** A board. While it is cut off, it exchanges nothing with the others, but its clients reach it. */
export type GatewayBoard<Own extends Gateway = Gateway> = {
  readonly name: string;
  readonly machines: MachineHost;
  gateway: Own;
  applied: number;
  isCut: boolean;
  /** Whether it applies nothing, although it is connected. */
  isStuck: boolean;
};

/** The client's end of a connection. */
export type ClientEnd = { isClosed: boolean; read(bytes: Uint8Array): void };

/** Stands in for Raft, the network and the boards' loops. A subclass adds the gateway and the clients of its protocol. */
export abstract class GatewayCluster<Board extends GatewayBoard, Client extends ClientEnd = ClientEnd> {
  /** The wall time of Raft's leader at `nowUs` 0. */
  startMs = 0;
  nowUs = 1_000_000;
  quotaBytes = Number.POSITIVE_INFINITY;
  /** How many steps a board may take in one turn. */
  stepsPerTurn = Number.POSITIVE_INFINITY;
  /** Sees each request to the cluster, and returns `false` to lose it. */
  intercept: (request: Request) => boolean = () => true;
  /** The fields that commands lose on their way into the log. It then has what an earlier format stored. */
  omittedFields: readonly string[] = [];
  /** Called before each turn of any board, and before each append. */
  onTurn: () => void = () => undefined;
  readonly log: string[] = [];
  readonly warnings: string[] = [];
  readonly gets: (HttpGet & { readonly board: Board })[] = [];
  abstract readonly boards: readonly Board[];
  /** The machines of Raft's leader. */
  protected readonly machines: MachineHost;
  protected readonly clients = new Map<number, Client>();
  readonly #expiring: string;
  /** When each session of the expiring machine was last reported as active. */
  readonly #reportedUs = new Map<number, number>();
  #steps = 0;

  /** @param expiring The name of the machine whose sessions expire. */
  constructor(machines: () => readonly Machine[], expiring: string) {
    this.machines = createMachineHost({ machines });
    this.#expiring = expiring;
  }

  /** Does what Raft's leader does with a request. */
  handle(request: Request): Outcome {
    const { machines } = this;
    const timeMs = this.startMs + Math.floor(this.nowUs / 1_000);
    if (request.type === "register") return this.append({ kind: "register", client: request.client, timeMs });
    if (request.type === "query") {
      const active = this.#upkeep?.activeIn(request.query, request.client);
      for (const session of active ?? []) this.#reportedUs.set(session, this.nowUs);
      const result = machines.query(request.machine, request.query, request.client);
      return result.ok ? { kind: "ok", value: result.value } : { kind: "refused", error: result.error };
    }
    const error = machines.check(request.machine, request.command);
    if (error !== null) return { kind: "refused", error };
    const entry = { ...request, kind: "command", timeMs } as const;
    const fitted = machines.fit(entry.machine, entry.command, Math.max(0, this.quotaBytes - machines.sizeBytes()));
    return this.append(fitted === null ? refusalOf(entry, "full") : { ...entry, command: fitted.command });
  }

  protected append(command: LogCommand): Outcome {
    this.onTurn();
    const data = encodeCommand(command);
    return this.machines.apply(this.log.push(data), data).outcome;
  }

  /** Advances time in steps of 10 ms. After each, calls `onStep` with the sessions whose timeout has passed. */
  protected advance(ms: number, onStep: (silent: number[]) => void): void {
    for (const endUs = this.nowUs + 1_000 * ms; this.nowUs < endUs;) {
      this.nowUs = Math.min(endUs, this.nowUs + 10_000);
      const silent: number[] = [];
      for (const [session, timeoutMs] of this.#upkeep?.timeouts() ?? []) {
        const reportedUs = this.#reportedUs.get(session) ?? this.nowUs;
        this.#reportedUs.set(session, reportedUs);
        if (this.nowUs - reportedUs > 1_000 * timeoutMs) silent.push(session);
      }
      onStep(silent);
    }
  }

  protected mayApply(board: Board): boolean {
    return !board.isCut && !board.isStuck && board.applied < this.log.length;
  }

  /** Gives a board one turn. Returns whether it has sent anything to the cluster. */
  protected turn(board: Board): boolean {
    const { gateway } = board;
    this.onTurn();
    this.#steps = 0;
    while (this.mayApply(board)) {
      board.applied += 1;
      gateway.applied(board.applied, board.machines.apply(board.applied, this.log[board.applied - 1] ?? ""));
    }
    if (this.nowUs >= gateway.nextWakeUs()) gateway.wake(this.nowUs);
    const { send, close, requests, messages = [], gets = [] } = gateway.drain(this.nowUs);
    for (const { connection, bytes } of send) this.clients.get(connection)?.read(bytes);
    for (const id of close) {
      Object.assign(this.clients.get(id) ?? {}, { isClosed: true });
      gateway.disconnected(id);
    }
    this.gets.push(...gets.map((get) => ({ ...get, board })));
    if (board.isCut) return false;
    for (const message of messages) {
      const to = this.boards.find(({ name, isCut }) => name === message.to && !isCut);
      to?.gateway.message?.(board.name, message, this.nowUs);
    }
    for (const request of requests.filter(this.intercept)) {
      gateway.reply(
        { client: request.client, request: request.request, outcome: this.handle(this.#reduced(request)) },
        this.nowUs,
      );
    }
    return requests.length + messages.length > 0;
  }

  #reduced(request: Request): Request {
    if (request.type !== "command" || this.omittedFields.length === 0) return request;
    const kept = Object.entries(objectOr(request.command)).filter(([name]) => !this.omittedFields.includes(name));
    return { ...request, command: Object.fromEntries(kept) };
  }

  /** The parts of a board's host that are the same for all protocols. */
  protected commonHost(
    board: string,
    machines: MachineHost,
  ): Pick<GatewayHost, "board" | "machine" | "hasTime" | "figures"> {
    return {
      board,
      machine: (machine) => machines.machines.get(machine),
      hasTime: () => {
        this.#steps += 1;
        return this.#steps <= this.stepsPerTurn;
      },
      figures: () => ({ uptimeMs: 0, openFiles: null, openFilesMax: null, diskBytes: 0, members: null }),
    };
  }

  get #upkeep(): Machine["upkeep"] {
    return this.machines.machines.get(this.#expiring)?.upkeep;
  }
}
