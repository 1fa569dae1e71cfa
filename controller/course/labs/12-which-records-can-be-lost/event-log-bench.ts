/** One partition on five simulated boards, and a producer beside its leader. Plays a list of sends and faults. */

import { type ApiName, apis, errors } from "../../../../device/gateway/kafka/codec/index.ts";
import { KafkaGateway, kafkaDefaults } from "../../../../device/gateway/kafka/index.ts";
import { GroupsMachine } from "../../../../device/machine/groups/index.ts";
import { TopicsMachine } from "../../../../device/machine/topics/index.ts";
import { writeBatch } from "../../../../device/partitions/batch/index.ts";
import type { Log } from "../../../../device/partitions/log/index.ts";
import { encodeUtf8 } from "../../../../device/utf8.ts";
import type { World } from "../../../../sim/cluster/world.ts";
import { Connection } from "../../../../sim/services/event-log/clients/connection.ts";
import type { ServicePart } from "../../../../sim/services/service.ts";
import { listed } from "../../../base/words.ts";
import type { LogRow } from "../../../experiment/report/figure.ts";
import type { Stop } from "../../scenes/caller.ts";
import { ServiceBoards } from "../../scenes/service-boards.ts";
import { lined, type Recording, sidesWithout } from "../../trace/recording.ts";
import type { TracedMessage } from "../../trace/trace.ts";

/** The settings of a run. */
export type Cell = { readonly acks: 0 | 1 | "all"; readonly minIsr: number };

/** A call of the learner's fault. `subject` is a record's value or a board. */
export type FaultStep =
  { readonly kind: "send" | "cut" | "destroy"; readonly subject: string } | { readonly kind: "wait" | "heal" };

/** The calls of a learner's fault, their lines, and the stop if its code has failed after them. */
export type Fault = {
  readonly steps: readonly FaultStep[];
  readonly places: readonly (string | null)[];
  readonly stop: Stop | null;
};

/** What a run shows. A record is `done` once it is acknowledged or, with `acks=0`, sent. */
export type PlayedFault = {
  readonly done: readonly string[];
  /** The records that are done, and in no remaining log. */
  readonly lost: readonly string[];
  /** `step` is the index of the step that a sentence describes. */
  readonly story: readonly { readonly text: string; readonly step: number | null }[];
  /** The final logs. */
  readonly logs: readonly LogRow[];
};

/** The boards with a replica. Two more boards keep Raft's majority while two of these are cut off. */
export const replicas: readonly string[] = ["n1", "n2", "n3"];

const topic = "orders";
/** Enough for a copy and an answer, and much less than a board's timeout. */
const sliceUs = 100_000;
/** Enough for an election of Raft followed by a board's timeout. */
const waitUs = 2_000_000;

/** A recording of the run, and the learner's line of each step. */
type Traced = { readonly recording: Recording; readonly places: readonly (string | null)[] };

/** Plays the steps. Unless the fault's code has failed after them, then heals all cables and lets the replicas catch up. */
export function playFault(cell: Cell, { steps, places, stop }: Fault, recording?: Recording): PlayedFault {
  const bench = new LogBench(cell, recording && { recording, places });
  for (const [index, step] of steps.entries()) bench.play(step, index);
  if (stop === null) bench.finish();
  return bench.result();
}

/** Offset and leader epoch identify a record in any replica. */
type Appended = { readonly value: string; readonly offset: number; readonly epoch: number };

class LogBench {
  readonly #cell: Cell;
  readonly #traced: Traced | undefined;
  readonly #world: World;
  readonly #boards: ServiceBoards;
  readonly #gateways = new Map<string, KafkaGateway>();
  readonly #cut = new Set<string>();
  readonly #appended: Appended[] = [];
  readonly #done: string[] = [];
  readonly #story: PlayedFault["story"][number][] = [];
  /** The values in each replica and the roles, as far as the story has reported them. */
  readonly #held = new Map<string, readonly string[]>();
  #reportedRoles = "";
  /** Reported after the copies that led to them. */
  readonly #answers: (readonly [text: string, message: TracedMessage])[] = [];

  constructor(cell: Cell, traced: Traced | undefined) {
    this.#traced = traced;
    this.#cell = cell;
    const machines = [{ createMachine: () => new TopicsMachine() }, { createMachine: () => new GroupsMachine() }];
    this.#boards = new ServiceBoards("event-log", 5, 1, [...machines, this.#port()]);
    this.#world = this.#boards.world;
    this.#createTopic();
    this.#pass(sliceUs);
  }

  play(step: FaultStep, index: number): void {
    switch (step.kind) {
      case "send":
        this.#send(step.subject, index);
        break;
      case "cut":
        this.#cut.add(step.subject);
        this.#note(`${step.subject}'s cable is cut.`, index);
        this.#world.network.cutCable(step.subject, "both");
        break;
      case "destroy":
        this.#gateways.delete(step.subject);
        this.#note(`${step.subject} is destroyed, with its disk.`, index);
        this.#world.powerCut(step.subject);
        break;
      case "heal":
        this.#heal(index);
        break;
      case "wait":
        this.#note("Two seconds pass.", index);
        this.#pass(waitUs);
        break;
      default:
        step satisfies never;
    }
  }

  finish(): void {
    if (this.#cut.size > 0) this.#heal(null);
    this.#pass(1.5 * waitUs);
  }

  result(): PlayedFault {
    const { leader } = this.#roles();
    const kept = replicas.flatMap((board) => this.#valuesOn(board));
    const logs = replicas.map((name): LogRow => {
      if (!this.#gateways.has(name)) return { name, entries: null, remark: "destroyed" };
      return { name, entries: this.#valuesOn(name), remark: name === leader ? "leads" : "" };
    });
    return { done: this.#done, lost: this.#done.filter((value) => !kept.includes(value)), story: this.#story, logs };
  }

  #send(value: string, index: number): void {
    const { acks } = this.#cell;
    const { leader, epoch } = this.#roles();
    const log = this.#logOn(leader);
    if (leader === null || log === undefined) {
      this.#note(`The producer cannot send "${value}": no running node leads.`, index);
      return;
    }
    this.#note(`The producer sends "${value}" to ${leader}${acks === 0 ? ", and expects no answer" : ""}.`, index, {
      from: "producer",
      to: leader,
      label: `"${value}"`,
    });
    if (acks === 0) this.#done.push(value);
    const offset = log.endOffset;
    const records = [
      writeBatch([{ timestamp: this.#world.board(leader).wallMs, key: null, value: encodeUtf8(value) }]),
    ];
    const topics = [{ name: topic, partitions: [{ partition: 0, records }] }];
    const request = { acks: acks === "all" ? -1 : acks, timeoutMs: 30_000, topics };
    this.#connect(leader).ask({ board: leader }, "produce", request, (response) => {
      if (response === null) return;
      const error = response.topics[0]?.partitions[0]?.error;
      if (error === errors.none) this.#done.push(value);
      this.#answers.push([
        `${leader} ${answerText(value, error)}.`,
        { from: leader, to: "producer", label: error === errors.none ? "ok" : "error" },
      ]);
    });
    this.#boards.pass(sliceUs);
    if (log.endOffset > offset) {
      this.#appended.push({ value, offset, epoch });
      this.#held.set(leader, [...(this.#held.get(leader) ?? []), value]);
    }
    this.#report();
  }

  #heal(index: number | null): void {
    for (const cable of this.#cut) this.#world.network.healCable(cable);
    this.#cut.clear();
    this.#note(index === null ? "In the end, all cables are healed." : "All cables are healed.", index);
  }

  #pass(us: number): void {
    for (let passedUs = 0; passedUs < us; passedUs += sliceUs) {
      this.#boards.pass(sliceUs);
      this.#report();
    }
  }

  /** Adds to the story what has changed since the last call. */
  #report(): void {
    const { leader, isr } = this.#roles();
    for (const board of replicas.filter((each) => this.#gateways.has(each))) {
      const [before, now] = [this.#held.get(board) ?? [], this.#valuesOn(board)];
      const deleted = before.filter((value) => !now.includes(value));
      const copied = now.filter((value) => !before.includes(value));
      this.#held.set(board, now);
      if (deleted.length > 0) this.#note(`${board} deletes ${quoted(deleted)}, which its leader lacks.`);
      if (copied.length > 0)
        this.#note(`${board} copies ${quoted(copied)}.`, null, {
          from: leader ?? board,
          to: board,
          label: quoted(copied),
        });
    }
    const roles = leader === null ? "No replica may lead." : `${leader} leads. In sync: ${listed(isr)}.`;
    if (roles !== this.#reportedRoles) this.#note(roles);
    this.#reportedRoles = roles;
    for (const [text, message] of this.#answers.splice(0)) this.#note(text, null, message);
  }

  #note(text: string, step: number | null = null, ...messages: readonly TracedMessage[]): void {
    this.#story.push({ text, step });
    if (this.#traced === undefined) return;
    const [{ recording, places }, { leader, isr }] = [this.#traced, this.#roles()];
    for (const name of replicas) {
      const log = (this.#held.get(name) ?? []).map((value, index) => ({ index, text: value, state: "final" }) as const);
      const role = name === leader ? "leads" : isr.includes(name) ? "in sync" : "not in sync";
      if (this.#gateways.has(name))
        recording.set(name, { log, look: name === leader ? "strong" : "plain", ...lined(role) });
      else recording.set(name, { log: [], look: "off", ...lined("destroyed") });
    }
    recording.set("producer", lined("written:", quoted(this.#done) || "nothing"));
    recording.sides = sidesWithout(this.#cut);
    recording.tell(text, messages, places[step ?? -1]);
  }

  /** The latest roles that any board has applied. */
  #roles(): { readonly leader: string | null; readonly epoch: number; readonly isr: readonly string[] } {
    const view = this.#metadata();
    const { leader = null, leaderEpoch = 0, isr = [] } = view?.topicNamed(topic)?.partitions[0] ?? {};
    const nameOf = (number: number): string => view?.board(number)?.name ?? "";
    return { leader: leader === null ? null : nameOf(leader), epoch: leaderEpoch, isr: isr.map(nameOf) };
  }

  #metadata(): TopicsMachine | undefined {
    return this.#world.boards
      .map(({ replica }) => replica?.machines?.machines.get("topics"))
      .filter((machine) => machine instanceof TopicsMachine)
      .toSorted((one, other) => other.revision - one.revision)[0];
  }

  #logOn(board: string | null): Log | undefined {
    const [log] = this.#gateways.get(board ?? "")?.replicas?.logs.all.values() ?? [];
    return log;
  }

  #valuesOn(board: string): readonly string[] {
    const log = this.#logOn(board);
    const isInLog = ({ offset, epoch }: Appended): boolean => {
      const end = log?.endOfEpoch(epoch);
      return end?.epoch === epoch && offset < end.endOffset;
    };
    return this.#appended.filter(isInLog).map(({ value }) => value);
  }

  #createTopic(): void {
    const runUntil = (condition: () => boolean): void => {
      if (!this.#world.runUntilTrue(condition, 5 * waitUs)) throw new Error("The lab's topic could not be created.");
    };
    runUntil(() => this.#world.leader !== null);
    // Boards register only after a client's first request.
    const controller = this.#world.leader?.name ?? "";
    this.#connect(controller).send(controller, "metadata", { topics: [], allowAutoTopicCreation: false });
    runUntil(() => this.#metadata()?.boards.filter(({ isFenced }) => !isFenced).length === this.#world.boards.length);
    const numbers = replicas.map((board) => this.#metadata()?.boardNamed(board)?.number ?? 0);
    const created = {
      name: topic,
      partitionCount: -1,
      replicationFactor: -1,
      assignments: [{ partition: 0, replicas: numbers }],
      configs: [{ name: "min.insync.replicas", value: String(this.#cell.minIsr) }],
    };
    this.#connect(controller).send(controller, "createTopics", { topics: [created], timeoutMs: 1_000 });
    runUntil(() => this.#roles().leader !== null);
  }

  /** A new connection from beside a board. No run lasts until its requests time out. */
  #connect(board: string): Connection {
    const versionOf = (name: ApiName) => apis[name].last;
    return new Connection({
      place: this.#boards.placeBeside(board),
      versionOf,
      workload: { retryAfterUs: 100 * waitUs },
    });
  }

  #port(): ServicePart {
    return {
      gateway: {
        protocol: "kafka",
        create: (host) => {
          const gateway = new KafkaGateway(host, kafkaDefaults);
          this.#gateways.set(host.board, gateway);
          return gateway;
        },
      },
    };
  }
}

function answerText(value: string, error: number | undefined): string {
  if (error === errors.none) return `acknowledges "${value}"`;
  const isShort = error === errors.notEnoughReplicas || error === errors.notEnoughReplicasAfterAppend;
  return `answers "${value}" with an error${isShort ? ": too few replicas are in sync" : ""}`;
}

/** `"A" and "B"`. */
export function quoted(values: readonly string[]): string {
  return listed(values.map((value) => `"${value}"`));
}
