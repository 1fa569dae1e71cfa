/** Writes a short line for each event on a running bench. */

import { printable } from "../../../device/printable.ts";
import type { BoardStatus } from "../../../device/transport/envelope.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { formatDurationUs } from "../../../sim/kernel/duration.ts";
import { adrift } from "../../base/invocation.ts";
import { type Colour, painter } from "../../base/paint.ts";
import type { Stream } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import { partitionsText } from "../../bench/cluster/redundancy.ts";
import type { LocalBenchEvent } from "../../bench/local/local-bench.ts";

type Line = { readonly colour: Colour; readonly text: string; readonly details?: readonly string[] };

/** A fault such as `is paused` or `is cut`, and when it ended; `null` while it lasts. */
type Trouble = { readonly text: string; readonly endedMs: number | null };

/** Writes a line for each change of interest to a user, from `begin` to `end`. */
export class Ticker {
  /** The command that lets a board rejoin without its data; `null` if the data is not kept. */
  cureOf: ((board: string) => string) | null = null;
  readonly #out: Stream;
  readonly #bench: Bench;
  readonly #nowMs: () => number;
  #beganMs: number | null = null;
  /** Events before `begin`, written by `begin`. */
  #early: Line[] | null = [];
  #term = 0;
  /** The latest leader, and its line. */
  #leadingBoard: string | null = null;
  #leader: Line | null = null;
  /** The latest fault of each process or cable, in their order. */
  readonly #troubles = new Map<string, Trouble>();

  constructor(out: Stream, bench: Bench, nowMs: () => number = () => performance.now()) {
    this.#out = out;
    this.#bench = bench;
    this.#nowMs = nowMs;
  }

  /** Begins to write, with the events so far. */
  begin(): void {
    this.#beganMs = this.#nowMs();
    for (const line of this.#early ?? []) this.#write(line);
    this.#early = null;
    if (this.#leader !== null) this.#write(this.#leader);
  }

  end(): void {
    this.#beganMs = null;
  }

  /** Takes the leader's status, and writes a line if it is a new leader. */
  addLeader({ member, term, voters }: BoardStatus): void {
    if (term <= this.#term) return;
    this.#term = term;
    const leader = boardOf(member);
    const others = voters.map(boardOf).filter((board) => board !== leader);
    const who = others.length === 0 ? `the only voter is ${leader}` : `the voters are ${listed([leader, ...others])}`;
    const withWhom = others.length === this.#bench.boards.length - 1 ? "" : `; ${who}`;
    const text = `${leader} leads, in term ${term}${this.#whyElected(leader)}${withWhom}`;
    this.#leader = { colour: "green", text };
    this.#leadingBoard = leader;
    this.#write(this.#leader);
  }

  /** Why there was an election, as far as the faults on this bench explain it. */
  #whyElected(leader: string): string {
    const former = this.#leadingBoard;
    if (former === null) return "";
    const { cables, brokers, boards } = this.#bench;
    const isOfOther = (node: string): boolean => node !== former && boards.some(({ name }) => name === node);
    const paths = cables
      .filter(({ ends }) => !ends.some(({ node }) => isOfOther(node)))
      .map(({ name }) => `cable ${name}`);
    const suspects = [former, ...paths, ...brokers.map(({ name }) => name)];
    const isRecent = ({ endedMs }: Trouble): boolean => endedMs === null || this.#nowMs() - endedMs <= aftermathMs;
    const latest = [...this.#troubles].findLast(([name, trouble]) => suspects.includes(name) && isRecent(trouble));
    if (latest !== undefined) return `, because ${latest[0]} ${latest[1].text}`;
    const handedOver = former === leader ? "" : `${former} handed over, or `;
    return `: ${handedOver}this machine was too busy to deliver its heartbeats in time`;
  }

  /** Takes an event of the bench, and writes its line. */
  addEvent(event: LocalBenchEvent): void {
    this.#noteTrouble(event);
    const line = this.#lineOf(event);
    if (this.#early === null) this.#write(line);
    else if (event.kind !== "process" || event.change.kind === "died") this.#early.push(line);
  }

  #noteTrouble(event: LocalBenchEvent): void {
    if (event.kind === "cut") this.#setTrouble(`cable ${event.cable}`, "is cut");
    else if (event.kind === "healed") this.#setTrouble(`cable ${event.cable}`, null);
    else if (event.kind === "process") this.#setTrouble(event.name, troubles[event.change.kind]);
  }

  #setTrouble(name: string, text: string | null): void {
    const latest = this.#troubles.get(name);
    if (text !== null) {
      this.#troubles.delete(name);
      this.#troubles.set(name, { text, endedMs: null });
    } else if (latest !== undefined) this.#troubles.set(name, { ...latest, endedMs: this.#nowMs() });
  }

  #lineOf(event: LocalBenchEvent): Line {
    switch (event.kind) {
      case "cut":
        return { colour: "red", text: `${this.#cutText(event)}${leaseText(event.leaseMs)}` };
      case "healed": {
        const why = event.because === "leaseExpired" ? ": its lease expired" : "";
        return { colour: "green", text: `the cable ${event.cable} is whole again${why}` };
      }
      case "joins": {
        const { board, isInitialMember, kept } = event;
        const keeping = kept && `rejoins, but keeps its records: no other board has all of ${partitionsText(kept)}`;
        return { colour: "yellow", text: `${board} ${keeping ?? (isInitialMember ? lostData : newOnBench)}` };
      }
      case "removed": {
        const { board, movedTo } = event;
        const next =
          movedTo === null ? `"${adrift} members add ${board}" adds it again` : `its data is now in ${movedTo}`;
        return { colour: "yellow", text: `${board} was removed from the cluster: ${next}` };
      }
      case "process":
        return this.#withCure(processLine(event), event);
      default:
        return event satisfies never;
    }
  }

  /** A board that ends by itself with an error usually cannot use its data. */
  #withCure(line: Line, { name, change }: Extract<LocalBenchEvent, { kind: "process" }>): Line {
    const isBoard = this.#bench.boards.some((board) => board.name === name);
    if (!isBoard || change.kind !== "died" || change.lines.length === 0 || this.cureOf === null) return line;
    const cure = `If its data is damaged, press Ctrl-C, and let it copy that of the others: ${this.cureOf(name)}`;
    return { ...line, details: [...change.lines, cure] };
  }

  #cutText({ cable, direction }: Extract<LocalBenchEvent, { kind: "cut" }>): string {
    if (direction === "both") return `the cable ${cable} is cut`;
    const ends = this.#bench.cables.find(({ name }) => name === cable)?.ends;
    const end = ends?.[direction === "fromFirstEnd" ? 0 : 1].node ?? "one end";
    return `the cable ${cable} loses data from ${end}`;
  }

  #write({ colour, text, details = [] }: Line): void {
    if (this.#beganMs === null) return;
    const paint = painter(this.#out.isColoured);
    const seconds = ((this.#nowMs() - this.#beganMs) / 1_000).toFixed(1).padStart(7);
    const lines = [`${paint("dim", `${seconds} s`)}  ${paint(colour, "●")} ${printable(text)}`];
    for (const detail of details) lines.push(`${" ".repeat(13)}${paint("dim", printable(detail))}`);
    this.#out.write(`${lines.join("\n")}\n`);
  }
}

/** A fault that ended this recently may still explain an election. */
const aftermathMs = 5_000;

/** The fault of a process after each change; `null` if it runs. */
const troubles = { started: null, resumed: null, stopped: "was stopped", paused: "is paused", died: "died" } as const;

const lostData = "has an empty disk: its data is gone, so it rejoins with a new identity";
const newOnBench = "was not an initial member of the cluster: it asks to join";

function leaseText(leaseMs: number | null): string {
  return leaseMs === null ? "" : `, for ${formatDurationUs(leaseMs * 1_000)}`;
}

function processLine({ name, change }: Extract<LocalBenchEvent, { kind: "process" }>): Line {
  switch (change.kind) {
    case "started":
      return { colour: "green", text: `${name} runs again` };
    case "stopped":
      return { colour: "red", text: `${name} was stopped` };
    case "paused":
      return { colour: "yellow", text: `${name} is paused` };
    case "resumed":
      return { colour: "green", text: `${name} is resumed` };
    case "died": {
      const then = change.willRestart ? "it restarts in a second" : "it failed repeatedly and is not restarted";
      return { colour: "red", text: `${name} died (${change.reason}); ${then}`, details: change.lines };
    }
    default:
      return change satisfies never;
  }
}
