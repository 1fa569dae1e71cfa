/** The coordination service of a simulated bench: a gateway on each board, and applications with ZooKeeper's clients. */

import { createGateway, zookeeper } from "../../../device/gateway/zookeeper/protocol.ts";
import type { Applied } from "../../../device/machine/host.ts";
import { decodeCommand } from "../../../device/machine/log-command.ts";
import type { Tree } from "../../../device/machine/tree/index.ts";
import { controllerNode, type NodeName } from "../../../hardware/model.ts";
import type { LivenessFailure } from "../../checks/violation.ts";
import type { ServiceGateway } from "../../cluster/board-ports.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import { portSettingsOf } from "../port-clients.ts";
import type { BoardFault, RunUntil, ServicePart, ServiceWorld } from "../service.ts";
import { ConnectionChecks } from "./connection-checks.ts";
import { Lifetimes } from "./lifetimes.ts";
import { Locks } from "./locks.ts";
import { Participant } from "./participant.ts";
import type { RecipeName } from "./recipes.ts";
import type { CoordinationRules } from "./rules.ts";
import { TreeChecks } from "./tree-checks.ts";
import { TreeHistory } from "./tree-history.ts";
import { treeOf } from "./tree-recorder.ts";

/** The applications of a world. Plain data. */
export type CoordinationSettings = {
  /** The recipe of each application. */
  readonly recipes: readonly RecipeName[];
  /** The timeout of their sessions. */
  readonly timeoutMs: number;
};

/** The time limit for every application. Locks of lost clients are free only after their timeout. */
const recipesWithinUs = 30_000_000;

/** The service of one world. */
export class Coordination implements ServicePart {
  readonly gateway: ServiceGateway;
  readonly participants: readonly Participant[];
  readonly #settings: CoordinationSettings;
  readonly #world: ServiceWorld;
  readonly #history = new TreeHistory();
  readonly #treeChecks: TreeChecks;
  readonly #lifetimes = new Lifetimes();
  /** The last entry that any board has applied. */
  #appliedIndex = 0;
  readonly #drifting = new Set<SimBoard>();
  #driftedUntilUs = Number.NEGATIVE_INFINITY;
  /** The machine of each application: some are beside a board, and share its cable. */
  readonly #places = new Map<string, NodeName>();

  constructor(world: ServiceWorld, settings: CoordinationSettings, rules: CoordinationRules) {
    const { report, queue } = world;
    this.#settings = settings;
    this.#world = world;
    this.gateway = {
      protocol: zookeeper.name,
      create: (host) =>
        createGateway(host, {
          ...portSettingsOf(world, zookeeper),
          limits: { sessionTimeoutMsMin: settings.timeoutMs, reportEveryUs: 100_000 },
          rules: rules.gatewayRules,
        }),
    };
    this.#treeChecks = new TreeChecks(this.#history, report);
    const locks = new Locks(queue, rules.resourceRules, report);
    this.participants = settings.recipes.map((recipe, index) =>
      this.#createParticipant(`z${index + 1}`, recipe, locks),
    );
  }

  /** Connects all clients. */
  poweredOn(): void {
    for (const { client } of this.participants) client.start();
  }

  applied(board: SimBoard, index: number, applied: Applied): void {
    if (index <= this.#appliedIndex) return;
    this.#appliedIndex = index;
    const tree = treeOf(board.replica?.machines);
    if (tree?.latest.index === index) this.#check(board, tree, applied);
  }

  faulted(board: SimBoard, fault: BoardFault): void {
    if (fault.kind !== "drift") return;
    if (this.#drifting.delete(board)) this.#driftedUntilUs = this.#world.queue.nowUs;
    if (fault.driftPpm !== 0) this.#drifting.add(board);
  }

  /** Each application that can reach the healed boards must succeed once more: get the lock, or its item of the queue. */
  demandProgress(healed: readonly SimBoard[], runUntil: RunUntil): LivenessFailure | null {
    const places = [controllerNode, ...healed.map(({ name }) => name)];
    const near = this.participants.filter(({ name }) => places.includes(this.#places.get(name) ?? ""));
    const before = near.map(({ successes }) => successes);
    for (const participant of this.participants) participant.mayFreeze = false;
    const waiting = (): readonly Participant[] => near.filter(({ successes }, place) => successes === before[place]);
    runUntil(() => waiting().length === 0, recipesWithinUs);
    const left = waiting().map(({ name, recipe }) => `${name} (${recipe})`);
    for (const participant of this.participants) participant.stop();
    if (left.length === 0) return null;
    return {
      demand: "every recipe reaches its aim",
      withinUs: recipesWithinUs,
      detail: `${left.join(", ")} still waits`,
    };
  }

  /** The checks of what one client receives. */
  createChecks(client: string): ConnectionChecks {
    return new ConnectionChecks(client, this.#history, this.#world.report);
  }

  #createParticipant(name: string, recipe: RecipeName, locks: Locks): Participant {
    const { boards, queue, random, connect } = this.#world;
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
        open: (board, end) => connect(place, board, end),
        checks: this.createChecks(name),
      },
    });
  }

  #check(board: SimBoard, tree: Tree, applied: Applied): void {
    const entry = board.replica?.raft?.entryAt(tree.latest.index);
    const command = entry?.kind === "command" ? decodeCommand(entry.data, entry.index) : null;
    this.#treeChecks.applied(board.name, tree, command?.kind === "command" ? command.client : null);
    const { nowUs } = this.#world.queue;
    const early = this.#lifetimes.applied(tree, nowUs);
    // Only the leader's own entries end a session or a node that its client has not ended.
    if (applied.kind !== "maintained" || !this.#isTimely) return;
    for (const detail of early)
      this.#world.report("a node lives for its TTL, whatever the clocks show", board.name, detail);
    for (const { sessionChange } of tree.latest.steps) {
      if (sessionChange?.kind !== "ended") continue;
      const owner = this.participants.find(({ client }) => client.session === sessionChange.session);
      if (owner?.trustsSession(nowUs) !== true) continue;
      const detail = `it ended the session of the client ${owner.name}, which still relies on it`;
      this.#world.report("no session expires while its client relies on it", board.name, detail);
    }
  }

  /** Whether all clocks have run at the same speed for longer than any session's timeout. */
  get #isTimely(): boolean {
    const { nowUs } = this.#world.queue;
    return this.#drifting.size === 0 && nowUs - this.#driftedUntilUs > 3_000 * this.#settings.timeoutMs;
  }
}

/** Later than any change of a simulated cluster. */
const zxidOfAnotherCluster = 1_000_000_000_000_000;
