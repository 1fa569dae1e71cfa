/** Runs nodes' code in the simulator, while a script decides about each message and fault. Each move gives a frame. */

import type { Body, Program } from "../../../../device/node/index.ts";
import { hostOf } from "../../../../sim/nodes/node-host.ts";
import { cableBetween, type Flight, NodeWorld } from "../../../../sim/nodes/nodes.ts";
import { sidesOf, WorldRecording } from "../../../course/trace/world-recording.ts";
import type { Line, Machine } from "../../cluster-view/model.ts";
import { connections, type Wiring, wire } from "../../cluster-view/wiring.ts";
import { required } from "../scene.ts";
import type { Clip, Frame, ScriptedCall } from "./frames.ts";
import type { ByHand } from "./handover.ts";
import { type Note, PastRecorder } from "./past.ts";
import { boardsOf, cablesOf, heldShare, lookOf, type Pictures, rowsOf } from "./pictures.ts";

export type ScriptSettings = Pictures & {
  readonly program: Program;
  readonly seed?: number;
  /** The clients in the cluster view, with the nodes to which each is connected. The messages of other clients pass unseen. */
  readonly clients?: Readonly<Record<string, readonly string[]>>;
  /** Lets the reader take the run over. */
  readonly byHand?: ByHand;
};

/** Selects among the messages that were sent and have not arrived. `label` is the beginning of their label. */
export type Selection = { readonly [Key in "from" | "to" | "label"]?: string | readonly string[] };

type Sent = { readonly id: number; readonly sentMove: number; readonly flight: Flight; isHeld: boolean };

/** With more nodes, a cable between every two would fill the cluster view, so they get a switch. */
const meshNodesMax = 4;
const roundsMax = 100;

/** A message moves, and is drawn, only when the script selects it. A selection without messages throws. */
export class Script {
  readonly world: NodeWorld;
  readonly #settings: ScriptSettings;
  readonly #sent = new Set<Sent>();
  readonly #cuts = new Set<string>();
  #boards: readonly Machine[] = [];
  readonly #recording: WorldRecording | undefined;
  /** By `msg_id`. */
  readonly #calls: ScriptedCall[] = [];
  readonly #past: PastRecorder;
  /** The moves since the last `takeClip`. */
  #clip: Clip;
  #moves = 0;
  /** How many events of the world's log were searched for messages. */
  #read = 0;

  constructor(settings: ScriptSettings) {
    const { ids, program, seed = 1, clients = {} } = settings;
    this.#past = new PastRecorder([...Object.keys(clients), ...ids]);
    this.#settings = settings;
    this.#recording = settings.byHand && new WorldRecording({ ids, seed });
    this.world = new NodeWorld({
      ids,
      seed,
      witness: this.#recording,
      start: hostOf(program),
      holdsOwnMessages: true,
      onSent() {},
    });
    this.#runNodes();
    this.#clip = [this.#frameOf([])];
  }

  get calls(): readonly ScriptedCall[] {
    return this.#calls;
  }

  /** The answer to a client's latest request; `null` while it waits. */
  answerTo(client: string): Body | null {
    return this.#calls.findLast((call) => call.client === client)?.answer ?? null;
  }

  count(selection: Selection = {}): number {
    return this.#matching(selection).length;
  }

  /** Sends a client's request. */
  request(client: string, node: string, request: Body): void {
    const body = { ...request, msg_id: this.#calls.length };
    this.#calls.push({ client, request, answer: null, fromMove: this.#moves, toMove: null });
    this.world.depart({ src: client, dest: node, body }, client);
    this.#runNodes();
    if (this.count({ from: client }) === 0) this.#endMove();
  }

  /** Lets messages travel together. A cut or a dead receiver stops them. */
  deliver(selection: Selection = {}): void {
    this.#endMove(this.#select(selection).map((sent) => this.#shown(sent, 1, !this.#arrive(sent))));
  }

  /** Delivers messages, and those that they cause, until the selection is empty. */
  settle(selection: Selection = {}): void {
    for (let round = 0; this.count(selection) > 0; round += 1) {
      required(round < roundsMax || null, "end of its messages");
      this.deliver(selection);
    }
  }

  /** Lets messages travel half of their way. They stay there until they are selected again. */
  hold(selection: Selection): void {
    for (const sent of this.#select(selection)) sent.isHeld = true;
    this.#endMove();
  }

  lose(selection: Selection): void {
    const lost = this.#select(selection);
    for (const sent of lost) this.#drop(sent);
    this.#endMove(lost.map((sent) => this.#shown(sent, 1, true)));
  }

  /** Changes messages, as a sender that lies would. */
  forge(selection: Selection, change: (body: Body) => Body): void {
    for (const { flight } of this.#select(selection)) {
      flight.message = { ...flight.message, body: change(flight.message.body) };
    }
  }

  /** Lets time pass, so that timers end: for `ms`, or until the condition holds. Other moves take no time. */
  wait(ms: number, isOver = (): boolean => false): void {
    const { world } = this;
    const endUs = world.nowUs + 1_000 * ms;
    while (world.nowUs < endUs && !isOver()) {
      world.runUntil(Math.min(endUs, world.queue.nextUs));
      this.#runNodes();
    }
    this.#endMove();
  }

  /** Marks the next move on a node's row of the diagram. */
  note(row: string, note: Note | string): void {
    this.#past.mark(typeof note === "string" ? { row, label: note } : { row, ...note });
  }

  /** Of the node's messages, only those that are held have left it. */
  crash(id: string): void {
    this.world.crash(id);
    this.#past.mark({ row: id, look: "crash" });
    for (const sent of this.#matching({ from: id })) if (!sent.isHeld) this.#drop(sent);
    this.#endMove();
  }

  restart(id: string): void {
    this.world.start(id);
    this.#endMove();
  }

  /** Cuts all cables between two groups of nodes. */
  cut(some: readonly string[], others: readonly string[]): void {
    for (const cable of some.flatMap((one) => others.map((other) => cableBetween(one, other)))) {
      this.#cuts.add(cable);
      this.world.cut(cable);
    }
    this.#endMove();
  }

  heal(): void {
    for (const cable of this.#cuts) this.world.heal(cable);
    this.#cuts.clear();
    this.#endMove();
  }

  /** Returns the moves since the last call. */
  takeClip(): Clip {
    const clip = this.#clip;
    const last = clip.at(-1) ?? clip[0];
    this.#clip = [{ ...last, messages: last.messages.filter(({ progress }) => progress < 1) }];
    return clip;
  }

  #select(selection: Selection): readonly Sent[] {
    const found = this.#matching(selection);
    required(found[0], `message ${JSON.stringify(selection)}`);
    return found;
  }

  #matching({ from, to, label = "" }: Selection): readonly Sent[] {
    const has = (names: Selection["to"], name: string): boolean => [names ?? name].flat().includes(name);
    return [...this.#sent].filter(
      ({ flight: { by, message } }) =>
        has(from, by) &&
        has(to, message.dest) &&
        [label].flat().some((start) => lookOf(this.#settings, message.body).label.startsWith(start)),
    );
  }

  #drop(sent: Sent): void {
    this.#sent.delete(sent);
    sent.flight.lost = "noise";
  }

  /** Returns whether the message reaches its receiver. */
  #arrive(sent: Sent): boolean {
    this.#sent.delete(sent);
    const { flight } = sent;
    const { dest, body } = flight.message;
    if (this.#cuts.has(cableBetween(flight.by, dest))) {
      flight.lost = "cut";
      return false;
    }
    if (this.#settings.ids.includes(dest)) {
      this.world.deliver(flight);
      return flight.lost === null;
    }
    const at = Number(body.in_reply_to);
    this.#calls[at] = { ...required(this.#calls[at], `request of ${dest}`), answer: body, toMove: this.#moves };
    return true;
  }

  /** Lets the nodes finish their turns, and collects their messages. */
  #runNodes(): void {
    const { world } = this;
    const { ids, clients = {}, labelOf } = this.#settings;
    const isShown = (name: string): boolean => ids.includes(name) || Object.hasOwn(clients, name);
    for (; world.runUntilQuiet() && this.#read < world.log.length; this.#read += 1) {
      const event = world.log[this.#read];
      if (event?.kind === "fails") throw event.error;
      if (event?.kind !== "message") continue;
      const sent = { id: this.#read, sentMove: this.#moves, flight: event, isHeld: false };
      const { dest, body } = event.message;
      if (dest !== event.by && isShown(dest) && isShown(event.by) && labelOf(body) !== null) this.#sent.add(sent);
      else this.#arrive(sent);
    }
  }

  #endMove(ended: Frame["messages"] = []): void {
    this.#runNodes();
    this.#clip = [...this.#clip, this.#frameOf(ended)];
  }

  #frameOf(ended: Frame["messages"]): Frame {
    const held = [...this.#sent].filter(({ isHeld }) => isHeld).map((sent) => this.#shown(sent, heldShare, false));
    const frame = { ...this.#wiring(), messages: [...ended, ...held], move: this.#moves++, calls: [...this.#calls] };
    if (this.#settings.rowOf === undefined) return frame;
    const past = this.#past.add(frame.messages, rowsOf(this.#settings, this.world, this.#cuts));
    return { ...frame, past, ...this.#handover() };
  }

  #handover(): Pick<Frame, "handover"> {
    const { byHand } = this.#settings;
    if (byHand === undefined || this.#recording === undefined) return {};
    const { play, tape } = this.#recording;
    const sent = new Map(
      Array.from(this.#sent, ({ flight, id, sentMove }) => [tape.messageIds.of(flight.message), { id, sentMove }]),
    );
    return { handover: { settings: { ...this.#settings, byHand }, play, past: this.#past.copy(), sent } };
  }

  #shown(
    { id, sentMove, flight: { by, message } }: Sent,
    progress: number,
    isLost: boolean,
  ): Frame["messages"][number] {
    return {
      ...lookOf(this.#settings, message.body),
      id,
      sentMove,
      from: by,
      to: message.dest,
      progress,
      ...(isLost && { loss: "lost" }),
    };
  }

  #wiring(): Wiring {
    const { ids, clients = {} } = this.#settings;
    const boards = boardsOf(this.#settings, this.world, this.#boards);
    const mesh = cablesOf(this.#settings, this.#cuts);
    this.#boards = boards;
    const { machines, cables } =
      ids.length > meshNodesMax ? wire(boards, sidesOf(ids, this.#cuts)) : { machines: boards, cables: mesh };
    return {
      machines: [...machines, ...Object.keys(clients).map((name) => this.#clientPanel(name))],
      cables: [...cables, ...Object.entries(clients).flatMap(([name, nodes]) => connections(name, nodes))],
    };
  }

  #clientPanel(name: string): Machine {
    const call = this.#calls.findLast(({ client }) => client === name);
    const [request, answer] = [call?.request, call?.answer].map((body) => body && lookOf(this.#settings, body));
    const lines: readonly Line[] = [
      { text: request?.label ?? "", variant: request?.variant ?? 0 },
      { text: answer?.label ?? (call ? "waits" : ""), variant: answer?.variant ?? 0, look: "strong" },
    ];
    return { name, kind: "client", lines };
  }
}
