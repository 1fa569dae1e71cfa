/** Checks the lives of keys against the simulator's true time, which no board has. */

import { wallToleranceMs } from "../../../device/gateway/redis/leader/clock.ts";
import type { Execution } from "../../../device/gateway/redis/observer.ts";
import type { Request } from "../../../device/gateway/redis/resp/index.ts";
import type { Contents } from "../../../device/machine/cache/index.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import type { ServiceWorld } from "../service.ts";

/** A board that believes that it leads. */
export type Leading = { readonly board: SimBoard; readonly copy: Contents; readonly sinceUs: number };

/** The time to live that a client has asked for at `fromUs`, and how far the cache may deviate from it. */
type Life = { readonly fromUs: number; readonly ms: number; readonly toleranceMs: number; readonly wallMs: number };

/** The keys of database 0 whose time to live was set outside of a transaction. */
export class ExpiryChecks {
  readonly #world: ServiceWorld;
  /** By the key and its expiry in the cache's time. Leaders of different tokens may have set the same. */
  readonly #lives = new Map<string, Life[]>();
  /** The extreme rates of all monotonic clocks so far. No board can measure a duration better than its clock runs. */
  #slowest = 1;
  #fastest = 1;

  constructor(world: ServiceWorld) {
    this.#world = world;
  }

  drifted(driftPpm: number): void {
    this.#slowest = Math.min(this.#slowest, 1 + driftPpm / 1_000_000);
    this.#fastest = Math.max(this.#fastest, 1 + driftPpm / 1_000_000);
  }

  executed({ board, copy, sinceUs }: Leading, { database, requests, reply, ownChanges }: Execution): void {
    const [request = []] = database === 0 && requests.length === 1 ? requests : [];
    const [command, key = ""] = request;
    const expiresAtMs = copy.item(0, key)?.expiresAtMs ?? null;
    if (expiresAtMs === null) return;
    const { nowUs } = this.#world.queue;
    const name = `${expiresAtMs} ${key}`;
    const lives = this.#lives.get(name) ?? [];
    const asked = ownChanges === 0 ? null : askedBy(request, board.wallMs);
    if (asked !== null) this.#lives.set(name, [...lives, { ...asked, fromUs: nowUs, wallMs: board.wallMs }]);
    if (command !== "GET" || reply === null || lives.length === 0) return;
    // A successor may lack some of the time before its election.
    const isOver = ({ fromUs, ms, toleranceMs }: Life): boolean =>
      this.#slowest * (nowUs - Math.max(fromUs, sinceUs)) > 1_000 * (ms + toleranceMs + 2);
    if (!lives.every(isOver)) return;
    this.#world.report("a key expires", board.name, `the key "${key}" is still there after its ${lives[0]?.ms} ms`);
  }

  expired(board: SimBoard, database: number, key: string, expiresAtMs: number): void {
    const { nowUs } = this.#world.queue;
    const lives = (database === 0 && this.#lives.get(`${expiresAtMs} ${key}`)) || [];
    const isOver = ({ fromUs, ms, toleranceMs }: Life): boolean =>
      this.#fastest * (nowUs - fromUs) >= 1_000 * (ms - toleranceMs - 1);
    const [life] = lives;
    if (life === undefined || lives.some(isOver)) return;
    const livedMs = Math.floor((nowUs - life.fromUs) / 1_000);
    const aheadMs = board.wallMs - life.wallMs - livedMs;
    const clock = aheadMs > 1 ? `; the board's wall clock is ${aheadMs} ms ahead of the one that set it` : "";
    const detail = `the key "${key}" expired after ${livedMs} of its ${life.ms} ms${clock}`;
    this.#world.report("no key expires before its time", board.name, detail);
  }
}

/** The time to live in a request of the simulated clients; `null` if it has none. */
function askedBy(request: Request, wallMs: number): Pick<Life, "ms" | "toleranceMs"> | null {
  const [unit, time] = request[0] === "PEXPIRE" ? ["PX", request[2]] : request[0] === "SET" ? request.slice(3) : [];
  if (unit === "PXAT") return { ms: Number(time) - wallMs, toleranceMs: wallToleranceMs };
  return unit === "PX" || unit === "EX" ? { ms: Number(time) * (unit === "EX" ? 1_000 : 1), toleranceMs: 0 } : null;
}
