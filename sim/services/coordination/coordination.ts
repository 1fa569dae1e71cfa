/** The coordination service of a simulated bench: a gateway on each board, and applications with ZooKeeper's clients. */

import type { Applied } from "../../../device/machine/host.ts";
import type { Random } from "../../../device/random.ts";
import type { Reply } from "../../../device/transport/protocol.ts";
import { controllerNode, type NodeName } from "../../../hardware/model.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import type { Fingerprint } from "../../kernel/fingerprint.ts";
import type { Laws } from "../../laws.ts";
import { type ClientEnd, Stream, type StreamNetwork } from "../../network/streams.ts";
import { ConnectionChecks, type Report } from "./connection-checks.ts";
import { Locks } from "./locks.ts";
import { Participant } from "./participant.ts";
import type { RecipeName } from "./recipes.ts";
import { SimGateway } from "./sim-gateway.ts";
import { TreeChecks } from "./tree-checks.ts";
import { TreeHistory } from "./tree-history.ts";

/** The applications of a world. Plain data. */
export type CoordinationSettings = {
  /** The recipe of each application. */
  readonly recipes: readonly RecipeName[];
  /** The timeout of their sessions. */
  readonly timeoutMs: number;
};

/** The parts of the world that the coordination service needs. */
export type CoordinationWorld = Omit<StreamNetwork, "random" | "arrived"> & {
  readonly boards: readonly SimBoard[];
  readonly fingerprint: Fingerprint;
  readonly random: Random;
  readonly laws: Laws;
  readonly report: Report;
};

/** The service of one world. */
export class Coordination {
  readonly participants: readonly Participant[];
  readonly #settings: CoordinationSettings;
  readonly #world: CoordinationWorld;
  readonly #network: StreamNetwork;
  /** By board: the gateway of its running process. */
  readonly #gateways = new Map<SimBoard, SimGateway>();
  readonly #history = new TreeHistory();
  readonly #treeChecks: TreeChecks;
  /** The last entry that any board has applied. */
  #appliedIndex = 0;
  readonly #drifting = new Set<SimBoard>();
  #driftedUntilUs = Number.NEGATIVE_INFINITY;
  #streams = 0;
  /** The machine of each application: some are beside a board, and share its cable. */
  readonly #places = new Map<string, NodeName>();

  constructor(settings: CoordinationSettings, world: CoordinationWorld) {
    const { random, report, laws, queue, fingerprint } = world;
    this.#settings = settings;
    this.#world = world;
    this.#network = {
      ...world,
      random: random.fork("network"),
      arrived: (stream, bytes) => {
        fingerprint.mixNumber(queue.nowUs);
        fingerprint.mixNumber(stream * 1_048_576 + bytes);
      },
    };
    this.#treeChecks = new TreeChecks(this.#history, report);
    const locks = new Locks(queue, laws.resourceRules, report);
    this.participants = settings.recipes.map((recipe, index) =>
      this.#createParticipant(`z${index + 1}`, recipe, locks),
    );
  }

  /** Connects all clients. */
  start(): void {
    for (const { client } of this.participants) client.start();
  }

  // Called by the boards

  /** Creates the gateway of a board whose process starts. */
  createGateway(board: SimBoard): SimGateway {
    const { queue, random, laws } = this.#world;
    const gateway = new SimGateway(board, {
      queue,
      random: random.fork(`gateway ${board.name} ${board.boots}`),
      limits: { sessionTimeoutMsMin: this.#settings.timeoutMs, reportEveryUs: 100_000 },
      rules: laws.gatewayRules,
    });
    this.#gateways.set(board, gateway);
    return gateway;
  }

  /** The process of a board has ended, or its machine has lost its power. */
  processEnded(board: SimBoard, hasPower: boolean): void {
    this.#gateways.get(board)?.ended(hasPower);
    this.#gateways.delete(board);
  }

  applied(board: SimBoard, index: number, applied: Applied): void {
    const gateway = this.#gateways.get(board);
    if (gateway === undefined) return;
    if (index > this.#appliedIndex) {
      this.#appliedIndex = index;
      if (gateway.tree.latest.index === index) this.#check(board, gateway, applied);
    }
    gateway.applied(index, applied);
  }

  restored(board: SimBoard): void {
    this.#gateways.get(board)?.restored();
  }

  reply(board: number, reply: Reply): void {
    this.#gatewayAt(board)?.reply(reply);
  }

  leaderChanged(board: number): void {
    this.#gatewayAt(board)?.leaderChanged();
  }

  driftChanged(board: SimBoard, driftPpm: number): void {
    if (this.#drifting.delete(board)) this.#driftedUntilUs = this.#world.queue.nowUs;
    if (driftPpm !== 0) this.#drifting.add(board);
  }

  /** The applications that can reach these boards. The others share the cable of another board. */
  participantsNear(part: readonly SimBoard[]): readonly Participant[] {
    const names = part.map(({ name }) => name);
    return this.participants.filter(({ name }) => [controllerNode, ...names].includes(this.#places.get(name) ?? ""));
  }

  #createParticipant(name: string, recipe: RecipeName, locks: Locks): Participant {
    const { boards, queue, random, report } = this.#world;
    const own = random.fork(name);
    const first = own.between(0, boards.length);
    const place = own.chance(1, 2) ? controllerNode : (boards[first]?.name ?? controllerNode);
    this.#places.set(name, place);
    return new Participant({
      name,
      recipe,
      queue,
      random: own,
      locks,
      isTimely: () => this.#isTimely,
      client: {
        timeoutMs: this.#settings.timeoutMs,
        seenZxid: own.chance(1, 6) ? zxidOfAnotherCluster : 0,
        boards: [...boards.slice(first), ...boards.slice(0, first)].map((board) => board.name),
        open: (board, end) => this.#open(place, board, end),
        checks: new ConnectionChecks(name, this.#history, report),
      },
    });
  }

  #open(from: NodeName, name: NodeName, client: ClientEnd): Stream {
    const board = this.#world.boards.find((each) => each.name === name);
    if (board === undefined) throw new RangeError(`There is no board ${name}.`);
    this.#streams += 1;
    const portOf = (each: SimBoard): SimGateway | null => this.#gateways.get(each) ?? null;
    return new Stream(this.#streams, { from, board }, this.#network, { client, portOf });
  }

  #check(board: SimBoard, { tree }: SimGateway, applied: Applied): void {
    this.#treeChecks.applied(board.name, tree);
    // Only the leader's own entries end a session that its client has not closed.
    if (applied.kind !== "maintained" || !this.#isTimely) return;
    const { nowUs } = this.#world.queue;
    for (const { sessionChange } of tree.latest.steps) {
      if (sessionChange?.kind !== "ended") continue;
      const owner = this.participants.find(({ client }) => client.session === sessionChange.session);
      if (owner?.trustsSession(nowUs) !== true) continue;
      const detail = `the session ${sessionChange.session} of ${owner.name} has expired`;
      this.#world.report("no session expires while its client relies on it", board.name, detail);
    }
  }

  /** Whether all clocks have run at the same speed for longer than any session's timeout. */
  get #isTimely(): boolean {
    const { nowUs } = this.#world.queue;
    return this.#drifting.size === 0 && nowUs - this.#driftedUntilUs > 3_000 * this.#settings.timeoutMs;
  }

  #gatewayAt(index: number): SimGateway | undefined {
    const board = this.#world.boards[index];
    return board === undefined ? undefined : this.#gateways.get(board);
  }
}

/** Later than any change of a simulated cluster. */
const zxidOfAnotherCluster = 1_000_000_000_000_000;
