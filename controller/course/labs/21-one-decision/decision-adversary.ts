/**
 * Steers nodes into the situations in which a wrong Paxos decides twice. Uniformly random schedules almost never reach them.
 *
 * The adversary guesses which messages are the two requests of Paxos. A wrong guess only makes it weaker: every schedule
 * is one that the lab allows, and only decisions are judged.
 */

import type { Body, Message } from "../../../../device/node/index.ts";
import { type Random, shuffled } from "../../../../device/random.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import type { FreeRun, Step } from "../../search/free-run.ts";
import { proposal } from "./decision-rules.ts";

/** What may happen besides late and lost messages. */
export type Faults = { readonly repeats: boolean; readonly restarts: boolean };

/** The shapes of a proposer's two requests. */
export type Requests = { readonly prepare: string | undefined; readonly accept: string | undefined };

/** A message between nodes. `mayReveal`: its sender had decided by the end of that step. */
type Letter = Pick<Message, "src" | "dest"> & {
  readonly flight: Flight;
  readonly shape: string;
  readonly mayReveal: boolean;
};

/**
 * Each move names a node, a method of `#moves`, and the nodes that it concerns. a, b and c are nodes. x and y are the
 * others, so that axb and bcy are majorities which share only b. In an even cluster, b has a twin.
 */
export const plots = [
  // A later ballot must find the chosen value, also among older ones.
  "a wins axb, b restarts, c wins bcy",
  "a wins axb, c asks b, b restarts, c wins bcy",
  "a prepares axb, a offers ax, c wins bcy, b restarts, a wins axb",
  "a prepares axb, a offers a, c prepares bcy, c offers cy, a wins axb, b restarts, c wins bcy",
  "a wins axb, b asks, b restarts, c wins bcy",
  "c prepares bcy, a asks, a prepares axb, a offers ax, c climbs, c wins bcy, a climbs, a wins axb",
  "a prepares axb, a offers a, c wins bcy, a prepares axb, a restarts, a wins axb",
  // Promises bind, and so does a request to accept.
  "a prepares axb, c prepares bcy, b restarts, a offers axb, c offers bcy",
  "a prepares axcy, c prepares bcy, a reminds b, a offers axb, c offers bcy",
  "a prepares axb, c prepares xcy, c offers bcy, b restarts, a offers axb, a wins axb",
  "a asks axb, c prepares axcy, c offers bcy, b restarts, a collects axb, a offers b, a wins axb",
  // They also bind a proposer that gets a late promise or a late rejection.
  "a asks axb, c prepares acy, a collects axb, a offers axb, c offers acy",
  "c asks, c prepares bcy, a asks c, b prepares axb, a collects c, c offers acy, b offers axb",
  // Answers count only for their own ballot and phase.
  "a prepares axb, a replays axb, c wins bcy",
  "a asks b, c wins bcy, a prepares ax, a collects b, a offers axb",
  "a asks b, c prepares axcy, c offers bcy, a prepares ax, a collects b, a offers axb",
  "a asks b, a collects b, c wins bcy, a prepares ax, a offers axb",
  "a prepares axb, a reaches b, c prepares axcy, c offers cy, a prepares axb, a offers ax, a collects b, c wins bcy",
  "a prepares axb, a reaches b, c prepares xcy, c offers cy, a prepares axb, a offers ax, a collects b, c wins bcy",
  "a prepares axb, a offers b, c prepares xcy, c offers cy, a prepares axb, a offers ax, c wins bcy",
  "a prepares axb, a offers b, c prepares xcy, c offers cy, a wins axb, c wins bcy",
  // A ballot has one value, despite a late promise, a timer, a second client or a restart.
  "a prepares axb, a offers a, c prepares bcy, c offers b, c reminds a, c offers cy, a wins axb",
  "a prepares axb, a offers a, c prepares bcy, c offers c, c reminds a, c asks, c offers by, a wins axc",
  "a prepares axb, a offers a, c prepares bcy, c offers b, c reminds a, c asks, c offers cy, a wins axb",
  "a prepares axb, a reaches axb, a proposes, a collects axb, c wins bcy",
  "a prepares bcy, a offers b, a restarts, a wins axcy, c wins bcy",
  "a prepares bcy, a reaches bcy, a restarts, a asks, a replays bcy, a offers ax, c wins bcy",
  "a prepares axb, a reaches b, a restarts, a asks, a replays axb, a offers axcy, c wins bcy",
  // Too few nodes must not be enough. The last two also suit algorithms other than Paxos.
  "a wins axb, c prepares cy, c offers bcy",
  "a talks axb, b restarts, c talks bcy",
  "a splits",
].map((plot) => plot.split(", "));

/** A proposer may need several ballots to pass another one's. */
const triesMax = 4;
const timeoutsPerTryMax = 20;
const calmStepsMax = 5_000;

/** The first two kinds of message that only the proposer sends, in a new run without faults. */
export function requestsIn(run: FreeRun): Requests {
  run.take(proposal("n2"));
  for (let steps = 0; steps < calmStepsMax && !run.viewOf("n2")["hasDecided"]; steps += 1) run.take(run.nextStep());
  const flights = run.world.log.filter((event) => event.kind === "message");
  const ofOthers = new Set(flights.filter(({ by }) => by !== "n2").map(shapeOf));
  const [prepare, accept] = new Set(flights.map(shapeOf).filter((shape) => !ofOthers.has(shape)));
  return { prepare, accept };
}

/** Plays one run. */
export class Adversary {
  /** How often each message arrives, if repeats are allowed. */
  copies = 1;
  /** What the next clients propose. */
  readonly values: string[];
  readonly #run: FreeRun;
  readonly #letters: Letter[] = [];
  readonly #random: Random;
  readonly #faults: Faults;
  readonly #requests: Requests;
  readonly #roles: Readonly<Record<string, readonly string[]>>;

  readonly #moves: Readonly<Record<string, (node: string, others: readonly string[]) => void>> = {
    proposes: (node) => this.#propose(node),
    // The run ignores a restart that the check does not allow.
    restarts: (node) => this.#take({ kind: "restart", node }),
    // Adds a digit to the node's ballots, so that numbers and texts are ordered differently.
    climbs: (node) => {
      for (let round = 0; round < 10; round += 1) {
        this.#wake(node);
        this.#take({ kind: "restart", node });
      }
    },
    // These two leave the answers on their way.
    asks: (node, others) => this.#request(node, others, this.#wake(node)),
    reaches: (node, others) => this.#request(node, others, this.#requests.accept),
    prepares: (node, others) => this.#prepare(node, others),
    reminds: (node, others) => this.#exchange(node, others, this.#requests.prepare),
    offers: (node, others) => this.#exchange(node, others, this.#requests.accept),
    wins: (node, others) => {
      this.#prepare(node, others);
      this.#exchange(node, others, this.#requests.accept);
    },
    collects: (node, others) => this.#deliver(this.#answersTo(node, others).filter(isOnItsWay)),
    replays: (node, others) => this.#deliver(this.#answersTo(node, others)),
    talks: (node, others) => this.#talk(node, others),
    splits: () => {
      const ids = shuffled(this.#run.ids, this.#random);
      for (const side of [ids.slice(0, ids.length / 2), ids.slice(ids.length / 2)])
        this.#talk(this.#random.pick(side), side);
    },
  };

  /** @param rivals The nodes a and c. Default: any. */
  constructor(run: FreeRun, random: Random, faults: Faults, requests: Requests, rivals: readonly string[] = []) {
    this.#run = run;
    this.#random = random;
    this.#faults = faults;
    this.#requests = requests;
    this.values = [...shuffled([..."ABC"], random), ..."DEFGH"];
    const ids = [...new Set([...rivals, ...shuffled(run.ids, random)])];
    const wing = Math.floor((ids.length - 3) / 2);
    this.#roles = { a: ids.splice(0, 1), c: ids.splice(0, 1), x: ids.splice(0, wing), y: ids.splice(0, wing), b: ids };
  }

  /** Plays a move of a plot. Default: a random one. */
  play(move = this.#drawMove()): void {
    const [role = "", verb = "", roles = ""] = move.split(" ");
    const others = [...roles].flatMap((each) => this.#roles[each] ?? []);
    const node = this.#roles[role]?.[0];
    if (node !== undefined) this.move(node, verb, others);
  }

  /** Plays a move with these nodes in place of roles. */
  move(node: string, verb: string, others: readonly string[]): void {
    this.#moves[verb]?.(node, shuffled(others, this.#random));
  }

  /** Delivers some earlier messages of one shape to one node, whatever they mean and however old they are. */
  deliverOld(): void {
    const old = this.#letters.filter((letter) => this.#faults.repeats || isOnItsWay(letter));
    if (old.length === 0) return;
    // Requests far outnumber answers, so the shape is drawn first.
    const shape = this.#random.pick([...new Set(old.map((letter) => letter.shape))]);
    const alike = old.filter((letter) => letter.shape === shape);
    const { dest } = this.#random.pick(alike);
    const letters = alike.filter((letter) => letter.dest === dest);
    this.#deliver(shuffled(letters, this.#random).slice(0, this.#random.pick([1, this.#run.ids.length])));
  }

  /** Makes a node send a request, and returns it. */
  ask(node: string): Body | undefined {
    if (this.#wake(node) === undefined) return undefined;
    return this.#letters.findLast((letter) => this.#isRequest(letter))?.flight.message.body;
  }

  /** Whether a node has decided since its last start. */
  hasDecided(node: string): boolean {
    return this.#run.viewOf(node)["hasDecided"];
  }

  /** Returns the messages that the step causes. Each step has a time of its own. */
  #take(step: Step): readonly Letter[] {
    const latestUs = this.#letters.at(-1)?.flight.atUs ?? -1;
    this.#run.take(step);
    const { waiting } = this.#run;
    const flights = waiting.slice(waiting.findLastIndex(({ atUs }) => atUs <= latestUs) + 1);
    // Only one node acts in a step.
    const mayReveal = flights[0] !== undefined && this.hasDecided(flights[0].by);
    const sent = flights.map((flight) => {
      return { src: flight.by, dest: flight.message.dest, flight, shape: shapeOf(flight), mayReveal };
    });
    this.#letters.push(...sent);
    return sent;
  }

  #drawMove(): string {
    const { pick, chance } = this.#random;
    return `${pick([..."abc"])} ${pick(Object.keys(this.#moves))} ${[..."axbcy"].filter(() => chance(3, 5)).join("")}`;
  }

  #propose(node: string): readonly Letter[] {
    return this.#take(proposal(node, this.values.shift()));
  }

  /** Makes a node send a request, and returns its shape. */
  #wake(node: string): string | undefined {
    for (let timeouts = 0; timeouts < timeoutsPerTryMax && !this.hasDecided(node); timeouts += 1) {
      const hasTimer = this.#run.viewOf(node)["wanted"] !== null && this.#run.allows("timer", node);
      if (!hasTimer && timeouts > 1) break;
      const sent = hasTimer ? this.#take({ kind: "timeouts", node, times: 1 }) : this.#propose(node);
      const request = sent.find((letter) => this.#isRequest(letter));
      if (request !== undefined) return request.shape;
    }
    return undefined;
  }

  #prepare(node: string, others: readonly string[]): void {
    const { accept } = this.#requests;
    let shape = this.#wake(node);
    // A proposer may repeat its last request a few times, or until it is rejected, before it begins a new ballot.
    for (let tries = 0; tries < triesMax && shape === accept; tries += 1) {
      if (tries >= triesMax / 2) this.#exchange(node, others, accept);
      shape = this.#wake(node);
    }
    // With enough promises, it sends accept at once, or when its next timer ends.
    for (let tries = 1; shape !== undefined && shape !== accept; tries += 1) {
      const sent = this.#exchange(node, others, shape);
      if (tries === triesMax || sent.some((letter) => letter.shape === accept)) return;
      shape = this.#wake(node);
    }
  }

  /** Delivers a node's latest requests of this shape, and returns the answers. */
  #request(src: string, others: readonly string[], shape = ""): readonly Letter[] {
    const alike = this.#letters.filter((letter) => letter.src === src && letter.shape === shape);
    const requests = others.map((other) => alike.findLast(({ dest }) => dest === other));
    return this.#deliver(requests.filter((letter) => letter !== undefined)).filter(({ dest }) => dest === src);
  }

  #exchange(node: string, others: readonly string[], shape: string | undefined): readonly Letter[] {
    return this.#deliver(this.#request(node, others, shape));
  }

  #answersTo(node: string, others: readonly string[]): readonly Letter[] {
    const letters = this.#letters.filter(({ src, dest }) => dest === node && others.includes(src));
    return letters.filter((letter) => !letter.mayReveal && !this.#isRequest(letter)).slice(-10 * others.length);
  }

  /** Delivers the messages within a group in a random order, until `node` decides. */
  #talk(node: string, others: readonly string[]): void {
    const group = [node, ...others];
    const isOpen = (letter: Letter) => isOnItsWay(letter) && group.includes(letter.src) && group.includes(letter.dest);
    this.#wake(node);
    for (let steps = 0; steps < 10 * group.length && !this.hasDecided(node); steps += 1) {
      const open = this.#letters.filter(isOpen);
      if (open.length > 0) this.#deliver([this.#random.pick(open)]);
      else this.#take({ kind: "timeouts", node: this.#random.pick(group), times: 1 });
    }
  }

  /** Returns the messages that these cause. */
  #deliver(letters: readonly Letter[]): readonly Letter[] {
    const { repeats } = this.#faults;
    const { length } = this.#letters;
    for (const letter of letters) {
      for (let left = repeats ? this.copies : 1; left > 0; left -= 1) {
        const kind = isOnItsWay(letter) ? "deliver" : "repeat";
        if (kind === "deliver" || repeats) this.#take(this.#run.stepFor(kind, letter.flight));
      }
    }
    return this.#letters.slice(length);
  }

  #isRequest({ shape }: Letter): boolean {
    return shape === this.#requests.prepare || shape === this.#requests.accept;
  }
}

function isOnItsWay({ flight }: Letter): boolean {
  return flight.arrivedUs === null && flight.lost === null;
}

/** The type of a message, and the names of its fields. */
function shapeOf({ message: { body } }: Flight): string {
  return body.type + fieldsOf(body);
}

function fieldsOf(value: unknown): string {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return "";
  let names = "";
  for (const name in value) names += ` ${name}${fieldsOf(Reflect.get(value, name))}`;
  return names;
}
