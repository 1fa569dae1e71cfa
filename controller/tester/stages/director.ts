/** Carries out the schedule of a stage. It aims faults by the nodes' reports, and measures time in their election timeouts. */

import type { Body } from "../../../device/node/message.ts";
import type { Random } from "../../../device/random.ts";
import { noTicket, type Ticket } from "../../../sim/kernel/queue.ts";
import type { Flight, NodeWorld, ReportEvent } from "../../../sim/nodes/nodes.ts";
import { grouped, listed } from "../../base/words.ts";
import { slackOf } from "../../check/raft/boots.ts";
import { answerText } from "../../check/raft/commands.ts";
import { stepOf } from "../analysis/raft-story.ts";
import type { Clients } from "../clients.ts";
import type { Load } from "../load.ts";
import type { Traffic } from "../traffic.ts";
import { predates, type TrialSettings } from "../trial-types.ts";
import { isLaterStage } from "../workload/stages/names.ts";
import {
  type LaterVerb,
  parseSchedule,
  type ScheduleStep,
  type StageCase,
  type StageRecord,
} from "../workload/stages/schedule.ts";
import type { NodeFault } from "../workload/trial-result.ts";
import { audit } from "./audit.ts";
import { ClusterView } from "./cluster-view.ts";
import { rejoin, staySmall, uncompactedMax } from "./costs.ts";
import { StageNetwork } from "./network.ts";
import {
  type Asked,
  agree,
  calm,
  elect,
  electDespite,
  pause,
  requestText,
  type StageContext,
  Stall,
  succeed,
  until,
  type Waiting,
} from "./progress.ts";
import { Sessions } from "./sessions.ts";

/** The parts of a trial that its director uses. `load` only keeps the calls. */
export type DirectorParts = {
  readonly world: NodeWorld;
  readonly traffic: Traffic;
  readonly clients: Clients;
  readonly load: Load;
  readonly random: Random;
};

type Fault = NodeFault & { toUs: number };

const burstWrites = 12;
const loadRequests = 12;
const bulkRequests = { tail: 60, fill: 60, grow: 1_200 };
const bulkClients = 4;
const patienceUsMin = 1_000_000;
/** Longer than any run. */
const endlessPatienceUs = 86_400_000_000;
const startUsMax = 30_000_000;

/** The director of one run. */
export class Director {
  /** The faults that have begun. */
  readonly faults: Fault[] = [];
  readonly #stageCase: StageCase;
  readonly #parts: DirectorParts;
  readonly #scene: StageContext;
  readonly #sessions: Sessions;
  /** Whether the step before the current one was `lose`. */
  #losesAnswers = false;
  /** How late a report may be. */
  readonly #slackUs: number;
  /** Whether the schedule's clients wait until the run ends, and so get the late answers of a deposed leader. */
  readonly #hasPatientClients: boolean;
  /** The nodes, by their letters. An election changes the order. */
  readonly #cast: string[];
  readonly #moments: { readonly atUs: number; text: string }[] = [];
  /** The active faults, by the step that ends them. */
  #active: { readonly fault: Fault; readonly end: string }[] = [];
  #stall: StageRecord["stall"] = null;
  /** `null` before the start and after the end. */
  #script: Waiting | null = null;
  #wake: Ticket = noTicket;
  /** The last value that a client has tried to store. No two are the same. Since format 7, the first is 0, which is falsy. */
  #value: number;
  /** The last value of key 2 that was acknowledged in time; `null` before the first. */
  #swapped: number | null = null;

  constructor(settings: TrialSettings, stageCase: StageCase, parts: DirectorParts) {
    const { bench, isRealTime } = settings;
    const { world, random } = parts;
    this.#stageCase = stageCase;
    this.#parts = parts;
    this.#value = predates(7, settings) ? 0 : -1;
    this.#slackUs = slackOf(!isRealTime).reportUs;
    this.#hasPatientClients = stageCase.stage === "hostile" || isLaterStage(stageCase.stage);
    this.#cast = bench.boards.map(({ name }) => name);
    const network = new StageNetwork(world, bench, random);
    const ask: StageContext["ask"] = (node, type, patienceUs) =>
      this.#ask(node, this.#requestOf(type), true, patienceUs);
    this.#scene = { world, network, view: new ClusterView(), extraTimeouts: 0, ask };
    this.#sessions = new Sessions(this.#scene, { ...parts, note: (text) => this.#note(text), wake: () => this.wake() });
  }

  get record(): StageRecord {
    return { stageCase: this.#stageCase, moments: this.#moments, stall: this.#stall };
  }

  /** Call when all nodes are ready. */
  begin(): void {
    this.#script = this.#play();
    this.wake();
  }

  /** Lets the current step look at the nodes again, just after what has woken it. */
  wake(atUs = this.#parts.world.nowUs + 1): void {
    const { queue } = this.#parts.world;
    queue.cancel(this.#wake);
    if (this.#script !== null && atUs !== Infinity) this.#wake = queue.at(atUs, () => this.#continue());
  }

  onReport(event: ReportEvent): void {
    const { view } = this.#scene;
    const { commitIndex } = view.of(event.node);
    if (view.add(event)) this.#note(`${event.node} leads term ${view.of(event.node).term}.`);
    // Of the many snapshots, the story has those that a node installs or loads, and those that may take its store back.
    const { report } = event;
    if (report.type === "raft_log" && report.snapshot !== undefined) {
      const { text } = stepOf(event);
      if (report.snapshot.index < commitIndex) this.#note(`${text} It had already committed entry ${commitIndex}.`);
      else if (report.from <= report.snapshot.index) this.#note(text);
    }
    this.wake();
  }

  /** Sends a message between two nodes on its way. */
  carry(flight: Flight): void {
    this.#scene.network.carry(flight, this.#scene.view.of(flight.by).role === "leader");
  }

  #continue(): void {
    try {
      const next = this.#script?.next();
      if (next?.done === false) {
        this.wake(next.value);
        return;
      }
    } catch (error) {
      if (!(error instanceof Stall)) throw error;
      this.#stall = error.violation;
    }
    this.#script = null;
    this.#parts.load.isOver = true;
  }

  *#play(): Waiting {
    const { stage, schedule } = this.#stageCase;
    const { world, clients } = this.#parts;
    const steps = parseSchedule(schedule);
    yield* this.#perform({ verb: "elect", places: [0] });
    for (const step of steps) {
      yield* this.#perform(step);
      this.#losesAnswers = step.verb === "lose";
      // The story is ordered by time.
      yield* pause(world, 1);
    }
    yield* this.#perform({ verb: "heal", places: [] });
    yield* this.#perform({ verb: "start", places: [...this.#cast.keys()] });
    yield* this.#sessions.retry();
    if (stage === "elect") yield* calm(this.#scene);
    else {
      yield* agree(this.#scene);
      yield* succeed(this.#scene, "read");
    }
    if (this.#hasPatientClients) clients.giveUpAll();
    while (clients.openCount > 0) yield Infinity;
    // The checker excuses what happens just before the end.
    yield* pause(world, 2.1 * this.#slackUs);
  }

  *#perform({ verb, places }: ScheduleStep): Waiting {
    const scene = this.#scene;
    const { world, network, view } = scene;
    const nodes = places.flatMap((place) => this.#cast[place] ?? []);
    if (places.length > 0 && nodes.length === 0) return;
    const names = listed(nodes.toSorted());
    switch (verb) {
      case "elect":
        return this.#name(yield* elect(scene), places[0] ?? 0);
      case "calm":
        return yield* calm(scene);
      case "agree":
        return yield* agree(scene);
      case "wait":
        return yield* pause(world, Math.max(2 * view.timeoutUs, 1.5 * this.#slackUs));
      case "write":
      case "read":
      case "cas":
        return yield* this.#await(
          nodes,
          nodes.map((node) => this.#askNoted(node, this.#requestOf(verb))),
        );
      case "writes": {
        this.#note(`Clients send ${names} ${burstWrites} writes.`);
        const burst = nodes.flatMap((node) =>
          Array.from({ length: burstWrites }, () => this.#ask(node, this.#requestOf("write"), false)),
        );
        return yield* this.#await(nodes, burst);
      }
      case "swaps":
        for (const node of nodes) yield* this.#swaps(node);
        return;
      case "load":
        return yield* this.#load();
      case "cut":
        network.separate(nodes);
        return this.#begin(
          nodes.length === 1 ? `${names} is cut off.` : `${names} reach each other, and no other node.`,
        );
      case "mute":
      case "deaf":
        network.cutOneWay(verb, nodes);
        return this.#begin(`All messages ${verb === "mute" ? "from" : "to"} ${names} are lost from now on.`);
      case "noise":
        network.noiseUs = view.timeoutUs;
        return this.#begin("Some messages are lost, late or repeated from now on.");
      case "twice":
        network.isDoubling = true;
        return this.#begin("Every message arrives twice from now on.");
      case "reorder":
        network.reorder(view);
        return this.#begin("Messages overtake each other from now on.");
      case "heal":
        network.heal();
        return this.#end(["heal", "release"], "The network is whole again.");
      case "late":
        network.hold(nodes);
        return this.#begin(`Messages to ${names} are held up.`, "release");
      case "release":
        network.release();
        this.#end(["release"], "The messages that were held up arrive.");
        return yield* pause(world, this.#slackUs);
      case "rivals":
        network.hold(this.#cast);
        this.#begin("All messages are held up, so that two nodes become candidates.", "release");
        yield* until(
          world,
          () => view.hasRivals(this.#cast),
          () => 4 * view.timeoutUs,
        );
        return yield* this.#perform({ verb: "release", places: [] });
      case "repeat":
        this.#begin(`Copies of old messages arrive at ${names}.`, null);
        for (const node of nodes) network.repeat(node);
        return yield* pause(world, this.#slackUs);
      case "replay":
        this.#begin(`Old messages arrive at ${names}, also some that seemed lost.`, null);
        for (const node of nodes) network.replay(node);
        return yield* pause(world, this.#slackUs);
      case "audit":
        return yield* audit(scene, nodes, {
          calls: this.#parts.load.calls,
          ask: (node, body) => this.#ask(node, body, false),
          note: (text) => this.#begin(text, null),
        });
      case "echo":
        return yield* this.#echo(nodes);
      case "poll":
        this.#note("Clients keep sending reads to the majority, until it has a leader.");
        return yield* electDespite(scene, "requests of clients", () => {
          for (const node of network.majority()) this.#ask(node, this.#requestOf("read"), false);
        });
      case "crash":
        return this.#crash(nodes.filter((node) => world.isAlive(node)));
      case "start":
        return yield* this.#start(nodes.filter((node) => !world.isAlive(node)));
      default:
        return yield* this.#performLater(verb, nodes);
    }
  }

  *#performLater(verb: LaterVerb, nodes: readonly string[]): Waiting {
    const [scene, sessions] = [this.#scene, this.#sessions];
    switch (verb) {
      case "lose":
        return;
      case "resend":
        for (const node of nodes) sessions.resend(node);
        return yield* pause(scene.world, this.#slackUs);
      case "retry":
        return yield* sessions.retry();
      case "stale":
        for (const node of nodes) sessions.deliverStale(node);
        return yield* pause(scene.world, this.#slackUs);
      case "tail":
        this.#note(`A client sends ${listed(nodes)} ${bulkRequests.tail} writes, and gives each up.`);
        for (const node of nodes) yield* sessions.abandon(node, bulkRequests.tail);
        return;
      case "fill":
      case "grow":
        this.#note(`Clients send the leader ${grouped(bulkRequests[verb])} requests.`);
        for (let sent = 0; sent < bulkRequests[verb]; sent += bulkClients)
          if (!(yield* sessions.count(bulkClients))) return;
        return;
      case "snap":
        return yield* this.#snap();
      case "rejoin":
        return yield* rejoin(scene, nodes);
      case "small":
        return yield* staySmall(scene);
      default:
        verb satisfies never;
    }
  }

  /** Stops just when the leader has taken a snapshot, so that its log may be empty. */
  *#snap(): Waiting {
    const leader = yield* elect(this.#scene);
    if (leader === undefined) return;
    const own = this.#scene.view.of(leader);
    const before = own.snapshotIndex;
    const moment = this.#note(`A client sends ${leader} requests.`);
    for (let sent = 0; sent <= uncompactedMax && own.snapshotIndex === before; sent += 1)
      if (!(yield* this.#sessions.count(1))) return;
    if (own.snapshotIndex !== before)
      moment.text = `A client sends ${leader} requests, until ${leader} has a snapshot up to entry ${own.snapshotIndex}.`;
  }

  /** Gives the leader this letter, in exchange for its own. */
  #name(leader: string | undefined, place: number): void {
    const other = this.#cast[place];
    if (leader === undefined || other === undefined) return;
    this.#cast[this.#cast.indexOf(leader)] = other;
    this.#cast[place] = leader;
  }

  /** Repeats messages that their receivers must refuse. No copy has a new term, for which a timer may restart once. */
  *#echo(senders: readonly string[]): Waiting {
    const { world, network, view } = this.#scene;
    const flights = network.latestFrom(senders);
    if (flights.length === 0) return;
    const types = new Set(flights.map(({ message }) => JSON.stringify(message.body.type)));
    const copies = `copies of the last ${listed([...types])} from ${listed(senders)}`;
    const states = listed(senders.map((node) => view.textOf(node)));
    this.#begin(`${states}. The majority keeps receiving ${copies}.`, null);
    yield* electDespite(this.#scene, copies, () => {
      for (const { message, by } of flights) {
        if (!view.mayRestartTimer(by, message.dest)) world.deliver(world.depart(message, by));
      }
    });
  }

  #crash(nodes: readonly string[]): void {
    for (const node of nodes.toSorted()) {
      this.#parts.traffic.setUnready(node);
      this.#parts.world.crash(node);
      this.#scene.view.forget(node);
      this.#open(`${node} crashes.`, `start ${node}`, `${node} starts again.`);
    }
    if (nodes.length > 0) this.#note(`${listed(nodes.toSorted())} ${nodes.length === 1 ? "crashes" : "crash"}.`);
  }

  *#start(nodes: readonly string[]): Waiting {
    if (nodes.length === 0) return;
    const { world, traffic } = this.#parts;
    for (const node of nodes) world.start(node);
    const text = `${listed(nodes.toSorted())} ${nodes.length === 1 ? "starts" : "start"} again.`;
    this.#end(
      nodes.map((node) => `start ${node}`),
      text,
    );
    yield* until(
      world,
      () => nodes.every((node) => traffic.isReady(node)),
      () => startUsMax,
    );
  }

  /**
   * Writes key 2 once, and from then on sends two swaps in the wrong order. No write repairs that key, and the first swap
   * succeeds if it is applied again. So the next swaps show whether a node has skipped or repeated an entry.
   */
  *#swaps(node: string): Waiting {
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

  /** Sends random requests within an election timeout, half of them to the leader. */
  *#load(): Waiting {
    const { world, view, network } = this.#scene;
    const { random } = this.#parts;
    this.#note(`Clients send ${loadRequests} requests to all nodes.`);
    for (let sent = 0; sent < loadRequests; sent += 1) {
      const leader = random.chance(1, 2) ? view.leaderOf(network.majority()) : undefined;
      this.#ask(
        leader ?? random.pick(this.#cast),
        this.#requestOf(random.pick(["read", "write", "cas"] as const)),
        false,
      );
      if (random.chance(2, 3)) yield* pause(world, view.timeoutUs / 8);
    }
  }

  /** Waits for answers. If a fault may prevent them, waits only until the nodes have had time to send their entries. */
  *#await(nodes: readonly string[], requests: readonly Asked[]): Waiting {
    const { world, network, view } = this.#scene;
    const isHindered = network.isDisturbed || nodes.some((node) => !network.majority().includes(node));
    const limitUs =
      isHindered || this.#losesAnswers || this.#hasPatientClients ? Math.round(view.timeoutUs / 3) : Infinity;
    yield* until(
      world,
      () => requests.every(({ call }) => call !== null),
      () => limitUs,
    );
  }

  #askNoted(node: string, body: Body): Asked {
    return this.#losesAnswers ? this.#sessions.askInVain(node, body) : this.#ask(node, body, true);
  }

  #ask(
    node: string,
    body: Body,
    isNoted: boolean,
    patienceUs = this.#hasPatientClients ? endlessPatienceUs : 0,
  ): Asked {
    const { clients, load } = this.#parts;
    const asked: Asked = { call: null };
    // These requests make logs long, and each entry may take a follower one heartbeat to refuse and one to receive.
    if (patienceUs === endlessPatienceUs) this.#scene.extraTimeouts += 1;
    const request = `"${requestText(body)}"`;
    const moment = isNoted ? this.#note(`A client sends ${node} ${request}.`) : null;
    const timeoutUs = Math.max(patienceUsMin, patienceUs, 2 * this.#slackUs, 2 * this.#scene.view.timeoutUs);
    clients.ask({ client: load.newClient(), node, body, timeoutUs }, false, (call) => {
      asked.call = call;
      load.calls.push(call);
      this.wake();
      if (moment === null || call.answer === null) return;
      if (moment === this.#moments.at(-1))
        moment.text = `A client sends ${node} ${request}, and gets ${answerText(call)}.`;
      else this.#note(`${node} answers ${request} with ${answerText(call)}.`);
    });
    return asked;
  }

  #requestOf(type: "read" | "write" | "cas"): Body {
    const key = 1;
    if (type === "read") return { type, key };
    // No value is negative, so that nodes may use unsigned numbers.
    this.#value = Math.max(this.#value + 1, type === "cas" ? 1 : 0);
    return type === "write" ? { type, key, value: this.#value } : { type, key, from: this.#value - 1, to: this.#value };
  }

  #note(text: string) {
    const moment = { atUs: this.#parts.world.nowUs, text };
    this.#moments.push(moment);
    return moment;
  }

  /** `end` is the step that ends the fault, or `null` if it takes no time. */
  #begin(text: string, end: string | null = "heal"): void {
    this.#note(text);
    this.#open(text, end, "The fault ends.");
  }

  #open(text: string, end: string | null, endText: string): void {
    const { nowUs } = this.#parts.world;
    const fault = { kind: "stage", text, endText, fromUs: nowUs, toUs: nowUs };
    this.faults.push(fault);
    if (end !== null) this.#active.push({ fault, end });
  }

  #end(ends: readonly string[], text: string): void {
    const ended = this.#active.filter(({ end }) => ends.includes(end));
    this.#active = this.#active.filter((each) => !ended.includes(each));
    for (const { fault } of ended) fault.toUs = this.#parts.world.nowUs;
    if (ended.length > 0) this.#note(text);
  }
}
