/** Turns the requests of a run's clients into HTTP over the simulated network, and the responses into their answers. */

import type { Body, Message } from "../../../../device/node/message.ts";
import type { StreamEvent } from "../../../../device/program/protocol/sockets.ts";
import type { EventQueue } from "../../../../sim/kernel/queue.ts";
import { type HttpRequest, isHttpRequest, withHiddenHeaders } from "../../../check/workloads/http-calls.ts";
import { HttpReader } from "../../world/sockets/http-reader.ts";
import { dataOf } from "../../world/sockets/payload.ts";
import type { SocketNetwork } from "../../world/sockets/socket-network.ts";
import type { TcpEndpoint } from "../../world/sockets/tcp-endpoint.ts";
import { limitAnswer, otherProtocolAnswer } from "./client-limits.ts";
import { encodeRequest, malformedAnswer, refusedAnswer, resetAnswer } from "./exchange.ts";
import { OpenResponse } from "./open-response.ts";

/** A request, and its response so far. */
type Exchange = {
  readonly request: HttpRequest;
  response: OpenResponse | null;
  answer(body: Body): void;
  note(body: Body): void;
  whenOverdue(action: () => void): void;
};

/** When responses are overdue. See `OpenResponse.overdue`. */
export type Patience = { readonly queue: EventQueue; readonly overdueUs: number };

/** The connections to one node that carry no request: those that are kept alive, and those in their handshake. */
type Pool = { readonly idle: Set<Connection>; readonly opening: Set<Connection> };

/** The connections to all nodes. A client that has timed out leaves its connection open, so that a late answer is recorded. */
export class SimulatedClients {
  readonly #network: SocketNetwork;
  readonly #send: (answer: Message) => void;
  readonly #patience: Patience;
  /** By node. */
  readonly #pools = new Map<string, Pool>();

  constructor(network: SocketNetwork, send: (answer: Message) => void, patience: Patience) {
    this.#patience = patience;
    this.#network = network;
    this.#send = send;
  }

  /** Takes a request that has reached its node's machine. */
  request({ src: client, dest: node, body: request }: Message): void {
    if (!isHttpRequest(request)) throw new TypeError(`"${request.type}" is no HTTP request.`);
    const pool = this.#poolOf(node);
    const [connection = new Connection(this.#network, node, pool)] = pool.idle;
    const answer = ({ headers, ...fields }: Body): void => {
      // The events omit the headers. One with a process id, say, would make a run differ from its repetition.
      const body = withHiddenHeaders({ ...fields, in_reply_to: request.msg_id ?? 0 }, () => headers);
      this.#send({ src: node, dest: client, body });
    };
    const note = (body: Body) => this.#send({ src: node, dest: client, body: { ...body, request: request.msg_id } });
    const { queue, overdueUs } = this.#patience;
    const overdueAtUs = queue.nowUs + overdueUs;
    const whenOverdue = (action: () => void) => queue.at(Math.max(overdueAtUs, queue.nowUs), action);
    connection.begin({ request, response: null, answer, note, whenOverdue });
  }

  /**
   * Drops the unused connections of a dead node. A request on an idle one would have an unknown outcome for no reason. A repeated
   * SYN would take its request to the next process, although the verdict assumes that a request dies with a paused node.
   */
  forget(node: string): void {
    const { idle, opening } = this.#poolOf(node);
    for (const connection of [...idle, ...opening]) connection.fail(refusedAnswer);
  }

  #poolOf(node: string): Pool {
    const pool = this.#pools.get(node) ?? { idle: new Set(), opening: new Set() };
    this.#pools.set(node, pool);
    return pool;
  }
}

class Connection {
  readonly #authority: string;
  readonly #pool: Pool;
  readonly #endpoint: TcpEndpoint;
  readonly #reader = new HttpReader("responses", () => this.#exchange?.request.method);
  #isConnected = false;
  /** `null` while it is idle or closed. */
  #exchange: Exchange | null = null;

  constructor(network: SocketNetwork, node: string, pool: Pool) {
    const port = network.clientPortOf(node);
    this.#authority = `${node}:${port}`;
    this.#pool = pool;
    pool.opening.add(this);
    this.#endpoint = network.connectBeside(node, port, (event) => this.#receive(event));
  }

  begin(exchange: Exchange): void {
    this.#pool.idle.delete(this);
    this.#exchange = exchange;
    if (this.#isConnected) this.#write(exchange.request);
  }

  /** Closes it, and answers its request if it has one. */
  fail(answer: Body): void {
    const exchange = this.#exchange;
    this.#exchange = null;
    this.#close();
    exchange?.answer(answer);
  }

  #close(): void {
    this.#pool.idle.delete(this);
    this.#pool.opening.delete(this);
    this.#endpoint.close();
  }

  #write(request: HttpRequest): void {
    const { method, target, headers, content } = encodeRequest(request, this.#authority);
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    this.#endpoint.write(`${method} ${target} HTTP/1.1\r\n${lines.join("")}\r\n${dataOf(content)}`);
  }

  #receive(event: StreamEvent): void {
    if (event.kind === "window") return;
    if (event.kind === "data") this.#read(event.data);
    else if (event.kind === "connected") {
      this.#isConnected = true;
      this.#pool.opening.delete(this);
      if (this.#exchange !== null) this.#write(this.#exchange.request);
    } else if (event.kind === "end" && this.#isCompleteAtEnd()) this.#complete(false);
    else this.fail(this.#isConnected ? resetAnswer : refusedAnswer);
  }

  /** A response without a length ends with its connection. If a crash has closed that, the response may lack its rest. */
  #isCompleteAtEnd(): boolean {
    return this.#reader.endsWithConnection && !this.#endpoint.isPeerCutShort;
  }

  #read(data: string): void {
    const foreign = this.#reader.read(data, ({ head, isFirst, isLast, content }) => {
      const exchange = this.#exchange;
      if (exchange === null) return this.#close();
      if (head.status === 101) return this.fail(malformedAnswer);
      // An interim response, such as 103.
      if (head.status < 200) return;
      exchange.response ??= new OpenResponse(exchange.request, head);
      const answer = exchange.response.add(content);
      if (answer !== null) this.fail(answer);
      else if (isLast) this.#complete(!/close/i.test(head.headers.get("connection") ?? ""));
      else if (isFirst) exchange.whenOverdue(() => this.#reportOverdue(exchange));
    });
    if (this.#reader.isHeadTooLong) this.fail(limitAnswer("head"));
    else if (foreign !== "") this.fail(otherProtocolAnswer(foreign) ?? malformedAnswer);
    this.#endpoint.noteRead(data.length);
  }

  #complete(isKeptAlive: boolean): void {
    const exchange = this.#exchange;
    this.#exchange = null;
    if (isKeptAlive) this.#pool.idle.add(this);
    else this.#close();
    if (exchange?.response != null) exchange.answer(exchange.response.end());
  }

  #reportOverdue(exchange: Exchange): void {
    const report = this.#exchange === exchange ? exchange.response?.overdue() : null;
    if (report == null) return;
    if ("answer" in report) this.fail(report.answer);
    else exchange.note(report.note);
  }
}
