/** The clients of a run: they send requests to nodes, and validate the format of the answers. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import { type Body, errorCodes, isDefinite, type Message } from "../../../device/node/message.ts";
import { noTicket, type Ticket } from "../../../sim/kernel/queue.ts";
import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { isHttpResponse } from "../../check/workloads/http-calls.ts";
import { answerProblem, type Workload, withEmptyFields } from "../plan/workloads/workload.ts";
import { NodeFailure } from "../programs/failures.ts";

/** A request to a node. */
export type Question = {
  readonly client: string;
  readonly node: string;
  readonly body: Body;
  readonly timeoutUs: number;
};

type ClientWorld = Pick<NodeWorld, "queue" | "nowUs" | "attach"> & {
  /** A clock that keeps running during a stall of the machine. The queue catches up with it afterwards. */
  readonly realUs?: () => number;
};

/** On such a clock a timeout passes in steps, so that a stall takes only one of them. */
const timeoutSteps = 10;

type OpenCall = Question & {
  readonly id: number;
  readonly invokedAtUs: number;
  /** The end of the timeout's current step. */
  timeout: Ticket;
  readonly isFinal: boolean;
  /** An answer that arrived without "in_reply_to". It explains the timeout, if no other answer follows. */
  unaddressed?: Message;
  then(call: Call): void;
};

/** Sends requests one at a time for each client, and receives the answers. */
export class Clients {
  readonly #world: ClientWorld;
  readonly #workload: Workload;
  readonly #send: (request: Message) => void;
  readonly #open = new Map<string, OpenCall>();
  /** The last request number of each client that ever existed. */
  readonly #lastIds = new Map<string, number>();

  /** @param send Sends a request to a node. */
  constructor(world: ClientWorld, workload: Workload, send: (request: Message) => void) {
    this.#world = world;
    this.#workload = workload;
    this.#send = send;
  }

  /** The number of requests that wait for an answer. */
  get openCount(): number {
    return this.#open.size;
  }

  get openCalls(): readonly Call[] {
    return Array.from(this.#open.values(), ({ client, node, body: request, invokedAtUs, isFinal }) => {
      return { client, node, request, answer: null, outcome: "info", invokedAtUs, completedAtUs: null, isFinal };
    });
  }

  /** Sends a request. `then` receives the call with its answer, or after the timeout without one. */
  ask(question: Question, isFinal: boolean, then: (call: Call) => void): void {
    const { client, node, body, timeoutUs } = question;
    const { queue, realUs } = this.#world;
    const id = (this.#lastIds.get(client) ?? 0) + 1;
    if (id === 1) this.#world.attach(client, (message) => this.#receive(message), node);
    this.#lastIds.set(client, id);
    // Only the bench sends a new request while one is still open, and only after it has killed the node.
    queue.cancel(this.#open.get(client)?.timeout ?? noTicket);
    const invokedAtUs = queue.nowUs;
    const steps = realUs === undefined ? 1 : timeoutSteps;
    const timeout = this.#wait(client, timeoutUs / steps, steps);
    this.#open.set(client, { ...question, id, invokedAtUs, timeout, isFinal, then });
    this.#send({ src: client, dest: node, body: { ...body, msg_id: id } });
  }

  /** Ends all open calls without an answer. */
  giveUpAll(): void {
    for (const client of [...this.#open.keys()]) this.#complete(client, null, "info");
  }

  /** Ends the chosen open calls without an answer. */
  giveUpWhere(isChosen: (question: Question) => boolean): void {
    for (const open of [...this.#open.values()]) if (isChosen(open)) this.#complete(open.client, null, "info");
  }

  /**
   * Receives a message from a node. Like Maelstrom, ignores all but the answer to the open request.
   *
   * @throws {NodeFailure} if the answer is malformed
   */
  #receive(message: Message): void {
    const { dest: client, body } = message;
    const open = this.#open.get(client);
    if (open === undefined) return;
    const { type = "" } = open.body;
    const answered: unknown = body.in_reply_to;
    if (answered === open.id) {
      const { answer, outcome } = readAnswer(this.#workload, open.body, message);
      this.#complete(client, answer, outcome);
      return;
    }
    const isLate = typeof answered === "number" && answered >= 1 && answered < open.id;
    if (!isLate && body.type === `${type}_ok`) open.unaddressed = message;
  }

  #wait(client: string, stepUs: number, steps: number): Ticket {
    const { queue, realUs } = this.#world;
    return queue.at((realUs?.() ?? queue.nowUs) + Math.ceil(stepUs), () => {
      const open = this.#open.get(client);
      if (open !== undefined && steps > 1) open.timeout = this.#wait(client, stepUs, steps - 1);
      else this.#giveUp(client);
    });
  }

  /** @throws {NodeFailure} if the node did answer, but with a wrong "in_reply_to" */
  #giveUp(client: string): void {
    const open = this.#open.get(client);
    if (open?.unaddressed !== undefined) {
      const { src, body } = open.unaddressed;
      throw new NodeFailure(
        `${src} answered request ${open.id} of ${client} without "in_reply_to": ${open.id}, in ${stringifyExact(body)}. ` +
          `Copy "msg_id" from the request into "in_reply_to".`,
      ).of(src);
    }
    const outcome = open && this.#workload.http?.outcomeOf(open.body, null);
    this.#complete(client, null, outcome ?? "info");
  }

  #complete(client: string, answer: Body | null, outcome: Call["outcome"]): void {
    const open = this.#open.get(client);
    if (open === undefined) return;
    this.#open.delete(client);
    this.#world.queue.cancel(open.timeout);
    const { node, body: request, invokedAtUs, isFinal, then } = open;
    const { nowUs } = this.#world;
    then({
      client,
      node,
      request,
      answer,
      outcome,
      invokedAtUs,
      ...(answer === null ? { completedAtUs: null, gaveUpAtUs: nowUs } : { completedAtUs: nowUs }),
      isFinal,
    });
  }
}

/** The content of an answer, and what it means. @throws {NodeFailure} if it is malformed */
export function readAnswer(
  workload: Workload,
  request: Body,
  { src, body }: Message,
): Pick<Call, "outcome"> & { readonly answer: Body } {
  if (workload.http !== undefined) {
    // The message may hide the headers, but the history has them.
    const answer = isHttpResponse(body) ? { ...body, headers: body.headers } : body;
    return { answer, outcome: workload.http.outcomeOf(request, answer) };
  }
  const { type = "" } = request;
  const fields = workload.answers[type] ?? {};
  const answer = body.type === "error" ? body : withEmptyFields(body, fields);
  const shown = () => `${src} answered "${type}" with ${stringifyExact(answer)}`;
  if (answer.type === "error") {
    // Maelstrom's library for Go omits the code 0.
    const code: unknown = answer["code"] ?? errorCodes.timeout;
    if (typeof code !== "number") throw new NodeFailure(`${shown()}. The "code" of an error must be a number.`).of(src);
    const answering = workload.answeringErrors?.["*"] ?? workload.answeringErrors?.[type];
    if (answering?.includes(code) === true) return { answer, outcome: "ok" };
    return { answer, outcome: isDefinite(code) ? "fail" : "info" };
  }
  if (answer.type !== `${type}_ok`) {
    throw new NodeFailure(`${shown()}. The type of the answer must be "${type}_ok" or "error".`).of(src);
  }
  const problem = answerProblem(answer, fields);
  if (problem !== null) throw new NodeFailure(`${shown()}. The answer ${problem}.`).of(src);
  return { answer, outcome: "ok" };
}

/** Whether this is the name of a client. */
export function isClient(name: string): boolean {
  return /^c\d/.test(name);
}
