/** Records any run of `sim/nodes`, with a step for each turn, fault and loss. Pass it to the world as its `witness`. */

import { messageOf } from "../../../device/errors.ts";
import type { Json } from "../../../device/json.ts";
import type { Body, Message } from "../../../device/node/index.ts";
import type { BegunTurn } from "../../../sim/nodes/node-host.ts";
import {
  cableBetween,
  type Flight,
  type NodeEvent,
  type NodeWorld,
  type ReportEvent,
  type Witness,
} from "../../../sim/nodes/nodes.ts";
import { listed, shortened } from "../../base/words.ts";
import { stepOf as sentenceOfReport } from "../../tester/report/story/raft-story.ts";
import { fieldsOf, type Summarize } from "./fields.ts";
import { upToViolation, type Violation, withCauses, withRoutine, withWaiting } from "./marks.ts";
import type { Play } from "./play.ts";
import { type Draft, excerptOf, lengthMax, lined, Recording, sidesWithout } from "./recording.ts";
import { endingInStall } from "./stall.ts";
import { movesMax, Tape } from "./tape.ts";
import type { Trace, TracedMachine, TracedMessage, TracedTurn, TraceStep } from "./trace.ts";

/** How a protocol's nodes, clients and messages are shown. */
export type Looks = {
  /** What a running node's panel shows after a turn or, in real time, after this many events of the log. */
  readonly panelOf?: (world: NodeWorld, id: string, events?: number) => Partial<TracedMachine>;
  /** A turn's `mismatch`. Called after `panelOf`. */
  readonly mismatchOf?: (id: string, saved: Json) => string | undefined;
  /** The part of a saved state that is shown. Default: all. */
  readonly savedOf?: (saved: Json) => Json;
  /** A message that the lab sends for the learner's code, without what only Adrift needs. Default: unchanged. */
  readonly inOwnWords?: (body: Body) => Body;
  /** Replaces the usual label of a message. */
  readonly labelOf?: (body: Body) => string | undefined;
  /** Shortens the items of lists in messages and saved states. */
  readonly summarize?: Summarize;
  /** What a message says, and the line that has just sent it. Default: its body, and no line. */
  readonly sendingOf?: (message: Message) => { readonly body: Body; readonly place: string | null };
  /** Whether c1, c2 and so on each get a panel. Default: they share one. */
  readonly separatesClients?: boolean;
  /** The name of the shared panel. Default: `client`. */
  readonly client?: string | undefined;
  /** Whether to leave out the answers to clients, because they come from the lab and say nothing. Default: no. */
  readonly hidesAnswers?: boolean | undefined;
};

/** The seed is that of the world. Default: 1. */
export type WorldRecordingSettings = Looks &
  Pick<Play, "ids" | "given"> &
  Partial<Pick<Play, "seed">> & {
    /** Whether the nodes are processes in real time, which send outside of turns. */
    readonly isRealTime?: boolean;
    /** Whether the nodes run on a `HandClock`. */
    readonly hasHandClocks?: boolean;
    /** After so many moves, the run cannot be taken over, and its messages have no lines. Default: what a tape holds. */
    readonly movesMax?: number;
  };

/** In real time, what a node sends within this time of a step counts as part of that step. */
const reactionUs = 25_000;
const perStepMax = { sent: 30, notes: 8 };

/** A trace of nodes under construction. */
export class WorldRecording extends Recording implements Witness {
  readonly tape: Tape;
  /** Replaces the usual sentence of the next fault. */
  nextFault: Pick<TraceStep, "text" | "place"> | null = null;
  /** The trace ends there. Set it before the run if it is known, so that later steps do not displace earlier ones. */
  violation: Violation | null = null;
  /** Without a violation: the nodes that make no progress, if that is the problem. */
  stuck: readonly string[] = [];
  /** Set if the run follows a play, whose list of moves grows with it. It then replaces the tape's. */
  followed: Play | null = null;
  /** Set if the user has pulled cables: of the nodes that reach no other, only these are drawn without a cable. */
  pulled: ReadonlySet<string> | null = null;
  /** Why a node has stopped, once one has. */
  failure: string | null = null;
  readonly #settings: WorldRecordingSettings;
  #world: NodeWorld | null = null;
  /** How many events of the world's log are recorded. */
  #read = 0;
  /** The messages between nodes that have neither arrived nor been shown as lost, with the steps that sent them. */
  readonly #open = new Map<Flight, Draft | undefined>();
  readonly #arrivals = new WeakMap<Message, Flight>();
  readonly #descriptions = new WeakMap<Message, TracedMessage>();
  /** The clients that have sent a request. */
  readonly #clients = new Set<string>();
  /** By cable that is cut: whether in both directions. */
  readonly #cuts = new Map<string, boolean>();
  /** By node: the steps of its turns whose messages have not left, the oldest first. Emptied when it starts. */
  readonly #unsent = new Map<string, Draft[]>();
  /** By node: its state after its latest turn. */
  readonly #saved = new Map<string, Json>();
  /** The steps that have a sentence of the check's story. */
  readonly #told = new WeakSet<TraceStep>();
  /** In real time: when each step last sent a message. */
  readonly #outputsUs = new WeakMap<Draft, number>();
  /** The step that has begun or ended last, and the latest one that changed cables. */
  #current: Draft | undefined;
  #rewiring: Draft | undefined;
  /** The step of the turn under way. */
  #running: Draft | undefined;

  constructor(settings: WorldRecordingSettings) {
    super(settings.ids);
    this.#settings = settings;
    this.tape = new Tape(settings.ids, settings.hasHandClocks);
  }

  /** The cables that are cut in any direction. */
  get cuts(): readonly string[] {
    return [...this.#cuts.keys()];
  }

  override get isLong(): boolean {
    return this.#position().moveCount === undefined;
  }

  /** Repeats the run so far. */
  get play(): Play {
    const { seed = 1, given = null } = this.#settings;
    this.catchUp();
    return this.followed ?? { ...this.tape.played, seed, given };
  }

  onArrival(world: NodeWorld, flight: Flight): void {
    if (!this.catchUp(world)) return;
    this.#open.delete(flight);
    this.#arrivals.set(flight.message, flight);
  }

  onTurn(world: NodeWorld, turn: BegunTurn): void {
    if (!this.catchUp(world)) return;
    const { node, isFirst, message } = turn;
    const flight = message === null ? undefined : this.#arrivals.get(message);
    this.tape.addTurn(world, turn, flight);
    // The handshake of Maelstrom's protocol is no part of a program.
    const received = flight && (message?.body.type !== "init" || !isFirst) ? this.describe(flight) : undefined;
    const isRequest = flight !== undefined && received !== undefined && !this.#isNode(flight.by);
    if (isRequest) {
      this.#clients.add(flight.by);
      this.set(received.from, lined(received.label));
    }
    if (isFirst) this.set(node, { look: "plain" });
    const input = received ?? (isFirst ? "start" : "timer");
    const step = this.#begin(turnText(node, input, world.nowUs), world.nowUs, isFirst || isRequest, received);
    step.turn = { node, input, sent: [], saved: fieldsOf(this.#saved.get(node) ?? null, this.#settings.summarize) };
    this.#unsent.get(node)?.push(step);
    this.#running = step;
    this.watcher?.beginTurn();
  }

  onTurnEnd(): void {
    const step = this.#running;
    this.#running = undefined;
    if (step?.turn !== undefined) step.turn = { ...step.turn, ...this.watcher?.endTurn(step.turn.node) };
  }

  onSaved(world: NodeWorld, id: string): void {
    const step = this.catchUp(world) ? this.#unsent.get(id)?.shift() : undefined;
    if (step?.turn === undefined) return;
    const { savedOf = (all: Json) => all, panelOf, mismatchOf, summarize } = this.#settings;
    const saved = savedOf(world.savedBy(id));
    step.turn = { ...step.turn, saved: fieldsOf(saved, summarize, this.#saved.get(id) ?? null) };
    step.isMoment ||= step.turn.saved.some(({ before }) => before !== undefined);
    this.#saved.set(id, saved);
    this.#current = step;
    if (panelOf === undefined || !world.isAlive(id)) return;
    this.#changeFrom(step, id, panelOf(world, id));
    const mismatch = mismatchOf?.(id, saved);
    if (mismatch !== undefined) step.turn = { ...step.turn, mismatch: shortened(mismatch, lengthMax.line) };
  }

  onReport(event: ReportEvent, message: Message): void {
    const step = this.#unsent.get(event.node)?.[0];
    const place = step && this.#settings.sendingOf?.(message).place;
    if (step === undefined || place == null) return;
    const places = [...Object.entries(step.notePlaces ?? {}), [sentenceOfReport(event).text, place]];
    step.notePlaces = Object.fromEntries(places.slice(-perStepMax.notes));
  }

  /** Adds a sentence to the current step, and marks it as a moment. */
  override tell(text: string, _messages?: readonly TracedMessage[], place: string | null = null): void {
    if (!this.catchUp() || this.#current === undefined) return;
    addNote(this.#current, text);
    this.#current.isMoment = true;
    this.#current.place ??= place;
    this.#told.add(this.#current);
  }

  /** Adds a sentence to the current step, unless it has that one. The step may still be routine. */
  note(text: string): void {
    if (this.catchUp() && this.#current !== undefined && !this.#current.notes?.includes(text))
      addNote(this.#current, text);
  }

  /** Ends the trace in place of the turn that has just begun. */
  override stop(text: string): void {
    if (this.hasStopped) return;
    this.steps.pop();
    this.#current = this.steps.at(-1);
    super.stop(text);
  }

  /** Adds a step for an action that leaves no event in the world's log. */
  addAction(text: string): void {
    this.#begin(text, this.#world?.nowUs ?? 0, true);
  }

  /** The trace, whose last step shows `problem`, if there is one. */
  override end(problem: string | null, place: string | null = null): Trace {
    const { play, violation } = this;
    const steps = violation === null ? this.steps : upToViolation(this.steps, violation);
    const placed = steps.map((step) => (step === steps.at(-1) && place !== null ? { ...step, place } : step));
    const stuck = violation?.stuck ?? this.stuck;
    const stall = problem === null || this.failure !== null ? null : endingInStall(placed, stuck);
    const explained = problem === null ? placed : withCauses(stall?.steps ?? placed, this.#told);
    const trace = this.traceOf(withWaiting(withRoutine(explained)));
    return { ...trace, play, ...(problem !== null && { problem }), ...(stall !== null && { opensAt: stall.at }) };
  }

  /** Records what the world has logged or lost since the last call. Returns whether the present belongs to the trace. */
  catchUp(world = this.#world): boolean {
    this.#world = world;
    if (world === null) return false;
    const events = world.log.slice(this.#read);
    this.#read += events.length;
    for (const event of events) {
      if (!this.#reaches(event.atUs)) return false;
      // A loss is shown while its cause is still in the picture.
      if (event.kind === "heal" || event.kind === "starts") this.#showLosses(event.atUs);
      this.tape.addEvent(event);
      if (this.#settings.isRealTime) this.#takeInRealTime(world, event);
      else this.#take(event);
    }
    if (!this.hasStopped) this.#showLosses(this.steps.at(-1)?.atUs ?? 0);
    return this.#reaches(world.nowUs);
  }

  /** A message as the trace shows it. */
  describe({ by, message }: Flight): TracedMessage {
    const known = this.#descriptions.get(message);
    if (known !== undefined) return known;
    const { body: sent, place } = this.#settings.sendingOf?.(message) ?? { body: message.body, place: null };
    const body = this.#settings.inOwnWords?.(sent) ?? sent;
    const { type: _type, ...fields } = body;
    const tone: unknown = body["term"] ?? body["ballot"];
    const described = {
      id: this.tape.messageIds.of(message),
      from: this.#nameOf(by),
      to: this.#nameOf(String(message.dest)),
      label: shortened(this.#settings.labelOf?.(body) ?? labelOf(body), lengthMax.label),
      content: excerptOf(body),
      fields: fieldsOf(fields, this.#settings.summarize),
      place,
      ...(Number.isSafeInteger(tone) && { tone: Math.abs(Number(tone)) }),
    };
    this.#descriptions.set(message, described);
    return described;
  }

  #reaches(atUs: number): boolean {
    this.hasStopped ||= this.violation !== null && atUs > this.violation.atUs;
    return !this.hasStopped;
  }

  #take(event: NodeEvent): void {
    const step = this.#unsent.get("node" in event ? event.node : "")?.[0];
    if (event.kind === "message") this.#showSending(event);
    else if (event.kind === "report" && step !== undefined) addNote(step, sentenceOfReport(event).text);
    else if (event.kind === "cut" || event.kind === "heal") this.#showCables(event);
    else if (event.kind === "starts") this.#unsent.set(event.node, []);
    else if (event.kind === "dies") {
      this.set(event.node, { look: "off" });
      this.#showFault(`${event.node} crashes.`, event.atUs);
    } else if (event.kind === "fails") {
      const last = this.steps.findLast(({ turn }) => turn?.node === event.node);
      if (last) this.#changeFrom(last, event.node, { look: "failed", role: { text: "threw", look: "wrong" } });
      this.failure = `${event.node} stopped with an error: ${last?.turn?.error?.text ?? messageOf(event.error)}`;
      this.hasStopped = true;
    }
  }

  #takeInRealTime(world: NodeWorld, event: NodeEvent): void {
    const node = event.kind === "message" ? event.by : event.kind === "report" ? event.node : null;
    let step = this.steps.findLast(({ turn }) => turn?.node === node);
    if (node === null || step === undefined) {
      this.#take(event);
      return;
    }
    // A process may take long to start.
    const sinceUs = this.#outputsUs.get(step) ?? (step.turn?.input === "start" ? event.atUs : (step.atUs ?? 0));
    if (event.atUs > sinceUs + reactionUs) {
      step = this.#begin(`${node} acts, probably on a timer.`, event.atUs, false);
      step.turn = { node, input: "timer", sent: [], saved: [] };
    }
    this.#outputsUs.set(step, event.atUs);
    this.#unsent.set(node, [step]);
    this.#take(event);
    this.#unsent.set(node, []);
    this.#changeFrom(step, node, this.#settings.panelOf?.(world, node, world.log.lastIndexOf(event) + 1) ?? {});
  }

  #showSending(flight: Flight): void {
    const { by, message } = flight;
    if (!this.#isNode(by) || message.body.type === "init_ok") return;
    if (this.#settings.hidesAnswers && this.#clients.has(message.dest) && "in_reply_to" in message.body) return;
    const isDuplicate = this.#descriptions.has(message);
    const step = isDuplicate ? undefined : this.#unsent.get(by)?.[0];
    const sent = this.describe(flight);
    if (this.#isNode(message.dest)) this.#open.set(flight, step);
    if (step?.turn === undefined || step.turn.sent.length >= perStepMax.sent) return;
    step.turn = { ...step.turn, sent: [...step.turn.sent, sent] };
    if (this.#isNode(message.dest)) return;
    // A client is beside its node, so an answer needs no step of its own.
    const isAnswer = this.#clients.has(message.dest);
    step.messages = [...step.messages, isAnswer ? sent : { ...sent, loss: "no receiver" }];
    if (isAnswer) this.#changeFrom(step, sent.to, lined(`got ${sent.label}`));
  }

  #showLosses(atUs: number): void {
    for (const [flight, sender] of this.#open) {
      if (flight.lost === null) continue;
      this.#open.delete(flight);
      this.tape.addLoss(flight, atUs);
      const lost = { ...this.describe(flight), loss: flight.lost === "cut" ? "cut" : "lost" };
      const isImmediate = sender?.atUs === atUs && flight.lost === "cut" && sender.messages.length < perStepMax.sent;
      if (isImmediate) sender.messages = [...sender.messages, lost];
      else this.#begin(`"${lost.label}" from ${lost.from} does not reach ${lost.to}.`, atUs, false, lost);
      if (sender !== undefined && sender === this.steps.at(-1)) Object.assign(sender, this.#position());
    }
  }

  /** The cables of a split change at the same time, and share a step. */
  #showCables(event: Extract<NodeEvent, { cable: string }>): void {
    if (event.kind === "heal") this.#cuts.delete(event.cable);
    else this.#cuts.set(event.cable, event.direction === undefined);
    const { ids } = this.#settings;
    const sides = sidesOf(ids, new Set(this.cuts.filter((cable) => this.#cuts.get(cable))));
    this.sides =
      this.pulled === null ? sides : [...sides.filter(({ length }) => length > 1), ...sidesWithout(this.pulled)];
    if (this.#rewiring?.atUs === event.atUs && this.#rewiring === this.steps.at(-1)) this.steps.pop();
    this.#rewiring = this.#showFault(cablesText(sides, this.#cuts), event.atUs);
  }

  #showFault(text: string, atUs: number): Draft {
    const step = Object.assign(this.#begin(text, atUs, true), this.nextFault);
    this.nextFault = null;
    return step;
  }

  #begin(text: string, atUs: number, isMoment: boolean, message?: TracedMessage): Draft {
    const step = this.stepOf(text, message === undefined ? [] : [message], isMoment, null);
    this.#current = { ...step, atUs, cuts: this.cuts, ...this.#position() };
    this.append(this.#current);
    return this.#current;
  }

  #position(): Pick<TraceStep, "moveCount"> {
    const moveCount = this.followed?.moves.length ?? this.tape.length;
    return moveCount < (this.#settings.movesMax ?? movesMax) ? { moveCount } : {};
  }

  /** Shows the result of a turn from its step on. Other turns may have begun before its state was durable. */
  #changeFrom(step: Draft, name: string, change: Partial<TracedMachine>): void {
    const before = step.panels.find((panel) => panel.name === name);
    if (JSON.stringify({ ...before, ...change }) === JSON.stringify(before)) return;
    step.isMoment = true;
    this.amend(name, change, step);
  }

  #isNode(name: string): boolean {
    return this.#settings.ids.includes(name);
  }

  #nameOf(name: string): string {
    const { separatesClients, client = "client" } = this.#settings;
    return shortened(name.replace(/^c(\d+)$/, separatesClients ? "client $1" : client), lengthMax.label);
  }
}

function addNote(step: Draft, text: string): void {
  step.notes = [...(step.notes ?? []), shortened(text, lengthMax.content)].slice(-perStepMax.notes);
}

function turnText(node: string, input: TracedTurn["input"], atUs: number): string {
  if (input === "start") return atUs === 0 ? `${node} starts.` : `${node} restarts.`;
  if (input === "timer") return `A timer of ${node} fires.`;
  return `${node} receives "${input.label}" from ${input.from === node ? "itself" : input.from}.`;
}

function cablesText(sides: TraceStep["sides"], cuts: ReadonlyMap<string, boolean>): string {
  if (cuts.size === 0) return "All cables are connected again.";
  const [, ...smaller] = sides.filter(({ length }) => length > 0).toSorted((one, other) => other.length - one.length);
  const cutOff = smaller.map((side) => `${listed(side)} ${side.length === 1 ? "is" : "are"} cut off.`);
  const cables = Array.from(cuts, ([cable, isWhole]) => (isWhole ? cable : `${cable} (one way)`));
  return cutOff.join(" ") || `The connection is cut: ${listed(cables)}.`;
}

/** The type with its short payload, if any. A link's envelope is named after what it contains. */
function labelOf({ type, kind = type, message, value = message }: Body): string {
  if (typeof message === "object" && message !== null) return labelOf({ type, ...message });
  const words = [kind, value].filter((word) => typeof word === "string" || typeof word === "number");
  return words.join(" ") || "message";
}

/** The groups of nodes that cables connect, directly or through others. */
export function sidesOf(ids: readonly string[], cuts: ReadonlySet<string>): TraceStep["sides"] {
  // One cut separates two nodes.
  if (ids.length === 2 && cuts.size > 0) return sidesWithout(ids.slice(1));
  return ids.reduce<TraceStep["sides"]>((sides, id) => {
    const reached = sides.filter((side) => side.some((other) => !cuts.has(cableBetween(id, other))));
    return [...sides.filter((side) => !reached.includes(side)), [...reached.flat(), id]];
  }, []);
}
