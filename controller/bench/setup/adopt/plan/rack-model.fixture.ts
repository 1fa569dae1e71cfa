/** For tests: an operator's folder and commands, which run on modelled boards without I/O. */

import { strict as assert } from "node:assert";
import { formatBoardConfiguration } from "../../../../../device/board/configuration/format-configuration.ts";
import { lineageOf } from "../../../../../device/cluster-identity.ts";
import { boardOf } from "../../../../../device/transport/message-codec.ts";
import { type Bench, parseBench } from "../../../../../hardware/bench.ts";
import { rackBrokers } from "../../../cluster/access.ts";
import { leaderOf } from "../../../cluster/agreement.ts";
import { type AuthorityId, isSameAuthority } from "../../../keys/authority-id.ts";
import { configurationOf } from "../../cards/board-card.ts";
import { noData, parseSettings } from "../machines/installation.ts";
import { withAmendedBench } from "./amendments.ts";
import { blankMachine, type Cluster, lists, ModelBoards, type Pi } from "./model-boards.fixture.ts";
import { newBenchText } from "./new-bench.ts";
import { type Observed, type ObservedCluster, silentCluster } from "./observed.ts";
import { type Permissions, planAdoption } from "./plan.ts";
import { recoveredBenchText } from "./recovered-bench.ts";
import { planRemoval } from "./removal-plan.ts";
import { type Adoption, type Plan, type RestartStep, type Step, withRoster } from "./steps.ts";

/** The operator's folder. `record`: the boards that have had their first log; `null` without a record. */
export type Folder = {
  text: string | null;
  authority: AuthorityId | null;
  record: string[] | null;
  hostKeys?: Readonly<Record<string, readonly string[]>>;
};

/** A step has waited in vain, so the command would end with an error. */
export class FailedStep extends Error {}

const version = "1.0.0";
const benches = new Map<string, Bench>();

export class RackModel extends ModelBoards {
  folder: Folder = { text: null, authority: null, record: null };
  #founders: readonly string[] = [];
  readonly #hadLog = new Set<string>();
  #serial = 0;

  /** The latest cluster's voters, as member ids. */
  get voters(): readonly string[] {
    return this.clusters.at(-1)?.voters ?? [];
  }

  /** Switches a new machine on. */
  plugIn(hostName: string, host?: string): Pi {
    const pi = blankMachine(hostName, host, `${hostName}-${++this.#serial}`);
    this.pis.push(pi);
    return pi;
  }

  /** Switches on a machine with a copy of another's card. */
  plugInCopy(original: Pi, host: string): Pi {
    const pi = this.plugIn(original.hostName, host);
    return Object.assign(pi, { ...original, login: pi.login, identity: pi.identity, host, boot: ++this.#serial });
  }

  switchOff(pi: Pi): void {
    this.pis = this.pis.filter((other) => other !== pi);
  }

  plan(named: readonly Pi[], permissions: Permissions = {}): Plan<Pi> {
    const observed = this.observe(named);
    const { record } = this.folder;
    const founders = this.clusters.length === 0 ? observed.bench.boards.map(({ name }) => name) : this.#founders;
    const hasBegun = record !== null || named.some(({ data }) => data === "used");
    const missing = record === null && hasBegun ? [] : founders.filter((board) => !record?.includes(board));
    return planAdoption(observed, { hasBegun, founders, missing }, permissions);
  }

  planRemoval(named: readonly Pi[]): Plan<Pi> {
    return planRemoval(this.observe(named));
  }

  /** Takes a plan's first steps, and asserts what each relies on. @throws {FailedStep} */
  run({ steps, bench }: Plan<Pi>, count = steps.length): void {
    for (const step of steps.slice(0, count)) {
      this.#take(step, bench);
      this.admitWaiting();
    }
  }

  /** Gives these machines a new cluster with the shared writes of `source`, as `restore` and `recover` do. */
  restore(pis: readonly Pi[], source: Pi): void {
    const former = [source, ...pis].filter(({ hasEntries }) => hasEntries).map(({ founding }) => founding);
    const founding = { id: `f${++this.#serial}`, lineage: lineageOf(this.#serial, former) };
    const writes = source.writes.filter(({ board }) => board === null);
    const voters = pis.map((pi) => {
      const { cluster = "", board = "" } = pi.settings?.configuration ?? {};
      const data = { data: "used", owner: { cluster, board, member: board }, founding, hasEntries: true, writes };
      Object.assign(pi, { ...data, unreadable: null, boot: ++this.#serial });
      return board;
    });
    this.clusters.push({ founding, voters, removed: [] });
  }

  /** The leader that the folder's commands find. */
  leader(without?: string): Pi | undefined {
    return this.leaderOf(this.#ownCluster(), without);
  }

  /** What `observeCluster` finds. */
  observe(machines: readonly Pi[]): Observed<Pi> {
    const { authority, text: stored } = this.folder;
    const text = stored ?? recoveredBenchText(machines) ?? newBenchText(machines);
    const bench = benchIn(text);
    const file = { name: "bench.yaml", stored, text, amendments: [] };
    const hostKeys = new Map(bench.boards.map(({ name }) => [name, this.folder.hostKeys?.[name] ?? []]));
    const folder = { machines, file, bench, version, authority, clients: [], hostKeys };
    const amended = withAmendedBench({ ...folder, cluster: this.#observeCluster(bench) });
    return { ...amended, cluster: this.#observeCluster(amended.bench) };
  }

  #take(step: Step<Pi>, bench: Bench): void {
    switch (step.kind) {
      case "writeBench":
        assert.equal(step.before, this.folder.text);
        this.folder.text = step.text;
        return;
      case "renewKeys":
        this.folder.authority = this.#newAuthority();
        return;
      case "createMissingKeys":
        this.folder.authority ??= this.#newAuthority();
        return;
      case "install":
        this.#awaitTurn(step);
        this.#install(step, bench);
        return;
      case "configure": {
        this.#awaitTurn(step);
        const pi = this.#loginOn(step.board, bench);
        assert(pi?.settings, `the bench's login works on ${step.board}`);
        pi.settings = parseSettings(withRoster(bench, step.roster, pi.settings.text));
        return;
      }
      case "checkLogins":
        for (const board of step.boards) assert(this.#loginOn(board, bench), `the bench's login works on ${board}`);
        return;
      case "admit":
        this.#admit(step.boards, bench);
        return;
      case "dismiss": {
        const cluster = this.#ownCluster();
        assert(cluster, "a removal has a leader");
        cluster.removed = [...cluster.removed, ...step.removal.boards];
        cluster.voters = cluster.voters.filter((member) => !step.removal.boards.includes(boardOf(member)));
        return;
      }
      case "uninstall":
        step.machine.settings = null;
        return;
      default:
        step satisfies never;
    }
  }

  #awaitTurn({ board, turn }: RestartStep): void {
    if (turn !== "now" && !this.leader()) throw new FailedStep(`The cluster has no leader before ${board} restarts.`);
    if (turn === "checked" && !this.leader(board)) throw new FailedStep(`The cluster cannot do without ${board}.`);
  }

  #admit(boards: readonly string[], bench: Bench): void {
    const cluster = this.#ownCluster();
    if (cluster !== undefined) cluster.removed = cluster.removed.filter((board) => !boards.includes(board));
    this.admitWaiting();
    const followers = this.followersOf(cluster);
    const waiting = boards.find((board) => followers.every((pi) => pi !== this.#loginOn(board, bench)));
    if (waiting !== undefined) throw new FailedStep(`${waiting} does not vote.`);
  }

  #install({ machine: { identity }, board, role, founders, setsAside }: Adoption<Pi>, bench: Bench): void {
    const pi = this.pis.find((each) => each.identity === identity);
    const listed = bench.boards.find(({ name }) => name === board);
    assert(pi && listed);
    if (setsAside) Object.assign(pi, { ...noData, writes: [] });
    assert.equal(pi.owner?.board ?? board, board, "data stays with its board");
    if (role === "bootstraps") {
      assert(!this.#hadLog.has(board), `${board} gets only one log with a vote`);
      this.#founders = founders;
      this.clusters[0] ??= { founding: { id: "f0" }, voters: founders, removed: [] };
      Object.assign(pi, { founding: this.clusters[0].founding, hasEntries: true });
    }
    this.#hadLog.add(board);
    this.folder.hostKeys = { ...this.folder.hostKeys, [board]: pi.hostKeys };
    // A record that was lost gives no board a first log again.
    this.folder.record = [...(this.folder.record ?? (role === "bootstraps" ? [] : this.#founders)), board];
    pi.owner ??= {
      cluster: bench.cluster,
      board,
      member: role === "bootstraps" ? board : `${board}.${++this.#serial}`,
    };
    const settings = parseSettings(
      formatBoardConfiguration(configurationOf(bench, listed, rackBrokers(bench, true), founders)),
    );
    assert(settings);
    Object.assign(pi, { data: "used", authority: this.folder.authority, settings, version, boot: ++this.#serial });
  }

  #newAuthority(): AuthorityId {
    this.#serial += 1;
    return { publicKey: `key ${this.#serial}`, expiresAtMs: this.#serial };
  }

  #ownCluster(): Cluster | undefined {
    const answering = this.#answering(benchIn(this.folder.text ?? ""));
    return this.clusters.find((cluster) => answering.some((pi) => pi === this.leaderOf(cluster)));
  }

  /** The machine at a board's address, if it is installed as that board. */
  #at(board: string, { boards }: Bench): Pi | undefined {
    const address = boards.find(({ name }) => name === board)?.address;
    return this.pis.find(({ host, settings }) => host === address && settings?.configuration.board === board);
  }

  #loginOn(board: string, bench: Bench): Pi | undefined {
    const pi = this.#at(board, bench);
    return isSameAuthority(pi?.authority ?? null, this.folder.authority) ? pi : undefined;
  }

  /** The boards that are connected to a broker that the folder reaches. */
  #answering(bench: Bench): readonly Pi[] {
    const own = this.running.filter(({ authority }) => isSameAuthority(authority, this.folder.authority));
    const brokers = own.filter((pi) => pi === this.#at(pi.owner?.board ?? "", bench));
    return own.filter((pi) => brokers.some((broker) => pi === broker || lists(pi, broker)));
  }

  #observeCluster(bench: Bench): ObservedCluster {
    if (this.folder.authority === null) return silentCluster;
    const names = bench.boards.map(({ name }) => name);
    const answering = new Map(this.#answering(bench).map((pi) => [pi.owner?.board ?? "", pi]));
    const statuses = new Map([...answering].map(([board, pi]) => [board, this.statusOf(pi)]));
    const leader = leaderOf(statuses);
    const cluster = this.clusters.find(({ founding }) => founding.id === leader?.founding);
    const { running } = this;
    return {
      statuses,
      survey: leader === null || cluster === undefined ? null : { statuses, leader, topics: this.topicsOf(cluster) },
      boots: new Map([...answering].map(([board, { boot }]) => [board, boot ?? 0])),
      residents: new Map(
        names.flatMap((board) => {
          const pi = this.#loginOn(board, bench);
          return pi?.settings ? [[board, { ...pi, settings: pi.settings }]] : [];
        }),
      ),
      otherKeys: names.filter(
        (board) => running.some((pi) => pi === this.#at(board, bench)) && !this.#loginOn(board, bench),
      ),
    };
  }
}

/** Parsing would take most of a test's time. */
function benchIn(text: string): Bench {
  const bench = benches.get(text) ?? parseBench(text, "bench.yaml");
  benches.set(text, bench);
  return bench;
}
