import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Json } from "../json.ts";
import { createMachineHost, type MachineHost, type MachineHostOptions, type StatePart } from "./host.ts";
import { createKeyValue } from "./key-value.ts";
import { decodeCommand, encodeCommand, type LogCommand } from "./log-command.ts";
import type { Machine } from "./machine.ts";
import { createMachines } from "./machines.ts";
import { sessionRules } from "./sessions.ts";

/** Creates a host and helpers that append entries to its log. */
function bench(options: Partial<MachineHostOptions> = {}) {
  const host = createMachineHost({ machines: () => [createKeyValue()], ...options });
  let index = 0;
  const append = (entry: LogCommand) => host.apply(++index, encodeCommand(entry));
  return {
    host,
    /** Opens a session and returns its number. */
    register(timeMs = 0, client = "c1"): number {
      append({ kind: "register", client, timeMs });
      return index;
    },
    /** Adds one to the key `x`. */
    add(session: number, request: number, { firstPending = request, timeMs = 0, machine = "kv", client = "c1" } = {}) {
      const command = { op: "add", key: "x", value: 1 };
      return append({ kind: "command", client, session, request, firstPending, machine, command, timeMs });
    },
    x: (): Json => read(host, "x"),
    /** Takes a snapshot and restores it. */
    restart(): void {
      const parts = partsOf(host);
      restore(host, parts);
      expect(partsOf(host)).toEqual(parts);
    },
  };
}

/** The whole state, in parts of one or two lines. */
function partsOf(host: MachineHost): readonly StatePart[] {
  const parts = host.snapshot(80);
  const read: StatePart[] = [];
  for (let next = parts.next(); !next.done; next = parts.next()) read.push(next.value);
  return read;
}

function restore(host: MachineHost, parts: readonly StatePart[]): void {
  const take = host.restore();
  for (const part of parts) take(part);
}

function read(host: MachineHost, key: string): Json {
  const result = host.query("kv", { op: "read", key });
  return result.ok ? result.value : null;
}

const ok = (value: Json) => ({ kind: "ok", value });

describe("sessions", () => {
  it("given a session, when a request is repeated, then it takes effect once and the first result is returned again", () => {
    const board = bench();
    const session = board.register();
    expect(board.add(session, 1)).toEqual({ kind: "executed", session, request: 1, outcome: ok(1) });
    expect(board.add(session, 1)).toEqual({ kind: "repeated", session, request: 1, outcome: ok(1) });
    expect(board.x()).toBe(1);
  });

  it("given a session, when another client uses it, then nothing is executed, and the owner's requests are not affected", () => {
    const board = bench();
    const session = board.register(0, "anna");
    board.add(session, 1, { client: "anna" });
    const foreign = board.add(session, 2, { client: "ben", firstPending: 2 });
    expect(foreign).toMatchObject({ kind: "expired", outcome: { kind: "sessionExpired" } });
    expect(board.x()).toBe(1);
    expect(board.add(session, 2, { client: "anna" })).toMatchObject({ kind: "executed", outcome: ok(2) });
  });

  it("given a session, when another client uses it, then that does not keep it alive", () => {
    const board = bench({ limits: { timeToLiveMs: 100 } });
    const session = board.register(0, "anna");
    board.add(session, 1, { client: "ben", timeMs: 90 });
    expect(board.add(session, 1, { client: "anna", timeMs: 120 })).toMatchObject({ kind: "expired" });
  });

  it("given a refused request, when it is repeated, then it is refused again, even if it would now succeed", () => {
    const board = bench({ machines: () => [createKeyValue({ keysMax: 0 })] });
    const session = board.register();
    const first = board.add(session, 1);
    expect(first).toMatchObject({ kind: "executed", outcome: { kind: "refused" } });
    expect(board.add(session, 1)).toEqual({ ...first, kind: "repeated" });
  });

  it("given requests that arrive out of order, when each is repeated, then each gets its own result", () => {
    const board = bench();
    const session = board.register();
    expect(board.add(session, 3, { firstPending: 2 }).outcome).toEqual(ok(1));
    expect(board.add(session, 2, { firstPending: 2 }).outcome).toEqual(ok(2));
    expect(board.add(session, 3, { firstPending: 2 })).toMatchObject({ kind: "repeated", outcome: ok(1) });
  });

  it("given a client that waits for a request, when it no longer waits for earlier ones, then that result is kept", () => {
    const board = bench();
    const session = board.register();
    for (const request of [1, 2]) board.add(session, request, { firstPending: 1 });
    board.add(session, 3, { firstPending: 2 });
    expect(board.add(session, 2, { firstPending: 2 })).toMatchObject({ kind: "repeated", outcome: ok(2) });
  });

  it("given a request that its client gave up, when a late copy of it arrives, then it is not executed", () => {
    const board = bench();
    const session = board.register();
    board.add(session, 2);
    expect(board.add(session, 1)).toMatchObject({ kind: "stale", outcome: { kind: "sessionExpired" } });
    expect(board.x()).toBe(1);
  });

  it("given a restored snapshot, when a request from before it is repeated, then the stored result is returned", () => {
    const board = bench();
    const session = board.register();
    board.add(session, 1);
    board.restart();
    expect(board.add(session, 1)).toMatchObject({ kind: "repeated", outcome: ok(1) });
  });

  it("given an idle session, when more than its time to live has passed in the log, then it is expired", () => {
    const board = bench({ limits: { timeToLiveMs: 100 } });
    const idle = board.register(1_000);
    const busy = board.register(1_000);
    board.add(busy, 1, { timeMs: 1_100 });
    expect(board.add(idle, 1, { timeMs: 1_101 })).toMatchObject({
      kind: "expired",
      outcome: { kind: "sessionExpired" },
    });
    expect(board.add(busy, 2, { timeMs: 1_200 })).toMatchObject({ kind: "executed" });
    expect(board.x()).toBe(2);
  });

  it("given a leader whose clock is behind, when it writes its time, then the cluster's time does not decrease", () => {
    const board = bench({ limits: { timeToLiveMs: 100 } });
    board.register(5_000);
    const session = board.register(10);
    expect(board.add(session, 1, { timeMs: 5_100 })).toMatchObject({ kind: "executed" });
    expect(board.add(session, 2, { timeMs: 20 })).toMatchObject({ kind: "executed" });
    expect(board.add(session, 3, { timeMs: 5_201 })).toMatchObject({ kind: "expired" });
  });

  it("given a full table, when one more client registers, then the least recently active session ends", () => {
    const board = bench({ limits: { sessionsMax: 2 } });
    const [first, second] = [board.register(), board.register()];
    board.add(first, 1);
    board.restart();
    const third = board.register();
    expect(board.add(second, 1)).toMatchObject({ kind: "expired" });
    expect(board.add(first, 2)).toMatchObject({ kind: "executed" });
    expect(board.add(third, 1)).toMatchObject({ kind: "executed" });
  });

  it("given a client that opens many sessions, then it loses its own, and the other clients keep theirs", () => {
    const board = bench({ limits: { sessionsMax: 4 } });
    const [alices, bobs] = [board.register(0, "alice"), board.register(0, "bob")];
    const eves = Array.from({ length: 50 }, () => board.register(0, "eve"));
    board.restart();
    eves.push(board.register(0, "eve"));
    expect(board.add(alices, 1, { client: "alice" })).toMatchObject({ kind: "executed" });
    expect(board.add(bobs, 1, { client: "bob" })).toMatchObject({ kind: "executed" });
    const kinds = eves.slice(-3).map((session) => board.add(session, 1, { client: "eve" }).kind);
    expect(kinds).toEqual(["expired", "executed", "executed"]);
  });

  it("given a client with more pending requests than the limit, when it sends one more, then its session ends", () => {
    const board = bench({ limits: { answersPerSessionMax: 2 } });
    const session = board.register();
    board.add(session, 1, { firstPending: 1 });
    board.add(session, 2, { firstPending: 1 });
    expect(board.add(session, 3, { firstPending: 1 })).toMatchObject({ kind: "expired" });
    expect(board.add(session, 3, { firstPending: 3 })).toMatchObject({ kind: "expired" });
    expect(board.x()).toBe(2);
  });

  it("given a mutated rule, when a request is repeated, then the host follows it", () => {
    const board = bench({ sessionRules: { ...sessionRules, isRepeat: () => false } });
    const session = board.register();
    board.add(session, 1);
    expect(board.add(session, 1)).toMatchObject({ kind: "executed", outcome: ok(2) });
  });
});

describe("several machines", () => {
  it("given two machines, when one executes a command, then the other does not change, and a snapshot contains both", () => {
    const board = bench({ machines: () => [createKeyValue(), listMachine()] });
    const session = board.register();
    board.add(session, 1);
    board.add(session, 2, { machine: "list" });
    board.restart();
    expect(board.host.query("kv", { op: "read", key: "x" })).toEqual({ ok: true, value: 1 });
    expect(board.host.query("list", null)).toEqual({ ok: true, value: [{ op: "add", key: "x", value: 1 }] });
  });

  it("given a new machine that is empty, then a snapshot has the same bytes as without it, and older boards restore it", () => {
    const older = bench({ machines: createMachines });
    const newer = bench({ machines: () => [...createMachines(), listMachine()] });
    for (const board of [older, newer]) board.add(board.register(), 1);
    expect(partsOf(newer.host)).toEqual(partsOf(older.host));
    expect(partsOf(older.host)[0]?.data).toMatch(/^{"index":2,"timeMs":0,"machines":\["kv","tree"\]}\n/);
    expect(() => restore(older.host, partsOf(newer.host))).not.toThrow();
  });

  it("given a new machine with items, then a snapshot names it, and one without it empties it", () => {
    const older = bench();
    const newer = bench({ machines: () => [createKeyValue(), listMachine()] });
    const session = newer.register();
    for (const request of [1, 2]) newer.add(session, request, { machine: "list" });
    newer.restart();
    expect(newer.host.query("list", null)).toMatchObject({ value: { length: 2 } });
    expect(() => restore(older.host, partsOf(newer.host))).toThrow(/machines kv, list; this board runs kv/);
    restore(newer.host, partsOf(older.host));
    expect(newer.host.query("list", null)).toEqual({ ok: true, value: [] });
  });

  it("given an unknown machine, when a command addresses it, then it is refused with the reason", () => {
    const board = bench();
    const session = board.register();
    expect(board.add(session, 1, { machine: "lock" }).outcome).toEqual({
      kind: "refused",
      error: 'There is no machine "lock" here, only kv.',
    });
    expect(board.host.check("lock", null)).toMatch(/no machine "lock"/);
    expect(board.host.query("lock", null)).toMatchObject({ ok: false });
  });

  it("given a board's host, when the log has an entry for a machine that it lacks, then it does not skip it", () => {
    const host = createMachineHost({ machines: () => [], isComplete: true });
    const data = encodeCommand({ kind: "upkeep", machine: "lock", command: null, timeMs: 0 });
    expect(() => host.apply(1, data)).toThrow('Entry 1 is for the machine "lock"');
  });

  it("given a command, when it is checked before it enters the log, then its machine returns the reason", () => {
    const { host } = bench();
    expect(host.check("kv", { op: "add", key: "x", value: 1 })).toBeNull();
    expect(host.check("kv", { op: "add", key: "x", value: "1" })).toMatch(/needs a number/);
  });

  it("given two machines with the same name, when a host is created, then it throws", () => {
    expect(() => bench({ machines: () => [createKeyValue(), createKeyValue()] })).toThrow(/unique name/);
  });
});

describe("invalid input", () => {
  it.each<[string, string]>([
    ["text that is not JSON", "{"],
    ["a number", "7"],
    ["null", "null"],
    ["no time", '{"register":"c1"}'],
    ["a negative time", '{"register":"c1","timeMs":-1}'],
    ["a name that is too long", `{"register":"${"c".repeat(129)}","timeMs":1}`],
    ["no command", '{"session":1,"request":1,"firstPending":1,"machine":"kv","timeMs":1}'],
    [
      "a request below its own firstPending",
      '{"session":1,"request":1,"firstPending":2,"machine":"kv","command":{"op":"delete","key":"x"},"timeMs":1}',
    ],
  ])("given %s in the log, when it is applied, then it is refused and only the index changes", (_name, data) => {
    const { host } = bench();
    expect(host.apply(1, data)).toMatchObject({ kind: "undecodable", outcome: { kind: "refused" } });
    const other = bench().host;
    expect(other.apply(1, "?")).toMatchObject({ kind: "undecodable" });
    expect(partsOf(host)).toEqual(partsOf(other));
  });

  it("given an applied entry, when it is applied again, then the host throws", () => {
    const { host } = bench();
    host.apply(7, "");
    expect(() => host.apply(7, "")).toThrow("Entry 7 cannot be applied after entry 7.");
    restore(host, partsOf(host));
    expect(() => host.apply(6, "")).toThrow(/after entry 7/);
  });

  it.each<[string, string, RegExp]>([
    ["text that is not JSON", "{", /not a snapshot of the machines: it starts with "{"/],
    ["another document", "{}", /not a snapshot/],
    ["other machines", '{"index":1,"timeMs":1,"machines":["lock"]}', /machines lock; .* runs kv/],
    ["an unknown machine", `${head}\n["lock",1]`, /not a part of a snapshot: "\["lock",1\]"/],
    ["a bad session", `${head}\n["sessions",{"number":1}]`, /not part of a session table: \{"number":1\}/],
    ["an answer without a session", `${head}\n["sessions",{"request":1,"ok":true,"value":1}]`, /not part of a session/],
    ["a bad key", `${head}\n["kv",3]`, /not an item of kv's state/],
  ])(
    "given %s instead of a snapshot, when it is restored, then the host throws with the reason",
    (_name, text, error) => {
      expect(() => bench().host.restore()({ data: text, isLast: true })).toThrow(error);
    },
  );
});

const head = '{"index":1,"timeMs":1,"machines":["kv"]}';

describe("a snapshot that is read while entries are applied", () => {
  it("given any log, when a snapshot is taken half-way and read at the end, then it has the state of half-way", async () => {
    await fc.assert(
      fc.property(fc.array(anyStep, { maxLength: 60 }), fc.nat(60), (steps, half) => {
        const board = bench({ limits });
        let nowMs = 0;
        let expected = partsOf(board.host);
        let late = board.host.snapshot(80);
        for (const [place, step] of steps.entries()) {
          if (place === half) {
            expected = partsOf(board.host);
            late = board.host.snapshot(80);
          }
          nowMs += step.waitMs;
          if (step.kind === "register") board.register(nowMs);
          else
            board.add(step.session, step.request, {
              firstPending: Math.max(0, step.request - step.back),
              timeMs: nowMs,
            });
        }
        for (const part of expected) expect(late.next()).toEqual({ done: false, value: part });
        expect(late.next().done).toBe(true);
      }),
      { numRuns: 200 },
    );
  });

  it("given an incomplete snapshot, when some of its parts are restored, then the current state does not change", () => {
    const board = bench();
    board.add(board.register(), 1);
    const [first] = partsOf(board.host);
    const take = board.host.restore();
    if (first !== undefined) take({ ...first, isLast: false });
    expect(board.x()).toBe(1);
  });
});

describe("any log", () => {
  it("given any entry, when it is encoded, then it is ASCII and decodes to the same", async () => {
    const number = fc.maxSafeNat();
    const command = fc.record({
      kind: fc.constant("command" as const),
      client: fc.string(),
      session: number,
      request: fc.constant(Number.MAX_SAFE_INTEGER),
      firstPending: number,
      machine: fc.string(),
      command: fc.jsonValue({ stringUnit: "grapheme" }).map((value) => JSON.parse(JSON.stringify(value)) as Json),
      timeMs: number,
    });
    const register = fc.record({ kind: fc.constant("register" as const), client: fc.string(), timeMs: number });
    await fc.assert(
      fc.property(fc.oneof(register, command), (entry) => {
        const data = encodeCommand(entry);
        expect(data).toMatch(/^[\0-\x7f]*$/);
        expect(decodeCommand(data)).toEqual(entry);
      }),
      { numRuns: 100 },
    );
  });

  it("given any log with retries, idle times and restarts, when it is applied, then results match a reference model", async () => {
    await fc.assert(
      fc.property(fc.array(anyStep, { maxLength: 60 }), (steps) => {
        const [steady, restarted, slow] = [bench({ limits }), bench({ limits }), referenceTable()];
        let nowMs = 0;
        for (const step of steps) {
          nowMs += step.waitMs;
          if (step.restart) restarted.restart();
          if (step.kind === "register") {
            expect(steady.register(nowMs)).toBe(slow.register(nowMs));
            restarted.register(nowMs);
          } else {
            const { session, request, back } = step;
            const options = { firstPending: Math.max(0, request - back), timeMs: nowMs };
            const applied = steady.add(session, request, options);
            expect(restarted.add(session, request, options)).toEqual(applied);
            expect(applied).toEqual({ ...slow.add(session, request, options), session, request });
          }
          expect(partsOf(restarted.host)).toEqual(partsOf(steady.host));
        }
      }),
      { numRuns: 300 },
    );
  });
});

const limits = { timeToLiveMs: 10, sessionsMax: 2, answersPerSessionMax: 3 };
const waitMs = fc.constantFrom(0, 0, 1, 6, 11);
const restart = fc.boolean();
const anyStep = fc.oneof(
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("register" as const), waitMs, restart }) },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("add" as const),
      session: fc.integer({ min: 0, max: 6 }),
      request: fc.integer({ min: 0, max: 6 }),
      back: fc.integer({ min: 0, max: 4 }),
      waitMs,
      restart,
    }),
  },
);

/** A reference model of the table: it keeps all events and derives the current sessions from them. */
function referenceTable() {
  type Event = { session: number; timeMs: number; request: number | null; firstPending: number; answer: number };
  const events: Event[] = [];
  const ended = new Set<number>();
  let [index, x] = [0, 0];
  const of = (session: number) => events.filter((event) => event.session === session);
  const open = () => [...new Set(events.map((event) => event.session))].filter((session) => !ended.has(session));

  function endIdle(timeMs: number): void {
    for (const session of open())
      if (timeMs - (of(session).at(-1)?.timeMs ?? 0) > limits.timeToLiveMs) ended.add(session);
  }

  return {
    register(timeMs: number): number {
      endIdle(timeMs);
      const byActivity = open().sort((a, b) => events.findLastIndex(isOf(a)) - events.findLastIndex(isOf(b)));
      for (const session of byActivity.slice(0, Math.max(0, byActivity.length + 1 - limits.sessionsMax))) {
        ended.add(session);
      }
      index += 1;
      events.push({ session: index, timeMs, request: null, firstPending: 0, answer: 0 });
      return index;
    },

    add(session: number, request: number, { firstPending, timeMs }: { firstPending: number; timeMs: number }) {
      index += 1;
      endIdle(timeMs);
      if (!open().includes(session)) return { kind: "expired", outcome: { kind: "sessionExpired" } };
      events.push({ session, timeMs, request: null, firstPending, answer: 0 });
      const pendingFrom = Math.max(...of(session).map((event) => event.firstPending));
      if (request < pendingFrom) return { kind: "stale", outcome: { kind: "sessionExpired" } };
      const known = of(session).filter((event) => event.request !== null && event.request >= pendingFrom);
      const first = known.find((event) => event.request === request);
      if (first) return { kind: "repeated", outcome: ok(first.answer) };
      if (known.length >= limits.answersPerSessionMax) {
        ended.add(session);
        return { kind: "expired", outcome: { kind: "sessionExpired" } };
      }
      x += 1;
      events.push({ session, timeMs, request, firstPending, answer: x });
      return { kind: "executed", outcome: ok(x) };
    },
  };
}

function isOf(session: number) {
  return (event: { readonly session: number }) => event.session === session;
}

/** A second machine, which stores all commands. */
function listMachine(): Machine {
  const list: Json[] = [];
  return {
    name: "list",
    apply: (command) => ({ ok: true, value: list.push(command) }),
    query: () => ({ ok: true, value: list }),
    snapshot: () => [...list],
    restore: (item) => void list.push(item),
    check: () => null,
  };
}

it("given no room, then a write fits only into a machine without a footprint", () => {
  const write = { op: "write", key: "x", value: 1 };
  const { footprint: _, ...uncounted } = createKeyValue();
  expect(bench().host.fit("kv", write, 0)).toBeNull();
  expect(bench({ machines: () => [uncounted] }).host.fit("kv", write, 0)).toEqual({ command: write, growthBytes: 0 });
});
