/**
 * The clients and services of a run on boards. They run on the controller, so one clock times their calls. While a node of a
 * rack is cut off, a client on its board sends requests that were drawn in advance.
 */

import type { Message } from "../../../device/node/message.ts";
import { createRandom } from "../../../device/random.ts";
import { EventQueue } from "../../../sim/kernel/queue.ts";
import { createServices, type NodeService } from "../../../sim/nodes/services.ts";
import { Clients, readAnswer } from "../clients/clients.ts";
import type { BoardConditions } from "../clients/ending/parts.ts";
import { Load } from "../clients/load.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";
import { clientNodesOf, type RunSettings } from "../plan/settings.ts";
import type { Requests } from "../plan/workloads/workload.ts";
import { unknownReceiver } from "../programs/failures.ts";
import { Liars } from "../world/liars.ts";
import type { OwnCall } from "./protocol.ts";
import type { Recording } from "./recording.ts";
import type { RemoteNode } from "./remote-node.ts";

/** What the clients need of their run. */
export type BoardClientParts = {
  readonly nodes: readonly RemoteNode[];
  readonly recording: Recording;
  /** Whether cuts also separate nodes from the controller. */
  readonly isRemote: boolean;
  nowUs(): number;
  readonly conditions: BoardConditions;
  /** The faults that have begun. */
  faults(): readonly NodeFault[];
};

const stockSize = 12;
/** Workloads move on to other keys, so a stock is replaced after this many calls. */
const callsPerStock = 60;

/** The load of one run. Its caller advances `queue` to the present before every other call. */
export class BoardClients {
  readonly queue = new EventQueue();
  readonly load: Load;
  readonly clients: Clients;
  readonly #settings: RunSettings;
  readonly #parts: BoardClientParts;
  readonly #nodesWithClients: readonly RemoteNode[];
  readonly #requests: Requests;
  readonly #services: ReadonlyMap<string, NodeService>;
  readonly #receivers = new Map<string, (message: Message) => void>();
  /** For each node, the number of calls when it got its stock. Missing if it is out of reach, and so may be using it up. */
  readonly #stockedAt = new Map<string, number>();
  #messages = 0;

  constructor(settings: RunSettings, parts: BoardClientParts) {
    const { workload, workloadSettings, seed } = settings;
    const random = createRandom(seed);
    const { queue } = this;
    const world = {
      queue,
      get nowUs() {
        return queue.nowUs;
      },
      realUs: parts.nowUs,
      attach: (name: string, receive: (message: Message) => void) => void this.#receivers.set(name, receive),
    };
    this.#settings = settings;
    this.#parts = parts;
    this.#nodesWithClients = parts.nodes.filter(({ name }) => clientNodesOf(settings).includes(name));
    this.clients = new Clients(world, workload, (request) => this.#send(request, queue.nowUs));
    this.#requests = workload.start(random.fork("requests"), workloadSettings);
    this.#services = createServices(random.fork("services"));
    this.load = new Load(settings, {
      world,
      clients: this.clients,
      requests: this.#requests,
      liars: new Liars(),
      random: random.fork("trial"),
      records: () => ({ events: parts.recording.events, faults: parts.faults() }),
      isOutOfReach: (name) => this.#node(name)?.isInReach !== true,
      boards: parts.conditions,
    });
  }

  /** Gives new requests to the boards that have used theirs, or have old ones. Call it regularly while clients work. */
  renewStocks(): void {
    const { clientCount, requestsPerSecond } = this.#settings;
    const [nodes, { isRemote }] = [this.#nodesWithClients, this.#parts];
    const { calls, patienceUs: timeoutUs } = this.load;
    if (!isRemote || requestsPerSecond <= 0) return;
    const everyUs = Math.round((1_000_000 * Math.min(clientCount, nodes.length)) / requestsPerSecond);
    for (const [index, node] of nodes.slice(0, clientCount).entries()) {
      const stockedAt = this.#stockedAt.get(node.name) ?? Number.NEGATIVE_INFINITY;
      if (!node.isInReach) this.#stockedAt.delete(node.name);
      else if (calls.length - stockedAt >= callsPerStock) {
        const requests = Array.from({ length: stockSize }, () => this.#requests.next(clientCount + index));
        node.order({ kind: "stock", requests, everyUs, timeoutUs });
        this.#stockedAt.set(node.name, calls.length);
      }
    }
  }

  withdrawStocks(): void {
    for (const node of this.#parts.nodes) node.order({ kind: "stock", requests: [], everyUs: 0, timeoutUs: 0 });
  }

  /** Adds the call of a board's own client. @throws {NodeFailure} if its answer is malformed */
  addCall(node: string, { client, request, answer, invokedAtUs, endedByUs }: OwnCall): void {
    const { workload, clientCount } = this.#settings;
    const endUs = Math.min(endedByUs ?? Number.POSITIVE_INFINITY, this.queue.nowUs);
    const end =
      answer === null
        ? ({ answer, outcome: "info", completedAtUs: null, gaveUpAtUs: endUs } as const)
        : { ...readAnswer(workload, request, answer), completedAtUs: endUs };
    const call = { client, node, request, invokedAtUs, isFinal: false, ...end };
    this.load.calls.push(call);
    this.#requests.completed?.(clientCount + this.#nodesWithClients.findIndex(({ name }) => name === node), call);
  }

  /** Takes a node's message to a client or a service. @throws {NodeFailure} if there is none, or an answer is malformed */
  receive(id: string, by: string, message: Message): void {
    const { src, dest, body } = message;
    const [client, service] = [this.#receivers.get(dest), this.#services.get(dest)];
    const names = this.#parts.nodes.map(({ name }) => name);
    if (client === undefined && service === undefined) throw unknownReceiver(by, message, names);
    this.#parts.recording.arrived(id, { atUs: this.queue.nowUs, lost: null });
    client?.(message);
    if (service === undefined) return;
    const { msg_id, ...request } = body;
    const answer = { ...service(src, request), ...(msg_id !== undefined && { in_reply_to: msg_id }) };
    this.#send({ src: dest, dest: src, body: answer }, null);
  }

  /** Sends no more requests. After an early end, records the open requests, which may have had an effect. */
  giveUp(): void {
    this.load.stop();
    this.clients.giveUpAll();
  }

  #send(message: Message, requestedAtUs: number | null): void {
    const { recording } = this.#parts;
    const { nowUs: atUs } = this.queue;
    this.#messages += 1;
    const id = String(this.#messages);
    recording.sent(id, message.src, message, atUs);
    const node = this.#node(message.dest);
    // A node may forward a client's request to a service, which then answers the client.
    if (node === undefined) this.receive(id, message.src, message);
    else if (node.hasAgent) node.order({ kind: "deliver", id, message, requestedAtUs });
    else recording.arrived(id, { atUs, lost: "dead receiver" });
  }

  #node(name: string): RemoteNode | undefined {
    return this.#parts.nodes.find((node) => node.name === name);
  }
}
