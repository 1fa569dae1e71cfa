/**
 * For tests: Pis, a folder and a cluster as plain data, on which plans run without I/O. Two boards talk if they have the same keys,
 * and each lists the other at its present address. Each voter has a topic of its name, with one replica.
 */

import { strict as assert } from "node:assert";
import { stringify } from "yaml";
import { TopicsMachine } from "../../../../device/machine/topics/index.ts";
import type { BoardStatus } from "../../../../device/transport/envelope.ts";
import { boardOf } from "../../../../device/transport/message-codec.ts";
import { type Bench, parseBench } from "../../../../hardware/bench.ts";
import { rackBrokers } from "../../cluster/access.ts";
import { type AuthorityId, isSameAuthority } from "../../keys/authority-id.ts";
import { type Machine, parseSettings } from "./machine.ts";
import { newBenchText } from "./new-bench.ts";
import { type Observed, type ObservedCluster, silentCluster } from "./observed.ts";
import { type Permissions, planAdoption } from "./plan.ts";
import { recoveredBenchText } from "./recovered-bench.ts";
import { planRemoval } from "./removal-plan.ts";
import { type Adoption, type Plan, type RestartStep, type Step, withRoster } from "./steps.ts";

/** A machine whose state the model changes. */
export type Pi = { -readonly [Field in keyof Machine]: Machine[Field] };

/** The operator's folder. `record`: the boards that have had their first log; `null` without a record. */
type Folder = { text: string | null; authority: AuthorityId | null; record: string[] | null };

/** A machine that has never run Adrift. */
export function blankMachine(hostName: string, host = `${hostName}.local`): Pi {
  return {
    ...{ login: `pi@${hostName}`, host, port: 22, identity: hostName, hostName, addresses: [] },
    ...{ platform: "linux-arm64", node: null, canInstallNode: false, hostKeys: [`ssh-ed25519 ${hostName}`] },
    ...{ usedPorts: [22], hasWifi: false, freeMegabytes: 1_000, dataPath: null, pendingCard: null },
    ...{ data: "none", owner: null, founding: null, authority: null, settings: null },
  };
}

export class RackModel {
  /** The machines that are switched on. */
  pis: Pi[] = [];
  folder: Folder = { text: null, authority: null, record: null };
  /** As member ids. */
  voters: readonly string[] = [];
  #removed: readonly string[] = [];
  #founders: readonly string[] = [];
  readonly #hadLog = new Set<string>();
  #serial = 0;

  /** Switches a new machine on. */
  plugIn(hostName: string, host?: string): Pi {
    const pi = blankMachine(hostName, host);
    this.pis.push(pi);
    return pi;
  }

  switchOff(pi: Pi): void {
    this.pis = this.pis.filter((other) => other !== pi);
  }

  plan(named: readonly Pi[], permissions: Permissions = {}): Plan<Pi> {
    const observed = this.#observe(named);
    const { record } = this.folder;
    const founders = this.voters.length === 0 ? observed.bench.boards.map(({ name }) => name) : this.#founders;
    const hasBegun = record !== null || named.some(({ data }) => data === "used");
    const missing = record === null && hasBegun ? [] : founders.filter((board) => !record?.includes(board));
    return planAdoption(observed, { hasBegun, founders, missing }, permissions);
  }

  planRemoval(named: readonly Pi[]): Plan<Pi> {
    return planRemoval(this.#observe(named));
  }

  /** Takes a plan's first steps, and asserts what each relies on. */
  run({ steps, bench }: Plan<Pi>, count = steps.length): void {
    for (const step of steps.slice(0, count)) {
      this.#take(step, bench);
      this.#admitWaiting();
    }
  }

  /** A voter that talks with a majority of them, even `without` one board. */
  leader(without?: string): Pi | undefined {
    const voting = this.pis.filter(
      ({ owner }) => this.voters.includes(owner?.member ?? "") && owner?.board !== without,
    );
    return voting.find((pi) => 2 * voting.filter((other) => talk(pi, other)).length > this.voters.length);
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
        this.#checkTurn(step);
        this.#install(step, bench);
        return;
      case "configure": {
        this.#checkTurn(step);
        const pi = this.#loginOn(step.board, bench);
        assert(pi?.settings, `the bench's login works on ${step.board}`);
        pi.settings = parseSettings(withRoster(bench, step.roster, pi.settings.text));
        return;
      }
      case "checkLogins":
        for (const board of step.boards) assert(this.#loginOn(board, bench), `the bench's login works on ${board}`);
        return;
      case "admit":
        this.#removed = this.#removed.filter((board) => !step.boards.includes(board));
        this.#admitWaiting();
        for (const board of step.boards) assert(this.#follows(this.#loginOn(board, bench)), `${board} votes`);
        return;
      case "dismiss":
        assert(this.leader(), "a removal has a leader");
        this.#removed = [...this.#removed, ...step.removal.boards];
        this.voters = this.voters.filter((member) => !step.removal.boards.includes(boardOf(member)));
        return;
      case "uninstall":
        step.machine.settings = null;
        return;
      default:
        step satisfies never;
    }
  }

  #checkTurn({ board, turn }: RestartStep): void {
    if (turn !== "now") assert(this.leader(), `the cluster has a leader before ${board} restarts`);
    if (turn === "checked") assert(this.leader(board), `the cluster can do without ${board}`);
  }

  #install({ machine, board, role, founders }: Adoption<Pi>, bench: Bench): void {
    const { cluster } = bench;
    assert.equal(machine.owner?.board ?? board, board, "data stays with its board");
    if (role === "bootstraps") {
      assert(!this.#hadLog.has(board), `${board} gets only one log with a vote`);
      if (this.voters.length === 0) this.voters = this.#founders = founders;
    }
    this.#hadLog.add(board);
    // A record that was lost gives no board a first log again.
    this.folder.record = [...(this.folder.record ?? (role === "bootstraps" ? [] : this.#founders)), board];
    machine.owner ??= { cluster, board, member: role === "bootstraps" ? board : `${board}.${++this.#serial}` };
    const boards = bench.boards.map(({ name, inbox }) => ({ name, inbox }));
    const keys = { authority: "a.pem", certificate: "c.pem", privateKey: "k.pem" };
    const serves = { broker: boards.find(({ name }) => name === board)?.inbox, host: "0.0.0.0", port: 8883 };
    const text = stringify({ board, cluster, boards, founders, brokers: rackBrokers(bench, true), serves, keys });
    const settings = parseSettings(text);
    assert(settings, text);
    Object.assign(machine, { data: "used", founding: "f1", authority: this.folder.authority, settings });
  }

  /** A board that the leader reaches joins by itself, in the place of its earlier identity. */
  #admitWaiting(): void {
    const leader = this.leader();
    for (const pi of this.pis) {
      const { owner } = pi;
      if (leader === undefined || owner === null || this.#removed.includes(owner.board) || !talk(leader, pi)) continue;
      this.voters = [...this.voters.filter((member) => boardOf(member) !== owner.board), owner.member];
    }
  }

  #follows(pi: Pi | undefined): boolean {
    const leader = this.leader();
    return pi !== undefined && leader !== undefined && talk(leader, pi) && this.voters.includes(pi.owner?.member ?? "");
  }

  #newAuthority(): AuthorityId {
    this.#serial += 1;
    return { publicKey: `key ${this.#serial}`, expiresAtMs: this.#serial };
  }

  #loginOn(board: string, { boards }: Bench): Pi | undefined {
    const address = boards.find(({ name }) => name === board)?.address;
    return this.#withOurKeys().find((pi) => pi.host === address && pi.owner?.board === board);
  }

  #withOurKeys(): readonly Pi[] {
    return this.pis.filter((pi) => pi.settings !== null && isSameAuthority(pi.authority, this.folder.authority));
  }

  #observe(machines: readonly Pi[]): Observed<Pi> {
    const { authority } = this.folder;
    const text = this.folder.text ?? recoveredBenchText(machines) ?? newBenchText(machines);
    const bench = parseBench(text, "bench.yaml");
    const file = { name: "bench.yaml", text, isMissing: this.folder.text === null };
    const hostKeys = new Map(bench.boards.map(({ name }) => [name, []]));
    return { machines, file, bench, authority, clients: [], hostKeys, cluster: this.#observeCluster(bench) };
  }

  #observeCluster(bench: Bench): ObservedCluster {
    const reached = bench.boards.flatMap(({ name }) => this.#loginOn(name, bench) ?? []);
    const answering = this.#withOurKeys().filter((pi) => reached.some((broker) => pi === broker || lists(pi, broker)));
    const statuses = new Map(answering.map((pi) => [pi.owner?.board ?? "", this.#statusOf(pi)]));
    const leader = statuses.get(this.leader()?.owner?.board ?? "");
    return {
      ...silentCluster,
      statuses,
      survey: leader === undefined ? null : { statuses, leader, topics: this.#topics() },
      formatOf: () => 8,
      settings: new Map(
        reached.flatMap(({ settings }) => (settings ? [[settings.configuration.board, settings]] : [])),
      ),
    };
  }

  #statusOf(pi: Pi): BoardStatus {
    const leader = this.leader();
    return {
      ...{ term: 1, commitIndex: 5, appliedIndex: 5, lastIndex: 5, version: "1", carrier: null, founding: "f1" },
      member: pi.owner?.member ?? "",
      role: pi === leader ? "leader" : "follower",
      leader: this.#follows(pi) ? (leader?.owner?.member ?? null) : null,
      ...{ voters: this.voters, learners: [], pinned: this.#removed },
      boards: pi.settings?.configuration.boards.map(({ name }) => name) ?? [],
    };
  }

  #topics(): TopicsMachine {
    const topics = new TopicsMachine();
    const members = this.voters.map(boardOf);
    const registration = { op: "register", epoch: 0, boot: "1", disk: "1", timeoutMs: 3_000, damaged: [] } as const;
    let index = 0;
    const context = () => ({ index: ++index, timeMs: 0, client: "" });
    for (const board of members) topics.apply({ ...registration, board, members }, context());
    for (const { name, number } of topics.boards) {
      const topic = { name, partitions: 1, replicas: 1, settings: {}, assignment: [[number]] };
      topics.apply({ op: "create", ...topic }, context());
    }
    return topics;
  }
}

function talk(one: Pi, other: Pi): boolean {
  if (one === other) return one.settings !== null;
  return isSameAuthority(one.authority, other.authority) && lists(one, other) && lists(other, one);
}

function lists({ settings }: Pi, { owner, host }: Pi): boolean {
  const inbox = settings?.configuration.boards.find(({ name }) => name === owner?.board)?.inbox;
  return (
    settings?.configuration.brokers.some(({ name, url }) => name === inbox && url === `mqtts://${host}:8883`) === true
  );
}
