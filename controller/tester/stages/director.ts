/** Carries out the schedule of a stage. It aims faults by the nodes' reports, and measures time in their election timeouts. */

import { noTicket, type Ticket } from "../../../sim/kernel/queue.ts";
import type { Flight, ReportEvent } from "../../../sim/nodes/nodes.ts";
import { grouped, listed } from "../../base/words.ts";
import { slackOf } from "../../check/raft/boots.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";
import type { RunSettings } from "../plan/settings.ts";
import { isLaterStage } from "../plan/stage-names.ts";
import {
  type LaterVerb,
  parseSchedule,
  type ScheduleStep,
  type StageCase,
  type StageRecord,
} from "../plan/stage-schedule.ts";
import type { Lag } from "../programs/host-listener.ts";
import type { Director, DirectorParts } from "../run/director.ts";
import { audit } from "./audit.ts";
import { ClusterView } from "./cluster-view.ts";
import { rejoin, rush, staySmall, uncompactedMax } from "./costs.ts";
import { StageFaults } from "./faults.ts";
import { StageNetwork } from "./network.ts";
import { OneShotClients } from "./one-shot-clients.ts";
import { Pace } from "./pace.ts";
import {
  agree,
  calm,
  elect,
  electDespite,
  limitUsOf,
  pause,
  type StageContext,
  Stall,
  succeed,
  unless,
  until,
  type Waiting,
} from "./progress.ts";
import { Sessions } from "./sessions.ts";
import { StageStory } from "./story.ts";
import { SaveWatch, type UnsavedChange } from "./unsaved.ts";
import { withUnyieldingCandidate } from "./unyielding.ts";

const bulkRequests = { tail: 60, fill: 60, grow: 1_200 };
const bulkClients = 4;

/** The director of one run. */
export class StageDirector implements Director {
  readonly #stageCase: StageCase;
  readonly #parts: DirectorParts;
  readonly #scene: StageContext;
  readonly #story: StageStory;
  readonly #faults: StageFaults;
  readonly #clients: OneShotClients;
  readonly #sessions: Sessions;
  readonly #pace: Pace;
  /** How late a report may be. */
  readonly #slackUs: number;
  /** The nodes, by their letters. An election changes the order. */
  readonly #cast: string[];
  /** `null` in real time, and once the schedule is over. */
  #saveWatch: SaveWatch | null;
  /** The first one since the step `unsaved`, or else since the first step. */
  #unsaved: UnsavedChange | null = null;
  /** From the step `unsaved` on. */
  #crashesUnsaved = false;
  #stall: StageRecord["stall"] = null;
  /** `null` before the start and after the end. */
  #script: Waiting | null = null;
  #wake: Ticket = noTicket;

  constructor(settings: RunSettings, stageCase: StageCase, parts: DirectorParts) {
    const { bench, isRealTime } = settings;
    const { world, traffic, random } = parts;
    const story = new StageStory(world);
    const wake = () => this.wake();
    this.#stageCase = stageCase;
    this.#parts = parts;
    this.#slackUs = slackOf(!isRealTime).reportUs;
    this.#cast = bench.boards.map(({ name }) => name);
    const network = new StageNetwork(world, bench, random);
    const ask: StageContext["ask"] = (node, type, patienceUs) =>
      this.#clients.ask(node, this.#clients.nextRequest(type), true, patienceUs);
    this.#scene = { world, network, view: new ClusterView(), extraTimeouts: 0, ask };
    this.#story = story;
    this.#pace = new Pace(world, this.#scene.view, stageCase);
    this.#saveWatch = isRealTime ? null : new SaveWatch(world, this.#scene.view);
    this.#faults = new StageFaults(this.#scene, traffic, story);
    this.#sessions = new Sessions(this.#scene, { ...parts, note: (text) => story.note(text), wake });
    this.#clients = new OneShotClients(this.#scene, {
      ...parts,
      sessions: this.#sessions,
      story,
      slackUs: this.#slackUs,
      arePatient: stageCase.stage === "hostile" || isLaterStage(stageCase.stage),
      wake,
    });
  }

  /** The faults that have begun. */
  get faults(): readonly NodeFault[] {
    return this.#faults.begun;
  }

  get record(): StageRecord {
    const hasUnsavedChange = this.#unsaved !== null && !this.#crashesUnsaved;
    return { stageCase: this.#stageCase, moments: this.#story.moments, stall: this.#stall, hasUnsavedChange };
  }

  get lag(): Lag {
    return this.#pace.lag;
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
    if (view.add(event, this.#pace.mayBeDelayed))
      this.#story.note(`${event.node} leads term ${view.of(event.node).term}.`);
    this.#story.noteSnapshot(event, commitIndex);
    const unsaved = this.#saveWatch?.add(event) ?? null;
    // A delay may come between a change and its save.
    if (!this.#pace.mayBeDelayed) this.#unsaved ??= unsaved;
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
      const { world } = this.#parts;
      this.#stall = withUnyieldingCandidate(error.violation, world.log, world.nowUs - limitUsOf(this.#scene));
    }
    this.#script = null;
    this.#parts.load.isOver = true;
  }

  *#play(): Waiting {
    const { stage, schedule } = this.#stageCase;
    const { world } = this.#parts;
    const steps = parseSchedule(schedule);
    yield* this.#perform({ verb: "elect", places: [0] });
    this.#unsaved = null;
    yield* unless(() => this.#crashesUnsaved && this.#unsaved !== null, this.#performAll(steps));
    this.#saveWatch = null;
    if (this.#crashesUnsaved && this.#unsaved !== null) yield* this.#crashAfter(this.#unsaved);
    this.#pace.beginStep(false);
    yield* this.#perform({ verb: "heal", places: [] });
    yield* this.#perform({ verb: "start", places: [...this.#cast.keys()] });
    yield* this.#sessions.retry();
    if (stage === "elect") yield* calm(this.#scene);
    else {
      yield* agree(this.#scene);
      yield* succeed(this.#scene, "read");
    }
    yield* this.#clients.finish();
    // The checker excuses what happens just before the end.
    yield* pause(world, 2.1 * this.#slackUs);
  }

  *#performAll(steps: readonly ScheduleStep[]): Waiting {
    for (const step of steps) {
      this.#pace.beginStep();
      yield* this.#perform(step);
      this.#clients.losesAnswers = step.verb === "lose";
      // The story is ordered by time.
      yield* pause(this.#parts.world, 1);
    }
  }

  /** The others then get the time to count what the node has confirmed. */
  *#crashAfter({ node, what }: UnsavedChange): Waiting {
    this.#story.note(`${node} reports ${what}, but its saved state stays the same.`);
    this.#faults.crash([node]);
    yield* pause(this.#parts.world, 2 * this.#slackUs);
  }

  *#perform({ verb, places }: ScheduleStep): Waiting {
    const [scene, faults, clients] = [this.#scene, this.#faults, this.#clients];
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
        return yield* clients.askEach(nodes, verb);
      case "writes":
        return yield* clients.burst(nodes);
      case "swaps":
        for (const node of nodes) yield* clients.swaps(node);
        return;
      case "rewrite":
        for (const node of nodes) yield* clients.rewrite(node);
        return;
      case "load":
        return yield* clients.load(this.#cast);
      case "cut":
        network.separate(nodes);
        return faults.begin(
          nodes.length === 1 ? `${names} is cut off.` : `${names} reach each other, and no other node.`,
        );
      case "mute":
      case "deaf":
        network.cutOneWay(verb, nodes);
        return faults.begin(`All messages ${verb === "mute" ? "from" : "to"} ${names} are lost from now on.`);
      case "noise":
        network.noiseUs = view.timeoutUs;
        return faults.begin("Some messages are lost, late or repeated from now on.");
      case "drop":
        network.dropFirsts();
        return faults.begin("From now on, the first message of each kind between two nodes is lost.");
      case "twice":
        network.isDoubling = true;
        return faults.begin("Every message arrives twice from now on.");
      case "reorder":
        network.reorder(view);
        return faults.begin("Messages overtake each other from now on.");
      case "busy":
        this.#pace.beginStep(true);
        this.#story.note("The machines are busy from now on, so goroutines are sometimes delayed.");
        return;
      case "unsaved":
        this.#crashesUnsaved = true;
        this.#unsaved = null;
        return;
      case "heal":
        network.heal();
        return faults.end(["heal", "release"], "The network is whole again.");
      case "late":
      case "slow":
        network.hold(verb, nodes);
        return faults.begin(`Messages ${verb === "late" ? "to" : "from"} ${names} are held up.`, "release");
      case "release":
        network.release();
        faults.end(["release"], "The messages that were held up arrive.");
        return yield* pause(world, this.#slackUs);
      case "rivals":
        network.hold("late", this.#cast);
        faults.begin("All messages are held up, so that two nodes become candidates.", "release");
        yield* until(
          world,
          () => view.hasRivals(this.#cast),
          () => 4 * view.timeoutUs,
        );
        return yield* this.#perform({ verb: "release", places: [] });
      case "repeat":
        faults.begin(`Copies of old messages arrive at ${names}.`, null);
        for (const node of nodes) network.repeat(node);
        return yield* pause(world, this.#slackUs);
      case "replay":
        faults.begin(`Old messages arrive at ${names}, also some that seemed lost.`, null);
        for (const node of nodes) network.replay(node);
        return yield* pause(world, this.#slackUs);
      case "audit":
        return yield* audit(scene, nodes, {
          calls: this.#parts.load.calls,
          ask: (node, body) => clients.ask(node, body, false),
          note: (text) => faults.begin(text, null),
        });
      case "echo":
        return yield* faults.echo(nodes);
      case "poll":
        this.#story.note("Clients keep sending reads to the majority, until it has a leader.");
        return yield* electDespite(scene, "requests of clients", () => {
          for (const node of network.majority()) clients.ask(node, clients.nextRequest("read"), false);
        });
      case "crash":
        return faults.crash(nodes.filter((node) => world.isAlive(node)));
      case "start":
        return yield* faults.start(nodes.filter((node) => !world.isAlive(node)));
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
        this.#story.noteRequest(
          `A client sends ${listed(nodes)} ${bulkRequests.tail} writes, and gives each up.`,
          `${nodes}`,
        );
        for (const node of nodes) yield* sessions.abandon(node, bulkRequests.tail);
        return;
      case "fill":
      case "grow":
        this.#story.note(`Clients send the leader ${grouped(bulkRequests[verb])} requests.`);
        for (let sent = 0; sent < bulkRequests[verb]; sent += bulkClients)
          if (!(yield* sessions.count(bulkClients))) return;
        return;
      case "snap":
        return yield* this.#snap();
      case "rejoin":
        return yield* rejoin(scene, nodes);
      case "small":
        return yield* staySmall(scene);
      case "rush":
        return yield* rush(scene, sessions, (text) => this.#story.note(text));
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
    const moment = this.#story.noteRequest(`A client sends ${leader} requests.`);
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
}
