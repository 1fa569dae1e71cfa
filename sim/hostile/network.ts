/** The scheduler's choice of the next message: those in flight, those that a cut holds, and all old ones. */

import type { MemberId, Message, Term } from "../../device/raft/index.ts";
import type { Random } from "../../device/random.ts";
import type { SentMessage, SentMessages } from "./sent-messages.ts";
import type { SwarmSettings } from "./swarm-settings.ts";

/** Further messages displace the oldest ones, which can then arrive only as replays. */
const inFlightMax = 64;

/** The messages in flight of one schedule. */
export class Network {
  readonly #sent: SentMessages;
  readonly #boards: readonly MemberId[];
  readonly #swarm: SwarmSettings;
  readonly #random: Random;
  #inFlight: SentMessage[] = [];
  #held: SentMessage[] = [];
  /** How many of the sent messages have been put in flight. */
  #taken = 0;
  #isCut: (message: Message) => boolean = () => false;

  constructor(sent: SentMessages, boards: readonly MemberId[], swarm: SwarmSettings, random: Random) {
    this.#sent = sent;
    this.#boards = boards;
    this.#swarm = swarm;
    this.#random = random;
  }

  /** Takes the next message that arrives; `null` if none is in flight. */
  next(): SentMessage | null {
    const random = this.#random;
    const { loss, reordering, duplication, echo } = this.#swarm;
    const inFlight = this.#inFlight;
    for (let sent = this.#sent.all[this.#taken]; sent !== undefined; sent = this.#sent.all[++this.#taken]) {
      inFlight.push(sent);
    }
    while (inFlight.length > inFlightMax) inFlight.shift();
    for (;;) {
      const mayOvertake = inFlight.length > 1 && random.chance(reordering, 100);
      const next = mayOvertake ? inFlight.splice(random.between(0, inFlight.length), 1)[0] : inFlight.shift();
      if (next === undefined) return null;
      if (this.#isCut(next.message)) this.#held.push(next);
      else if (!random.chance(loss, 100)) {
        if (random.chance(duplication, 100)) inFlight.push(next);
        if (next.place === 0 || !random.chance(echo, 100)) return next;
        inFlight.unshift(next);
        return next.series[random.between(0, next.place)] ?? next;
      }
    }
  }

  /** Takes the messages that were sent since the last call of `next`, so that they arrive only if the caller delivers them. */
  intercept(): readonly SentMessage[] {
    const intercepted = this.#sent.all.slice(this.#taken);
    this.#taken += intercepted.length;
    return intercepted;
  }

  /** Replaces the cut by another one, which affects `board`. With `isSplit`, it separates two sides completely. */
  cut(board: MemberId, isSplit = false): void {
    const random = this.#random;
    const side = this.#boards.filter((other) => other === board || random.chance(1, 3));
    const links = new Set(this.#boards.flatMap((from) => this.#boards.map((to) => from + to)));
    for (const link of links) if (random.chance(1, 2)) links.delete(link);
    const type = this.#recent()?.message.type;
    this.heal();
    const cuts: readonly ((message: Message) => boolean)[] = [
      ({ from, to }) => from === board || to === board,
      ({ from, to }) => side.includes(from) !== side.includes(to),
      ({ from }) => from === board,
      ({ from }) => from === board,
      ({ to }) => to === board,
      ({ from, to }) => links.has(from + to),
      (message) => message.type === type && (side.includes(message.from) || side.includes(message.to)),
    ];
    this.#isCut = random.pick(isSplit ? cuts.slice(0, 2) : cuts);
  }

  /** Ends the cut. The messages that it has held may arrive now. */
  heal(): void {
    this.#isCut = () => false;
    if (this.#random.chance(this.#swarm.lateness, 100)) this.#inFlight = [...this.#held, ...this.#inFlight];
    this.#held = [];
  }

  /**
   * Chooses old messages for a board that is in `term`: mostly of that term, since the core rejects others early. Either
   * one message, or one of the same type and term from each sender, so that they can form a majority.
   */
  old(board: MemberId, term: Term): readonly SentMessage[] {
    const random = this.#random;
    const isAnyTerm = random.chance(1, 4);
    const fitting = this.#sent.all.filter(({ message }) => message.to === board && (isAnyTerm || message.term >= term));
    if (fitting.length === 0) return [];
    // Choosing the type first keeps rare messages from drowning in heartbeats.
    const type = random.pick([...new Set(fitting.map(({ message }) => message.type))]);
    const ofType = fitting.filter(({ message }) => message.type === type);
    const chosen = random.pick(ofType);
    if (random.chance(1, 2)) return [chosen];
    return this.#boards.flatMap((from) => {
      const alike = ofType.filter(({ message }) => message.from === from && message.term === chosen.message.term);
      return alike.length === 0 ? [] : [random.pick(alike)];
    });
  }

  #recent(): SentMessage | undefined {
    return this.#sent.all.at(-this.#random.between(1, 20));
  }
}
