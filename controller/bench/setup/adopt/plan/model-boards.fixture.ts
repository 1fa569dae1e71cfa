/**
 * For tests: what the boards on a network do, as plain data. Two boards talk if they have the same keys and cluster, and each lists
 * the other at its present address. A board that sees a successor of its cluster stops serving, by the boards' own rule.
 *
 * These boards do not check their data after an adoption, so a plan must be right without that.
 */

import type { ClusterIdentity } from "../../../../../device/cluster-identity.ts";
import { TopicsMachine } from "../../../../../device/machine/topics/index.ts";
import { directoryRules } from "../../../../../device/replica/data-directory/rules.ts";
import type { BoardStatus } from "../../../../../device/transport/envelope.ts";
import { boardOf } from "../../../../../device/transport/message-codec.ts";
import { isSameAuthority } from "../../../keys/authority-id.ts";
import { noData } from "../machines/installation.ts";
import type { Machine } from "../machines/machine.ts";

/** A machine whose state the model changes. `writes` are those on its disk. */
export type Pi = { -readonly [Field in keyof Machine]: Machine[Field] } & { writes: readonly Write[] };

/** An acknowledged write. All members store it, unless it is a record of the topic that only `board` has. */
export type Write = { readonly number: number; readonly board: string | null };

/** The state that a cluster's log holds. `voters` are member ids, and `removed` the boards that may not join. */
export type Cluster = { readonly founding: ClusterIdentity; voters: readonly string[]; removed: readonly string[] };

/** The size of every cluster's state. */
export const stateBytes = 20e6;

/** A machine that has never run Adrift. */
export function blankMachine(hostName: string, host = `${hostName}.local`, identity = hostName): Pi {
  return {
    ...{ login: `pi@${identity}`, host, port: 22, identity, hostName, addresses: [], memoryBytes: 2e9 },
    ...{ platform: "linux-arm64", node: null, hostKeys: [`ssh-ed25519 ${identity}`] },
    ...{ usedPorts: [22], hasWifi: false, freeMegabytes: 1_000, dataPath: null, pendingCard: null },
    ...{ ...noData, version: null, authority: null, settings: null, writes: [] },
  };
}

export class ModelBoards {
  /** The machines that are switched on. */
  pis: Pi[] = [];
  readonly clusters: Cluster[] = [];
  #writes = 0;

  /** The machines whose boards run. Of two with one name, the one that no other board lists has stopped itself. */
  get running(): readonly Pi[] {
    const started = this.pis.filter(({ settings, owner, unreadable }) => settings && owner && unreadable === null);
    const isListed = (pi: Pi): boolean => started.some((other) => !areTwins(pi, other) && lists(other, pi));
    const bySeniority = started.toSorted((one, other) => Number(isListed(other)) - Number(isListed(one)));
    return started.filter((pi) => bySeniority.find((other) => areTwins(pi, other)) === pi);
  }

  clusterOf({ founding }: Pi): Cluster | undefined {
    return this.clusters.find((cluster) => cluster.founding.id === founding?.id);
  }

  /** A voter that talks with a majority of them, even `without` one board. */
  leaderOf(cluster: Cluster | undefined, without?: string): Pi | undefined {
    const { running } = this;
    const voting = running.filter(
      (pi) => this.isVoter(pi, cluster) && pi.owner?.board !== without && successorOf(pi, running) === undefined,
    );
    return voting.find((pi) => 2 * voting.filter((other) => talk(pi, other)).length > (cluster?.voters.length ?? 0));
  }

  isVoter(pi: Pi, cluster = this.clusterOf(pi)): boolean {
    return cluster !== undefined && this.clusterOf(pi) === cluster && cluster.voters.includes(pi.owner?.member ?? "");
  }

  /** The voters that take part in a cluster with a quorum. */
  followersOf(cluster: Cluster | undefined): readonly Pi[] {
    const leader = this.leaderOf(cluster);
    return leader === undefined ? [] : this.running.filter((pi) => this.isVoter(pi, cluster) && talk(leader, pi));
  }

  /** Each cluster with a quorum acknowledges a write, and each of its followers a record. */
  acknowledgeWrites(): void {
    for (const cluster of this.clusters) {
      const shared = { number: ++this.#writes, board: null };
      for (const pi of this.followersOf(cluster)) {
        pi.writes = [...pi.writes, shared, { number: ++this.#writes, board: pi.owner?.board ?? "" }];
      }
    }
  }

  /** A board that a leader reaches joins by itself, in the place of its earlier identity, and gets the shared writes. */
  admitWaiting(): void {
    for (const cluster of this.clusters) {
      const leader = this.leaderOf(cluster);
      if (leader === undefined) continue;
      const shared = this.followersOf(cluster).flatMap(({ writes }) => writes.filter(({ board }) => board === null));
      for (const pi of this.running) {
        const { board = "", member = "" } = pi.owner ?? {};
        if ((this.clusterOf(pi) ?? cluster) !== cluster || cluster.removed.includes(board) || !talk(leader, pi))
          continue;
        cluster.voters = [...cluster.voters.filter((voter) => boardOf(voter) !== board), member];
        Object.assign(pi, {
          founding: cluster.founding,
          hasEntries: true,
          writes: [...new Set([...pi.writes, ...shared])],
        });
      }
    }
  }

  statusOf(pi: Pi): BoardStatus {
    const cluster = this.clusterOf(pi);
    const leader = this.leaderOf(cluster);
    const followers = this.followersOf(cluster);
    const successor = successorOf(pi, this.running)?.owner?.board;
    const twin = this.pis.find((other) => other !== pi && other.settings && other.owner && areTwins(pi, other));
    const lastIndex = pi.hasEntries ? 5 : 0;
    const quotaBytes = Math.min(...[pi, ...followers].map(quotaOf));
    return {
      ...{ term: 1, commitIndex: lastIndex, appliedIndex: lastIndex, lastIndex, version: "1", carrier: null },
      member: pi.owner?.member ?? "",
      role: pi === leader ? "leader" : "follower",
      leader: followers.includes(pi) ? (leader?.owner?.member ?? null) : null,
      ...{ voters: cluster?.voters ?? [], learners: [], pinned: cluster?.removed ?? [] },
      boards: pi.settings?.configuration.boards.map(({ name }) => name) ?? [],
      space: { stateBytes, quotaBytes, ownQuotaBytes: quotaOf(pi) },
      ...(cluster && { founding: cluster.founding.id }),
      ...(successor && { replacedBy: successor }),
      ...(twin && { copies: [pi.host, twin.host] }),
    };
  }

  /** Each voter has a topic of its name, with one replica. */
  topicsOf({ voters }: Cluster): TopicsMachine {
    const topics = new TopicsMachine();
    const members = voters.map(boardOf);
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

/** Whether one machine's board connects to the broker on another. */
export function lists({ settings }: Pi, other: Pi): boolean {
  const { boards = [], brokers = [] } = settings?.configuration ?? {};
  const inbox = boards.find(({ name }) => name === other.settings?.configuration.board)?.inbox;
  return brokers.some(({ name, url }) => name === inbox && url === `mqtts://${other.host}:8883`);
}

function talk(one: Pi, other: Pi): boolean {
  return one === other || (isSameAuthority(one.authority, other.authority) && lists(one, other) && lists(other, one));
}

function areTwins(one: Pi, other: Pi): boolean {
  return one === other || (one.owner?.board === other.owner?.board && isSameAuthority(one.authority, other.authority));
}

/** A stamp needs only one connection, and boards pass it on. */
function successorOf(pi: Pi, running: readonly Pi[]): Pi | undefined {
  const seenBy = (one: Pi): readonly Pi[] =>
    running.filter(
      (other) => isSameAuthority(one.authority, other.authority) && (lists(one, other) || lists(other, one)),
    );
  const replaces = ({ founding }: Pi): boolean => founding !== null && directoryRules.replaces(founding, pi.founding);
  return pi.hasEntries ? [pi, ...seenBy(pi)].flatMap(seenBy).find(replaces) : undefined;
}

function quotaOf({ settings, memoryBytes }: Pi): number {
  const megabytes = settings?.configuration.quotaMegabytes;
  return megabytes === undefined ? (memoryBytes / 2 - 32e6) / 3 : megabytes * 1e6;
}
