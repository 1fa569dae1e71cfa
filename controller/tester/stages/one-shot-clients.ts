/** The clients of a stage that send one request each. `sessions.ts` has those that send many, or repeat one. */

import type { Body } from "../../../device/node/message.ts";
import type { Random } from "../../../device/random.ts";
import { listed } from "../../base/words.ts";
import { answerText } from "../../check/raft/commands.ts";
import type { Clients } from "../clients/clients.ts";
import type { Load } from "../clients/load.ts";
import { type Asked, pause, requestText, type StageContext, until, type Waiting } from "./progress.ts";
import type { Sessions } from "./sessions.ts";
import type { StageStory } from "./story.ts";

/** What the clients need of their director. */
export type OneShotParts = {
  readonly clients: Clients;
  readonly load: Load;
  readonly random: Random;
  readonly sessions: Pick<Sessions, "askInVain">;
  readonly story: StageStory;
  /** How late a report may be. */
  readonly slackUs: number;
  /** Whether the schedule's clients wait until the run ends, and so get the late answers of a deposed leader. */
  readonly arePatient: boolean;
  wake(): void;
};

type RequestType = "read" | "write" | "cas";

const burstWrites = 12;
const loadRequests = 12;
const patienceUsMin = 1_000_000;
/** Longer than any run. */
const endlessPatienceUs = 86_400_000_000;

/** All such clients of one run. */
export class OneShotClients {
  /** Whether the step before the current one was `lose`. */
  losesAnswers = false;
  readonly #scene: StageContext;
  readonly #parts: OneShotParts;
  /** The last new value that a client has tried to store. The first is 0, which finds nodes that take it for a missing one. */
  #value = -1;
  /** The last value of key 2 that was acknowledged in time; `null` before the first. */
  #swapped: number | null = null;
  /** The new value of the last `cas` on key 1, unless it was rewritten. */
  #rewritable: number | null = null;

  constructor(scene: StageContext, parts: OneShotParts) {
    this.#scene = scene;
    this.#parts = parts;
  }

  /** Sends each node one request, and waits for the answers. */
  *askEach(nodes: readonly string[], type: RequestType): Waiting {
    const requests = nodes.map((node) => this.#askNoted(node, this.nextRequest(type)));
    yield* this.#await(nodes, requests);
  }

  /** Sends each node many writes at once, and waits for the answers. */
  *burst(nodes: readonly string[]): Waiting {
    this.#parts.story.note(`Clients send ${listed(nodes.toSorted())} ${burstWrites} writes.`);
    const burst = nodes.flatMap((node) =>
      Array.from({ length: burstWrites }, () => this.ask(node, this.nextRequest("write"), false)),
    );
    yield* this.#await(nodes, burst);
  }

  /**
   * Writes key 2 once, and from then on sends two swaps in the wrong order. No write repairs that key, and the first swap
   * succeeds if it is applied again. So the next swaps show whether a node has skipped or repeated an entry.
   */
  *swaps(node: string): Waiting {
    const [key, from, to] = [2, this.#swapped, this.#value + 1];
    this.#value += 2;
    const swaps = [
      { type: "cas", key, from: to, to: to + 1 },
      { type: "cas", key, from, to },
    ];
    const requests = (from === null ? [{ type: "write", key, value: to }] : swaps).map((body) =>
      this.#askNoted(node, body),
    );
    yield* this.#await([node], requests);
    if (requests.at(-1)?.call?.answer?.type?.endsWith("_ok")) this.#swapped = to;
  }

  /** Writes the value of the last `cas` again. It does so only once, since the checker knows a request by its content. */
  *rewrite(node: string): Waiting {
    const value = this.#rewritable;
    this.#rewritable = null;
    if (value !== null) yield* this.#await([node], [this.#askNoted(node, { type: "write", key: 1, value })]);
  }

  /** Sends random requests within an election timeout, half of them to the leader. */
  *load(nodes: readonly string[]): Waiting {
    const { world, view, network } = this.#scene;
    const { random } = this.#parts;
    this.#parts.story.note(`Clients send ${loadRequests} requests to all nodes.`);
    for (let sent = 0; sent < loadRequests; sent += 1) {
      const leader = random.chance(1, 2) ? view.leaderOf(network.majority()) : undefined;
      this.ask(leader ?? random.pick(nodes), this.nextRequest(random.pick(["read", "write", "cas"] as const)), false);
      if (random.chance(2, 3)) yield* pause(world, view.timeoutUs / 8);
    }
  }

  /** Waits until no request is open. Patient clients give up at once. */
  *finish(): Waiting {
    const { clients, arePatient } = this.#parts;
    if (arePatient) clients.giveUpAll();
    while (clients.openCount > 0) yield Infinity;
  }

  /** Lets a new client send a request. With `isNoted`, the story has the request and its answer. */
  ask(node: string, body: Body, isNoted: boolean, patienceUs = this.#parts.arePatient ? endlessPatienceUs : 0): Asked {
    const { clients, load, story, slackUs, wake } = this.#parts;
    const asked: Asked = { call: null };
    // These requests make logs long, and each entry may take a follower one heartbeat to refuse and one to receive.
    if (patienceUs === endlessPatienceUs) this.#scene.extraTimeouts += 1;
    const request = `"${requestText(body)}"`;
    const moment = isNoted ? story.noteRequest(`A client sends ${node} ${request}.`, `${node} ${body.type}`) : null;
    const timeoutUs = Math.max(patienceUsMin, patienceUs, 2 * slackUs, 2 * this.#scene.view.timeoutUs);
    clients.ask({ client: load.newClient(), node, body, timeoutUs }, false, (call) => {
      asked.call = call;
      load.calls.push(call);
      wake();
      if (moment === null || call.answer === null) return;
      if (moment === story.moments.at(-1)) {
        moment.text = `A client sends ${node} ${request}, and gets ${answerText(call)}.`;
        moment.kind += ` ${answerText(call)}`;
      } else story.note(`${node} answers ${request} with ${answerText(call)}.`);
    });
    return asked;
  }

  /** The next request for key 1. */
  nextRequest(type: RequestType): Body {
    const key = 1;
    if (type === "read") return { type, key };
    // No value is negative, so that nodes may use unsigned numbers.
    this.#value = Math.max(this.#value + 1, type === "cas" ? 1 : 0);
    if (type === "write") return { type, key, value: this.#value };
    this.#rewritable = this.#value;
    return { type, key, from: this.#value - 1, to: this.#value };
  }

  /** Waits for answers. If a fault may prevent them, waits only until the nodes have had time to send their entries. */
  *#await(nodes: readonly string[], requests: readonly Asked[]): Waiting {
    const { world, network, view } = this.#scene;
    const isHindered = network.isDisturbed || nodes.some((node) => !network.majority().includes(node));
    const limitUs =
      isHindered || this.losesAnswers || this.#parts.arePatient ? Math.round(view.timeoutUs / 3) : Infinity;
    yield* until(
      world,
      () => requests.every(({ call }) => call !== null),
      () => limitUs,
    );
  }

  #askNoted(node: string, body: Body): Asked {
    return this.losesAnswers ? this.#parts.sessions.askInVain(node, body) : this.ask(node, body, true);
  }
}
