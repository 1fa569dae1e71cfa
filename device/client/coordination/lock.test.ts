import { describe, expect, it } from "vitest";
import type { Json } from "../../json.ts";
import { createMachineHost } from "../../machine/host.ts";
import { encodeCommand } from "../../machine/log-command.ts";
import { createMachines } from "../../machine/machines.ts";
import { createRandom } from "../../random.ts";
import type { Call, CallOutcome } from "../client.ts";
import type { Fence } from "../key-value-call.ts";
import { acquireLock, type Contender, releaseLock, untilLost } from "./lock.ts";
import type { Recipe } from "./recipe.ts";
import { openSession, type Session, type SessionState } from "./session.ts";
import { treeCommand } from "./tree-call.ts";

const second = 1_000_000;

describe("a lock", () => {
  it("given three contenders, when each releases it, then they get it in order, with increasing tokens", () => {
    const cluster = new TestCluster();
    const [one, two, three] = ["a", "b", "c"].map((client) => contend(cluster, client));
    if (one === undefined || two === undefined || three === undefined) throw new Error("There are three.");
    expect([one, two, three].map((each) => tokenOf(each) !== null)).toEqual([true, false, false]);

    one.release();
    cluster.pass(second);
    expect(tokenOf(three)).toBeNull();
    expect(tokenOf(two)).toBeGreaterThan(tokenOf(one) ?? Number.POSITIVE_INFINITY);
    two.release();
    cluster.pass(second);
    expect(tokenOf(three)).toBeGreaterThan(tokenOf(two) ?? Number.POSITIVE_INFINITY);
  });

  it("given a queue that may be read only with a password, then a contender is refused instead of waiting", () => {
    const cluster = new TestCluster();
    contend(cluster, "a");
    const hide = { op: "setAcl", path: "/locks/l", acl: [[31, "digest", "alice:x"]], version: -1 };
    cluster.start(
      "alice",
      (function* () {
        yield treeCommand([hide]);
      })(),
    );
    expect(contend(cluster, "b").held).toBe("This client lacks the permission.");
  });

  it("given waiting contenders, then each asks only for the node before its own", () => {
    const cluster = new TestCluster();
    for (const client of ["a", "b", "c"]) contend(cluster, client);
    cluster.queries.length = 0;
    cluster.pass(second);
    const asked = new Set(cluster.queries.filter((query) => query.includes(" list ")));
    expect([...asked].sort()).toEqual([
      "b list /locks/l/a-1__lock__0000000000",
      "c list /locks/l/b-1__lock__0000000001",
    ]);
  });

  it("given a holder that is cut off, then it stops relying on the lock before another client gets it", () => {
    const cluster = new TestCluster();
    const holder = contend(cluster, "a");
    const next = contend(cluster, "b");
    const states: SessionState[] = [];
    cluster.start(
      "a",
      holder.session.observe((state) => states.push(state)),
    );
    cluster.cut.add("a");
    while (tokenOf(next) === null) {
      cluster.pass(100_000);
      if (holder.session.state !== "expired") expect(tokenOf(next)).toBeNull();
    }
    expect(states).toEqual(["jeopardy", "expired"]);

    cluster.cut.clear();
    cluster.pass(5 * second);
    expect(holder.session.state).toBe("expired");
  });

  it("given a short cut, then the session is safe again, and the lock is still held", () => {
    const cluster = new TestCluster();
    const holder = contend(cluster, "a");
    cluster.cut.add("a");
    cluster.pass(7.5 * second);
    expect(holder.session.state).toBe("jeopardy");
    cluster.cut.clear();
    cluster.pass(1.2 * second);
    expect(holder.session.state).toBe("safe");
    expect(cluster.tree({ op: "isHolder", ...(holder.held as Fence) })).toBe(true);
  });

  it("given a process that was paused for longer than its timeout, then it knows at once that the lock is lost", () => {
    const cluster = new TestCluster();
    const holder = contend(cluster, "a");
    cluster.paused.add("a");
    cluster.pass(12 * second);
    expect(holder.session.state).toBe("expired");
  });

  it("given a node whose creation was not answered, then the contender finds it, and leaves none behind", () => {
    const cluster = new TestCluster();
    const session = cluster.openSession("b", 10_000);
    const contender: Contender = { session, folder: "/locks/l", prefix: "b-1", data: "" };
    cluster.unanswered.add("b");
    const held: unknown[] = [];
    cluster.start("b", acquireLock(contender), (result) => held.push(result));
    cluster.pass(2 * second);
    expect(held).toEqual([{ path: "/locks/l/b-1__lock__0000000000", czxid: expect.any(Number) }]);
    cluster.start("b", releaseLock(contender));
    cluster.pass(second);
    expect(cluster.tree({ op: "list", path: "/locks/l" })).toEqual([]);
  });

  it("given a lock whose node another client deletes, then the holder notices", () => {
    const cluster = new TestCluster();
    const holder = contend(cluster, "a");
    let isLost = false;
    cluster.start("a", untilLost(holder.contender, holder.held as Fence), () => {
      isLost = true;
    });
    cluster.pass(second);
    expect(isLost).toBe(false);
    holder.release();
    cluster.pass(second);
    expect(isLost).toBe(true);
  });

  it("given a path that no node can have, then the contender gets the reason", () => {
    const cluster = new TestCluster();
    const session = cluster.openSession("a", 10_000);
    const held: unknown[] = [];
    const contender = { session, folder: "/locks/a//b", prefix: "a-1", data: "" };
    cluster.start("a", acquireLock(contender), (result) => held.push(result));
    cluster.pass(second);
    expect(held).toEqual([expect.stringContaining("No node can have this path")]);
  });
});

/** A client that stands in the queue for one lock. */
function contend(cluster: TestCluster, client: string) {
  const session = cluster.openSession(client, 10_000);
  const contender: Contender = { session, folder: "/locks/l", prefix: `${client}-1`, data: client };
  const holder = {
    contender,
    session,
    held: null as Fence | string | null,
    release: () => cluster.start(client, releaseLock(contender)),
  };
  cluster.start(client, acquireLock(contender), (held) => {
    holder.held = held;
  });
  cluster.pass(10_000);
  return holder;
}

function tokenOf({ held }: { readonly held: Fence | string | null }): number | null {
  return typeof held === "object" && held !== null ? held.czxid : null;
}

/** How long a call takes, and how long a client waits for an answer that does not come. */
const callUs = 1_000;
const deadlineUs = 1_000_000;

type Task = { readonly client: string; readonly atUs: number; readonly resume: () => void };

/** One log, which is always available, except to clients that are cut off. */
class TestCluster {
  nowUs = 0;
  /** The clients that reach no board. */
  readonly cut = new Set<string>();
  /** The clients whose process does not run. */
  readonly paused = new Set<string>();
  /** The clients whose next command takes effect without an answer. */
  readonly unanswered = new Set<string>();
  /** All queries, as `client op path`. */
  readonly queries: string[] = [];
  readonly #host = createMachineHost({ machines: createMachines });
  readonly #lastReportUs = new Map<number, number>();
  #tasks: Task[] = [];
  #index = 0;

  /** Starts a recipe, and calls `done` with its result. */
  start<Result>(client: string, recipe: Recipe<Result>, done: (result: Result) => void = () => undefined): void {
    const resume = (outcome: CallOutcome): void => {
      const next = recipe.next(outcome);
      if (next.done === true) {
        done(next.value);
      } else if (next.value.kind === "pause") {
        this.#later(client, next.value.durationUs, () => resume(nothing));
      } else {
        const [afterUs, answer] = this.#answer(client, next.value);
        this.#later(client, afterUs, () => resume(answer));
      }
    };
    resume(nothing);
  }

  /** Opens a session that is kept alive. */
  openSession(client: string, timeoutMs: number): Session {
    const opened: (Session | string)[] = [];
    const settings = { timeoutMs, nowUs: () => this.nowUs, random: createRandom(client) };
    this.start(client, openSession(settings), (session) => opened.push(session));
    this.pass(2 * callUs);
    const [session = "no answer"] = opened;
    if (typeof session === "string") throw new Error(session);
    this.start(client, session.keepAlive());
    return session;
  }

  /** Lets time pass. Ends sessions as a leader does. */
  pass(durationUs: number): void {
    const endUs = this.nowUs + durationUs;
    while (this.nowUs < endUs) {
      const due = this.#tasks.filter(({ client, atUs }) => atUs <= this.nowUs && !this.paused.has(client));
      this.#tasks = this.#tasks.filter((task) => !due.includes(task));
      for (const { resume } of due) resume();
      this.#expireSessions();
      if (due.length === 0) this.nowUs += callUs;
    }
  }

  /** Queries the tree. */
  tree(query: Json): Json {
    const answer = this.#host.query("tree", query);
    return answer.ok ? answer.value : answer.error;
  }

  #later(client: string, afterUs: number, resume: () => void): void {
    this.#tasks.push({ client, atUs: this.nowUs + afterUs, resume });
  }

  #answer(client: string, call: Call): readonly [afterUs: number, CallOutcome] {
    const error = "No board answered.";
    if (call.kind === "query") {
      const { op = "", path = "", sessions = [] } = call.query as { op?: string; path?: string; sessions?: number[] };
      if (this.cut.has(client)) return [deadlineUs, { type: "fail", error }];
      this.queries.push(`${client} ${op} ${path}`);
      for (const session of sessions) this.#lastReportUs.set(session, this.nowUs);
      const answer = this.#host.query(call.machine, call.query, client);
      return [callUs, answer.ok ? { type: "ok", result: answer.value } : { type: "fail", error: answer.error }];
    }
    if (this.cut.has(client)) return [deadlineUs, { type: "info", error }];
    const result = this.#apply(client, call.machine, call.command);
    return this.unanswered.delete(client)
      ? [deadlineUs, { type: "info", error }]
      : [callUs, result === null ? { type: "fail", error: "refused" } : { type: "ok", result }];
  }

  /** Applies a command in a session of its own. */
  #apply(client: string, machine: string, command: Json): Json {
    const timeMs = Math.floor(this.nowUs / 1_000);
    this.#index += 2;
    const session = this.#index - 1;
    this.#host.apply(session, encodeCommand({ kind: "register", client, timeMs }));
    const numbers = { client, session, request: 1, firstPending: 1 };
    const entry = encodeCommand({ kind: "command", ...numbers, machine, command, timeMs });
    const { outcome } = this.#host.apply(this.#index, entry);
    return outcome.kind === "ok" ? outcome.value : null;
  }

  #expireSessions(): void {
    const upkeep = this.#host.machines.get("tree")?.upkeep;
    if (upkeep === undefined) return;
    const expired: number[] = [];
    for (const [session, timeoutMs] of upkeep.timeouts()) {
      const lastUs = this.#lastReportUs.get(session) ?? this.nowUs;
      this.#lastReportUs.set(session, lastUs);
      if (this.nowUs - lastUs > 1_000 * timeoutMs) expired.push(session);
    }
    const timeMs = Math.floor(this.nowUs / 1_000);
    const command = expired.length === 0 ? null : upkeep.commandFor(expired, timeMs, { ageMs: () => 0 });
    if (command === null) return;
    this.#index += 1;
    this.#host.apply(this.#index, encodeCommand({ kind: "upkeep", machine: "tree", command, timeMs }));
  }
}

const nothing: CallOutcome = { type: "ok", result: null };
