/**
 * The search for the smallest schedule that breaks a promise.
 *
 * A small case runs first in the usual order: messages arrive in the order in which they were sent. Then it runs with
 * one surprise at each possible place, then with two, then with three. So the first failure is also the smallest. No
 * state is copied: each run is executed again from its list of surprises.
 */

import type { Body, Message, Program } from "../../device/node/index.ts";
import { hostOf } from "./node-host.ts";
import { cableBetween, type Flight, type NodeEvent, NodeWorld, type Witness } from "./nodes.ts";

/** A few nodes and requests. */
export type SmallCase = {
  readonly ids: readonly string[];
  /** The requests of each client, which sends the next one when the last one is answered. All clients begin at once. */
  readonly clients: readonly (readonly ClientRequest[])[];
  /** The kinds of surprises to try. A node that restarts has lost everything that it did not save. */
  readonly surprises: readonly SurpriseKind[];
  /**
   * A request that changes nothing and is answered at once, such as `{ type: "read" }`. Its answer shows what clients of
   * a node see. Default: views are empty.
   */
  readonly view?: Body;
  /** Messages to which nothing unusual happens, such as acknowledgements. Default: none. */
  readonly isRoutine?: (message: Message) => boolean;
  /** Messages that are late in every run, without counting as surprises. Default: none. */
  readonly isAlwaysLate?: (message: Message) => boolean;
  /** Whether a node's messages to itself can have surprises too. Default: no. */
  readonly holdsOwnMessages?: boolean;
  /** Whether late messages arrive in reverse order. Default: no. */
  readonly reversesLate?: boolean;
  /** The nodes that can restart. Default: all. */
  readonly restarting?: readonly string[];
  /** How long a message is `overdue`, and a node is `down`. Default: 5 s. */
  readonly outageMs?: number;
  /** The time for timers at the end, after all surprises are over. Default: 1 s. */
  readonly settleMs?: number;
  /** Whether timers go on after that time and `events` further events, for nodes that may wait long. Default: no. */
  readonly goesOn?: (events: number, viewOf: (id: string) => Body, calls: readonly Call[]) => boolean;
};

/** A client's request to the node beside it. */
export type ClientRequest = {
  readonly node: string;
  readonly body: Body;
  /** The client waits until its node's answer to `view` satisfies this. */
  readonly when?: (view: Body) => boolean;
  /** The client waits for this time after its last answer. */
  readonly pauseMs?: number;
};

/**
 * - `late`: a message waits until nothing else can happen.
 * - `dies`: a node dies, and the last messages that it sent are lost.
 * - `restarts`: the same, or after all its messages have left, and the node starts again immediately.
 * - `cut`: a cable is cut while a message is on it, until nothing else can happen.
 * - `lost`: a message never arrives.
 * - `repeated`: a message arrives, and again when nothing else can happen, before the late ones.
 * - `overdue`: a message waits for `outageMs` while timers run. It arrives even if its sender has died.
 * - `down`: as `restarts`, but the node starts only after `outageMs`, while the timers of the others run.
 */
export type SurpriseKind = Place["kind"];

const messageSurprises = ["late", "cut", "lost", "repeated", "overdue"] as const;
const nodeSurprises = ["dies", "restarts", "down"] as const;

/** A place in a run at which a surprise is possible, or happened. */
export type Place =
  | { readonly kind: (typeof messageSurprises)[number]; readonly flight: Flight }
  | {
      readonly kind: (typeof nodeSurprises)[number];
      readonly node: string;
      /** The messages of its last turn that are lost. */
      readonly lost: readonly Flight[];
    };

/** A client's request and its answer. */
export type Call = {
  readonly node: string;
  readonly body: Body;
  /** What clients of the node saw when the request was sent. */
  readonly view: Body;
  readonly sentUs: number;
  answer: Body | null;
  answeredUs: number | null;
};

/** One run of a small case. */
export type SmallRun = {
  /** The surprises as indexes of `places`, ascending. They determine the run. */
  readonly surprises: readonly number[];
  readonly places: readonly Place[];
  readonly calls: readonly Call[];
  /** By node: what its clients saw last, before its death or at the end. */
  readonly views: ReadonlyMap<string, Body>;
  /** The nodes that died and did not start again. */
  readonly dead: ReadonlySet<string>;
  readonly log: readonly NodeEvent[];
  /** Whether the run was ended because the nodes did not stop sending messages. */
  readonly isEndless: boolean;
};

/** What a person would notice in a run: surprises, answers to clients, and changes of what clients of a node see. */
export type Moment = { readonly atUs: number } & (
  | { readonly kind: "surprise"; readonly place: Place }
  | { readonly kind: "answer"; readonly call: Call }
  | { readonly kind: "view"; readonly node: string; readonly before: Body; readonly now: Body }
);

/** Returns what is wrong with a run, by default as one sentence, or `null`. */
export type Judge<Problem = string> = (run: SmallRun) => Problem | null;

/** The result of a search. */
export type Search<Problem = string> = {
  readonly runs: number;
  readonly failure: { readonly run: SmallRun; readonly problem: Problem | string } | null;
};

/** Runs `program` with up to `surprisesMax` surprises, up to the first failure. */
export function findSmallestFailure<Problem>(
  program: Program,
  small: SmallCase,
  judge: Judge<Problem>,
  surprisesMax = 3,
): Search<Problem> {
  let runs = 0;
  let lists: (readonly number[])[] = [[]];
  for (let count = 0; count <= surprisesMax; count += 1) {
    const longer: (readonly number[])[] = [];
    for (const surprises of lists) {
      runs += 1;
      const run = runWith(program, small, surprises);
      const problem = problemOf(run, judge);
      if (problem !== null) return { runs, failure: { run, problem } };
      if (count === surprisesMax) continue;
      // Up to its last surprise, a longer run is the same. So it adds a later place.
      const first = (surprises.at(-1) ?? -1) + 1;
      for (let place = first; place < run.places.length; place += 1) longer.push([...surprises, place]);
    }
    lists = longer;
  }
  return { runs, failure: null };
}

/** Follows a run. A surprise is announced just before it takes effect. */
export type Audience = {
  readonly onMoment?: (moment: Moment) => void;
  readonly witness?: Witness;
  /** Later changes of views are no moments. Default: no limit. */
  readonly viewsMax?: number;
};

/** Runs a small case with these surprises. */
export function runWith(
  program: Program,
  small: SmallCase,
  surprises: readonly number[],
  audience: Audience = {},
): SmallRun {
  return new SurprisingRun(program, small, surprises, audience).execute();
}

/** Repeats a run and returns its moments, in order. */
export function momentsOf(
  program: Program,
  small: SmallCase,
  surprises: readonly number[],
  viewsMax = Infinity,
): readonly Moment[] {
  const moments: Moment[] = [];
  runWith(program, small, surprises, { onMoment: (moment) => moments.push(moment), viewsMax });
  return moments;
}

/** What is wrong with a run: a node that stopped with an error, messages without end, or what `judge` finds. */
export function problemOf<Problem>(run: SmallRun, judge: Judge<Problem>): Problem | string | null {
  const end = run.log.find((event) => event.kind === "fails");
  if (end !== undefined) return `${end.node} stopped with an error: ${end.error}`;
  if (run.isEndless) return "The nodes never stop sending messages. Does one forward a message that it already had?";
  return judge(run);
}

/** A small case that works has far fewer events, apart from those of timers: one more is allowed for each ms. */
const eventsMax = 5_000;
/** An exchange of one message for each ms stays below that limit. It is endless if it lasts this long after a request. */
const exchangeUsMax = 10_000_000;
const yearUs = 365 * 24 * 3_600 * 1_000_000;

/** Each node's wall clock is this far ahead of the previous node's, so that no program passes by comparing them. */
const clockStepUs = 60_000_000;

type Client = {
  readonly name: string;
  readonly requests: ClientRequest[];
  /** The call that waits for its answer. */
  call: Call | null;
  /** The end of the pause before the next request. */
  readyUs: number;
};

class SurprisingRun {
  readonly #small: SmallCase;
  readonly #surprises: ReadonlySet<number>;
  readonly #world: NodeWorld;
  readonly #places: Place[] = [];
  readonly #calls: Call[] = [];
  readonly #clients: readonly Client[];
  readonly #views = new Map<string, Body>();
  readonly #dead = new Set<string>();
  /** Late messages, and cables that are cut, until nothing else can happen. */
  #late: Flight[] = [];
  readonly #cuts = new Set<string>();
  /** Messages that will arrive a second time. */
  readonly #repeated: Flight[] = [];
  readonly #overdue = new Set<Flight>();
  /** When the last overdue message travels on, or the last node that is down starts. 0 without such a surprise. */
  #outagesEndUs = 0;
  /** Calls that a node had not answered when it died. */
  readonly #orphans = new Set<Call>();
  #isOver = false;
  readonly #onMoment: Audience["onMoment"];
  /** What the clients of each node saw at its last moment. */
  readonly #shown = new Map<string, Body>();
  #viewsLeft: number;

  constructor(
    program: Program,
    small: SmallCase,
    surprises: readonly number[],
    { onMoment, witness, viewsMax = Infinity }: Audience,
  ) {
    this.#viewsLeft = viewsMax;
    this.#small = small;
    this.#onMoment = onMoment;
    this.#surprises = new Set(surprises);
    this.#clients = small.clients.map((requests, index) => {
      return { name: `c${index + 1}`, requests: [...requests], call: null, readyUs: 0 };
    });
    this.#world = new NodeWorld({
      ids: small.ids,
      seed: 1,
      witness,
      start: hostOf(program),
      holdsOwnMessages: small.holdsOwnMessages === true,
      onSent: (by, flights) => this.#depart(by, flights),
    });
    for (const [place, id] of small.ids.entries()) this.#world.clockOf(id).jumpWall(place * clockStepUs);
  }

  execute(): SmallRun {
    const world = this.#world;
    const settleUs = (this.#small.settleMs ?? 1_000) * 1_000;
    let beganUs: number | null = null;
    let isExchangeEndless = false;
    const isEndless = () => isExchangeEndless || world.log.length > eventsMax + world.nowUs / 1_000;
    const mayGoOn = () => !world.hasFailed && !isEndless();
    world.runUntil(0);
    for (const client of this.#clients) this.#prepareNext(client);
    while (mayGoOn()) {
      const calls = this.#calls.length;
      const isBusy = this.#sendRequests();
      if (world.isQuiet || this.#calls.length > calls) beganUs = null;
      else beganUs ??= world.nowUs;
      isExchangeEndless = beganUs !== null && world.nowUs - beganUs > exchangeUsMax;
      if (!world.isQuiet) world.queue.step();
      else if (this.#abandonOrphans()) continue;
      else if (this.#late.length + this.#cuts.size + this.#repeated.length > 0) this.#endSurprises();
      else if (world.queue.stepUntil(this.#outagesEndUs)) continue;
      // Only a timer can help a client that still waits.
      else if (!isBusy || !world.queue.stepUntil(this.#outagesEndUs + settleUs)) break;
    }
    this.#isOver = true;
    const endUs = world.nowUs + settleUs;
    while (mayGoOn() && world.queue.stepUntil(endUs));
    const goesOn = (events: number) => this.#small.goesOn?.(events, (id) => this.#look(id), this.#calls);
    for (let events = 0; mayGoOn() && goesOn(events) && world.queue.stepUntil(yearUs); events += 1);
    for (const id of this.#small.ids) if (world.isAlive(id)) this.#look(id);
    return {
      surprises: [...this.#surprises],
      places: this.#places,
      calls: this.#calls,
      views: this.#views,
      dead: this.#dead,
      log: world.log,
      isEndless: isEndless(),
    };
  }

  /** Sends the next request of each client that is ready. Returns whether a client still has something to do. */
  #sendRequests(): boolean {
    for (const client of this.#clients) {
      const [request] = client.requests;
      if (request === undefined || client.call !== null || this.#world.nowUs < client.readyUs) continue;
      if (!this.#world.isAlive(request.node)) {
        client.requests.shift();
        this.#prepareNext(client);
      } else if (request.when === undefined || request.when(this.#look(request.node))) {
        client.requests.shift();
        client.call = this.#send(client, request);
      }
    }
    return this.#clients.some(({ requests, call }) => requests.length > 0 || call !== null);
  }

  #send(client: Client, { node, body }: ClientRequest): Call {
    const world = this.#world;
    const { name } = client;
    const view = this.#look(node);
    const call: Call = { node, body, view, sentUs: world.nowUs, answer: null, answeredUs: null };
    this.#calls.push(call);
    const id = this.#calls.length;
    const receive = (message: Message) => {
      // A node may answer twice, or after the client has gone on.
      if (message.body.in_reply_to !== id || call.answer !== null) return;
      call.answer = message.body;
      call.answeredUs = world.nowUs;
      this.#orphans.delete(call);
      this.#onMoment?.({ kind: "answer", atUs: world.nowUs, call });
      this.#prepareNext(client);
    };
    world.attach(name, receive, node);
    world.carry({ src: name, dest: node, body: { ...body, msg_id: id } });
    return call;
  }

  #prepareNext(client: Client): void {
    const pauseUs = (client.requests[0]?.pauseMs ?? 0) * 1_000;
    client.call = null;
    client.readyUs = this.#world.nowUs + pauseUs;
    // The world is not quiet before the client goes on.
    if (pauseUs > 0) this.#world.soon(pauseUs, () => undefined);
  }

  /** Lets clients go on whose node died before it answered. Their calls have no answer. */
  #abandonOrphans(): boolean {
    const waiting = this.#clients.filter(({ call }) => call !== null && this.#orphans.has(call));
    for (const client of waiting) this.#prepareNext(client);
    return waiting.length > 0;
  }

  /** Decides about the messages that a node sends at the end of a turn. */
  #depart(by: string, flights: readonly Flight[]): void {
    if (this.#onMoment !== undefined && this.#viewsLeft > 0) this.#noteView(by);
    if (!this.#isOver) {
      const notable = flights.filter(({ message }) => this.#small.isRoutine?.(message) !== true);
      for (const flight of notable) this.#surpriseMessage(flight);
      this.#surpriseNode(by, flights, notable);
    }
    for (const flight of flights) {
      if (flight.lost === null && !this.#late.includes(flight) && !this.#overdue.has(flight))
        this.#world.travel(flight);
    }
  }

  #surpriseMessage(flight: Flight): void {
    const cable = cableBetween(flight.by, flight.message.dest);
    if (this.#cuts.has(cable) || !this.#world.isAlive(flight.message.dest)) return;
    if (this.#small.isAlwaysLate?.(flight.message) === true) {
      this.#onMoment?.({ kind: "surprise", atUs: this.#world.nowUs, place: { kind: "late", flight } });
      this.#late.push(flight);
      return;
    }
    const kind = messageSurprises.find((each) => this.#has(each) && this.#happens({ kind: each, flight }));
    if (kind === "late") this.#late.push(flight);
    else if (kind === "lost") flight.lost = "noise";
    else if (kind === "repeated") this.#repeated.push(flight);
    else if (kind === "overdue") {
      this.#overdue.add(flight);
      this.#afterOutage(() => {
        if (flight.lost === null) this.#world.travel(flight);
      });
    } else if (kind === "cut") {
      this.#world.cut(cable);
      this.#cuts.add(cable);
    }
  }

  #afterOutage(action: () => void): void {
    this.#outagesEndUs = this.#world.nowUs + (this.#small.outageMs ?? 5_000) * 1_000;
    this.#world.queue.at(this.#outagesEndUs, action);
  }

  /**
   * A node can die before each of its messages. If it sends none, its death matters only if late ones are lost with it.
   * A restart also matters after each turn, because the node loses what it has not saved.
   */
  #surpriseNode(id: string, flights: readonly Flight[], notable: readonly Flight[]): void {
    // A majority survives.
    const mayDie = this.#dead.size < Math.floor((this.#small.ids.length - 1) / 2);
    // A later turn might be saved and never show in the log, so a judge would miss what the node has done.
    const mayRestart = !this.#world.hasUnsentTurns(id) && (this.#small.restarting?.includes(id) ?? true);
    const isPossible = { dies: mayDie, restarts: mayRestart, down: mayRestart };
    const kinds = nodeSurprises.filter((kind) => this.#has(kind) && isPossible[kind]);
    if (kinds.length === 0) return;
    const ends = notable.map((flight) => flights.slice(flights.indexOf(flight)));
    const mayForget = kinds.some((kind) => kind !== "dies") && this.#world.nowUs > 0;
    if (mayForget || (ends.length === 0 && this.#late.some(({ by }) => by === id))) ends.push([]);
    for (const lost of ends) {
      const kind = kinds.find((each) => this.#happens({ kind: each, node: id, lost }));
      if (kind === undefined) continue;
      this.#kill(id, lost);
      if (kind === "restarts") this.#world.start(id);
      else if (kind === "down") this.#afterOutage(() => this.#world.start(id));
      else this.#dead.add(id);
      return;
    }
  }

  /** Ends a node. What it sent last, and its late messages, are lost. */
  #kill(id: string, lost: readonly Flight[]): void {
    this.#look(id);
    for (const call of this.#calls) if (call.node === id && call.answer === null) this.#orphans.add(call);
    const late = this.#late.filter(({ by }) => by === id);
    for (const flight of [...lost, ...late]) flight.lost = "dying sender";
    this.#late = this.#late.filter(({ by }) => by !== id);
    this.#world.crash(id);
  }

  #has(kind: SurpriseKind): boolean {
    return this.#small.surprises.includes(kind);
  }

  /** Notes a place for a surprise. Returns whether it happens there. */
  #happens(place: Place): boolean {
    this.#places.push(place);
    const happens = this.#surprises.has(this.#places.length - 1);
    if (happens) this.#onMoment?.({ kind: "surprise", atUs: this.#world.nowUs, place });
    return happens;
  }

  #endSurprises(): void {
    const late = this.#small.reversesLate === true ? this.#late.toReversed() : this.#late;
    this.#late = [];
    for (const cable of this.#cuts) this.#world.heal(cable);
    this.#cuts.clear();
    for (const { message, by, lost } of this.#repeated.splice(0)) {
      if (lost !== "dying sender") this.#world.carry(message, by);
    }
    for (const flight of late) this.#world.travel(flight);
  }

  /** What clients of a node see now. */
  #look(id: string): Body {
    const request = this.#small.view;
    const view = (request && this.#world.peek(id, request)) ?? {};
    this.#views.set(id, view);
    return view;
  }

  #noteView(id: string): void {
    const before = this.#shown.get(id) ?? {};
    const now = this.#look(id);
    if (JSON.stringify(before) === JSON.stringify(now)) return;
    this.#shown.set(id, now);
    this.#viewsLeft -= 1;
    this.#onMoment?.({ kind: "view", atUs: this.#world.nowUs, node: id, before, now });
  }
}
