/** The client of `workload: { kind: cache }`: it increments and reads one counter through Redis's port. */

import { isError, type Reply, type Request } from "../../../device/gateway/redis/resp/index.ts";
import type { Json } from "../../../device/json.ts";
import { drawThinkUs } from "../../cluster/workload.ts";
import { noTicket, type Ticket } from "../../kernel/queue.ts";
import type { ClientPlace, PortWorkload, ServiceClient } from "../client.ts";
import { OperationRecorder } from "../operation-recorder.ts";
import type { CacheReachedEvent } from "./events.ts";
import { Exchanges } from "./exchanges.ts";

/** `waitEvery`: after which increments a client sends `WAIT`; `null` for never. */
export type CountingSettings = { readonly waitEvery: number | null };

type Leader = CacheReachedEvent["leader"];

/** An operation. `isSent`: whether a leader may have executed it. */
type Open = { readonly requests: readonly Request[]; readonly op: "add" | "read"; isSent: boolean };

const counter = "visits";
/** The timeout of `WAIT` after the faults. A cluster that has shrunk to one member can confirm nothing. */
const lastWaitMs = "2000";

/**
 * One client. It repeats an increment under the same id until it has an answer or its timeout ends. A connection ends
 * with its leader, so the client asks once on each who leads, and reads the counter: the check of the history needs both.
 */
export class CountingClient implements ServiceClient {
  readonly name: string;
  answered = 0;
  readonly #workload: PortWorkload<CountingSettings>;
  readonly #place: ClientPlace<CacheReachedEvent>;
  readonly #key: string;
  readonly #exchanges: Exchanges;
  readonly #recorder: OperationRecorder;
  /** Records the first read on each connection, which happens while an operation is open. */
  readonly #firstReads: OperationRecorder;
  /** The latest leader that has answered. Never reset: a client does not return to an older one. */
  #leader: Leader | null = null;
  #open: Open | null = null;
  #increments = 0;
  /** Set when the faults are over. From then on only increments with `WAIT` count, so no loss can stay unnoticed. */
  #isConfirming = false;
  #next: Ticket = noTicket;
  #timeout: Ticket = noTicket;

  constructor(workload: PortWorkload<CountingSettings>, place: ClientPlace<CacheReachedEvent>) {
    this.name = place.name;
    this.#workload = workload;
    this.#place = place;
    this.#key = `${place.prefix}${counter}`;
    this.#exchanges = new Exchanges(place, workload.retryAfterUs, () => this.#greet());
    this.#recorder = new OperationRecorder(place.name, place.record);
    this.#firstReads = new OperationRecorder(`${place.name}.first`, place.record);
  }

  get isQuiet(): boolean {
    return this.#open === null && !this.#exchanges.isWaiting;
  }

  startWork(): void {
    const { queue, random } = this.#place;
    queue.cancel(this.#next);
    this.#next = queue.at(queue.nowUs + drawThinkUs(random, this.#workload), () => {
      if (this.#open === null) this.#begin();
      this.startWork();
    });
  }

  stopWork(): void {
    this.#place.queue.cancel(this.#next);
  }

  hurry(): void {
    this.#isConfirming = true;
  }

  removeData(): void {
    if (this.#open === null && this.#exchanges.isConnected) this.#exchanges.ask([["DEL", this.#key]], () => undefined);
  }

  #begin(): void {
    const { queue, random, prefix, boards } = this.#place;
    const { mix, timeoutUs, settings } = this.#workload;
    const op = this.#isConfirming || random.between(0, mix.add + mix.read) < mix.add ? "add" : "read";
    const requests = [["GET", this.#key]];
    if (op === "add") {
      this.#increments += 1;
      requests[0] = ["ONCE", `${prefix}${this.name}-${this.#increments}`, "INCR", this.#key];
      const isDue = settings.waitEvery !== null && this.#increments % settings.waitEvery === 0;
      if ((isDue || this.#isConfirming) && boards.length > 1)
        requests.push(["WAIT", "1", this.#isConfirming ? lastWaitMs : "0"]);
    }
    this.#open = { op, requests, isSent: false };
    const known = this.#leader && { epoch: this.#leader.token };
    this.#recorder.begin({ op, key: counter, ...(op === "add" && { value: 1 }) }, { ...known });
    this.#timeout = queue.at(queue.nowUs + timeoutUs, () => this.#giveUp());
    if (this.#exchanges.isConnected) this.#send();
    else this.#exchanges.connect();
  }

  /** Called on each new connection. A board between two leaders may answer reads itself, so `INFO` is on both sides. */
  #greet(): void {
    if (this.#open === null) return;
    if (this.#firstReads.isIdle) this.#firstReads.begin({ op: "read", key: counter });
    const info = ["INFO", "replication", "adrift"];
    this.#exchanges.ask([info, ["GET", this.#key], info], ([before, value = null, after]) => {
      const leader = leaderIn(after);
      if (leader === null || leader.token < (this.#leader?.token ?? 0)) return this.#exchanges.reconnect();
      if (leaderIn(before)?.token !== leader.token) return this.#greet();
      if (isError(value)) return this.#exchanges.reconnect();
      if (leader.token !== this.#leader?.token) {
        this.#place.note({ atUs: this.#place.queue.nowUs, kind: "cacheReached", client: this.name, leader });
      }
      this.#leader = leader;
      this.#firstReads.end({ type: "ok", result: resultOf(value) }, { board: leader.board, epoch: leader.token });
      this.#send();
    });
  }

  #send(): void {
    const [open, leader] = [this.#open, this.#leader];
    if (open === null || leader === null) return;
    open.isSent = true;
    this.#exchanges.ask(open.requests, (replies) => {
      if (replies.some(isError)) return this.#exchanges.reconnect();
      const [value = null, copies] = replies;
      const answer = {
        board: leader.board,
        epoch: leader.token,
        ...(Number(copies) > 0 && { durable: true as const }),
      };
      if (!this.#isConfirming || copies !== undefined || this.#place.boards.length === 1) this.answered += 1;
      this.#recorder.end({ type: "ok", result: resultOf(value) }, answer);
      this.#open = null;
      this.#place.queue.cancel(this.#timeout);
      this.#exchanges.succeeded();
    });
  }

  #giveUp(): void {
    const error = "No answer arrived in time.";
    this.#exchanges.close();
    this.#firstReads.end({ type: "fail", error });
    this.#recorder.end({ type: this.#open?.op === "add" && this.#open.isSent ? "info" : "fail", error });
    this.#open = null;
  }
}

/** The board that has answered `INFO`, if it leads. */
function leaderIn(info: Reply | undefined): Leader | null {
  if (typeof info !== "string" || !/^role:master\r$/m.test(info)) return null;
  const [board, token] = [/^leader:(.+)\r$/m, /^token:(\d+)\r$/m].map((line) => line.exec(info)?.[1]);
  return board === undefined || token === undefined ? null : { board, token: Number(token) };
}

/** Anything but a number stays as it is, and makes the history invalid. */
function resultOf(reply: Reply): Json {
  return typeof reply === "string" && /^\d+$/.test(reply) ? Number(reply) : reply;
}
