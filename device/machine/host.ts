/**
 * The host of a board's state machines and client sessions.
 *
 * Every board applies the committed commands in the order of the log. Therefore all hosts give the same results and,
 * after the same entry, the same snapshot, byte for byte.
 *
 * A snapshot is text in parts of whole lines: first `{"index":12,"timeMs":1500,"machines":["kv"]}`, then a line for
 * each item of the session table and of each machine, such as `["kv",{"key":"x","version":12,"value":1}]`.
 */

import { isCount, isList, type Json, type JsonObject, listOr, objectOr, parseJson, toAsciiJson } from "../json.ts";
import { checkFence, refusedByFence } from "./fence.ts";
import { acceptingFormat1 } from "./format-1.ts";
import { decodeCommand, type LogCommand, type SessionCommand } from "./log-command.ts";
import type { Fitted, Machine, MachineResult } from "./machine.ts";
import { refusalName, refusedFor } from "./refusal.ts";
import {
  type AnswerSizes,
  createSessionTable,
  sessionRules as defaultRules,
  type SessionLimits,
  type SessionRules,
  type SessionTable,
  sessionLimits,
} from "./sessions.ts";

/** The result for the client: a subset of `Outcome` in `device/transport/protocol.ts`. */
export type AppliedOutcome =
  | { readonly kind: "ok"; readonly value: Json }
  | { readonly kind: "refused"; readonly error: string }
  | { readonly kind: "sessionExpired" };

/** The result of applying a log entry. */
export type Applied =
  /** A session was opened. The outcome's value is its number. */
  | { readonly kind: "registered"; readonly session: number; readonly outcome: AppliedOutcome }
  /** A machine executed the command, or refused it by its own rules. */
  | CommandApplied<"executed">
  /** The command had been executed before. The outcome is the stored one (§6.3). */
  | CommandApplied<"repeated">
  /** The client no longer waits for this request, so it was not executed (again). */
  | CommandApplied<"stale">
  /** The session has expired or never existed, so the command was not executed (again). */
  | CommandApplied<"expired">
  /** The leader's own command for a machine: see `Upkeep`. */
  | { readonly kind: "maintained"; readonly outcome: AppliedOutcome }
  /** The text is not a valid command, so nothing was executed. */
  | { readonly kind: "undecodable"; readonly outcome: AppliedOutcome };

type CommandApplied<Kind> = {
  readonly kind: Kind;
  readonly session: number;
  readonly request: number;
  readonly outcome: AppliedOutcome;
};

/** An entry is for a machine that this version lacks. A board that skipped it would have another state than the others. */
export class UnknownMachine extends Error {
  constructor(index: number, machine: string) {
    super(`Entry ${index} is for the machine "${machine}", which this version of Adrift lacks. Update this board.`);
  }
}

/** Settings of a host. */
export type MachineHostOptions = {
  /** Creates the empty machines, with unique names. Must be the same on every board. */
  readonly machines: () => readonly Machine[];
  /** Whether it must apply every entry, as a board's does. An observer's has only some machines, and skips the others. */
  readonly isComplete?: boolean;
  /** Default: `sessionRules`. */
  readonly sessionRules?: SessionRules;
  /** Overrides of `sessionLimits`. Must be the same on every board. */
  readonly limits?: Partial<SessionLimits>;
};

/** One part of a snapshot: ASCII text. */
export type StatePart = { readonly data: string; readonly isLast: boolean };

/** Receives the parts of one snapshot in order. Throws if one is invalid; the board must stop then. */
export type RestorePart = (part: StatePart) => void;

/** The state machines and client sessions of one board. */
export type MachineHost = {
  /**
   * Applies the committed command entry at `index`. Invalid `data` does not throw. Throws if `index` is not greater
   * than the last applied one, and `UnknownMachine` if a complete host lacks the entry's machine; the board must stop then.
   * `kept`: the entry as this board has proposed it, by `Machine.keep`.
   */
  apply(index: number, data: string, kept?: SessionCommand): Applied;

  /** Answers a client's query from the current state of one machine. */
  query(machine: string, question: Json, client?: string): MachineResult;

  /** The current machines by name, for readers on the same board. Restoring a snapshot replaces them. */
  readonly machines: ReadonlyMap<string, Machine>;

  /** The estimated bytes of heap that all machines take. */
  sizeBytes(): number;

  /** Fits a command into `roomBytes`, as `Footprint.fit` does. For a machine without a footprint, every command fits. */
  fit(machine: string, command: Json, roomBytes: number): Fitted | null;

  /** The memory that the sessions' stored answers take. */
  readonly answers: AnswerSizes;

  /**
   * Returns why a command would be refused in every state, so that it must not enter the log; otherwise `null`. Call it
   * before `encodeCommand`, which cannot encode deeply nested values.
   */
  check(machine: string, command: Json): string | null;

  /**
   * Takes a snapshot of all machines and sessions, the same on every board that applied the same entries. The parts may
   * be read later, while further entries are applied. Each part except the last has at least `partBytes`, and exceeds
   * that by less than one item.
   */
  snapshot(partBytes: number): Iterator<StatePart, void>;

  /** Starts to restore a snapshot. It replaces the current state with the last part. */
  restore(): RestorePart;
};

/** Creates a host with empty machines. Throws if two machines have the same name. */
export function createMachineHost(options: MachineHostOptions): MachineHost {
  const names = options.machines().map(({ name }) => name);
  if (new Set([...names, sessionsName, refusalName]).size < names.length + 2) {
    throw new Error(
      `Each machine needs a unique name other than "${sessionsName}" and "${refusalName}"; the names are ${names.join(", ")}.`,
    );
  }
  let state = emptyState(options);

  function register(index: number, client: string): Applied {
    state.sessions.open(index, client, state.nowMs);
    return { kind: "registered", session: index, outcome: { kind: "ok", value: index } };
  }

  function applyCommand(index: number, entry: SessionCommand, isKept: boolean): Applied {
    const { session, request } = entry;
    const { sessions, nowMs } = state;
    const admission = sessions.admit(entry, nowMs);
    switch (admission.kind) {
      case "expired":
      case "stale":
        // The table no longer knows whether a stale request was executed, so the client gets the same outcome.
        return { kind: admission.kind, session, request, outcome: sessionExpired };
      case "repeated":
        return { kind: "repeated", session, request, outcome: outcomeOf(admission.answer) };
      case "new": {
        const answer = execute(index, entry, isKept);
        sessions.store(admission.session, request, answer);
        return { kind: "executed", session, request, outcome: outcomeOf(answer) };
      }
    }
  }

  function execute(index: number, { machine: name, command, client }: SessionCommand, isKept: boolean): MachineResult {
    if (name === refusalName) return refusedFor(command);
    const { machines, nowMs: timeMs } = state;
    const machine = machines.get(name);
    if (machine === undefined) return unknownMachine(name);
    return refusedByFence(command, machines.get("tree")) ?? machine.apply(command, { index, timeMs, client }, isKept);
  }

  function maintain(index: number, { machine, command }: LogCommand & { readonly kind: "upkeep" }): Applied {
    state.machines.get(machine)?.upkeep?.apply(command, { index, timeMs: state.nowMs, client: "" });
    return maintained;
  }

  function unknownMachine(name: string): MachineResult {
    return { ok: false, error: `There is no machine "${name}" here, only ${names.join(", ")}.` };
  }

  const host: MachineHost & { machines: HostState["machines"] } = {
    machines: state.machines,

    apply(index, data, kept) {
      if (!(index > state.lastIndex))
        throw new Error(`Entry ${index} cannot be applied after entry ${state.lastIndex}.`);
      state.lastIndex = index;
      const entry = kept ?? decodeCommand(data, index);
      if (entry === null) return undecodable;
      const machine = entry.kind === "register" || entry.machine === refusalName ? null : entry.machine;
      if (options.isComplete && machine !== null && !state.machines.has(machine)) {
        throw new UnknownMachine(index, machine);
      }
      state.nowMs = Math.max(state.nowMs, entry.timeMs);
      state.sessions.expire(state.nowMs);
      switch (entry.kind) {
        case "register":
          return register(index, entry.client);
        case "command":
          return applyCommand(index, entry, entry === kept);
        case "upkeep":
          return maintain(index, entry);
      }
    },

    query(name, question, client = "") {
      const machine = state.machines.get(name);
      return machine ? machine.query(question, client) : unknownMachine(name);
    },

    sizeBytes() {
      let bytes = 0;
      for (const { footprint } of state.machines.values()) bytes += footprint?.sizeBytes() ?? 0;
      return bytes;
    },

    fit(name, command, roomBytes) {
      const footprint = state.machines.get(name)?.footprint;
      return footprint === undefined ? { command, growthBytes: 0 } : footprint.fit(command, roomBytes);
    },

    answers: {
      totalBytes: () => state.sessions.totalBytes(),
      bytesFrom: (session, firstPending) => state.sessions.bytesFrom(session, firstPending),
    },

    check(name, command) {
      const machine = state.machines.get(name);
      if (machine) return checkFence(command) ?? machine.check(command);
      const refusal = unknownMachine(name);
      return refusal.ok ? null : refusal.error;
    },

    snapshot(partBytes) {
      const { lastIndex, nowMs, sessions, machines } = state;
      // Take all views now. Their items are read later.
      const views = new Map<string, Iterable<Json>>();
      for (const [name, machine] of machines) {
        const items = alwaysNamed.includes(name) ? machine.snapshot() : unlessEmpty(machine.snapshot());
        if (items !== null) views.set(name, items);
      }
      const format = Math.max(...[...machines.values()].map((machine) => machine.stateFormat?.() ?? 1));
      const content: JsonObject = format > formatByMachinesMax ? { format } : {};
      const head = toAsciiJson({ index: lastIndex, timeMs: nowMs, machines: [...views.keys()], ...content });
      const ofMachines = [...views].map(([name, items]) => {
        return { name, items, itemsPerPartMax: machines.get(name)?.itemsPerPartMax };
      });
      return inParts(head, [{ name: sessionsName, items: sessions.snapshot() }, ...ofMachines], partBytes);
    },

    restore() {
      const restored = emptyState(options);
      let hasHead = false;
      return acceptingFormat1((lines, isLast) => {
        for (const line of lines) {
          if (hasHead) restoreItem(restored, line);
          else restoreHead(restored, line, names);
          hasHead = true;
        }
        if (!isLast) return;
        state = restored;
        host.machines = restored.machines;
      });
    },
  };
  return host;
}

/** The replicated state. */
type HostState = {
  readonly machines: ReadonlyMap<string, Machine>;
  readonly sessions: SessionTable;
  lastIndex: number;
  /** The cluster's time: the highest that a leader wrote, so that a leader with a slow clock cannot set it back. */
  nowMs: number;
};

/** The name of the session table's items in a snapshot. */
const sessionsName = "sessions";

/**
 * A board stops at a snapshot that names a machine it does not have. So a snapshot names all other machines only while
 * they have items: until a new machine is used, boards can be updated one by one, and go back.
 */
const alwaysNamed: readonly string[] = ["kv", "tree"];

/** Up to this format, the names of its machines show the format of a snapshot. A later one is named in the first line. */
const formatByMachinesMax = 3;

/** The same items, of which only the first is read now; `null` if there are none. */
function unlessEmpty(items: Iterable<Json>): Iterable<Json> | null {
  const rest = items[Symbol.iterator]();
  const first = rest.next();
  return first.done === true ? null : startingWith(first.value, rest);
}

function* startingWith(first: Json, rest: Iterator<Json>): Generator<Json> {
  yield first;
  yield* { [Symbol.iterator]: () => rest };
}

function emptyState({ machines, sessionRules, limits }: MachineHostOptions): HostState {
  return {
    machines: new Map(machines().map((machine) => [machine.name, machine])),
    sessions: createSessionTable(sessionRules ?? defaultRules, { ...sessionLimits, ...limits }),
    lastIndex: 0,
    nowMs: 0,
  };
}

const sessionExpired: AppliedOutcome = { kind: "sessionExpired" };

const maintained: Applied = { kind: "maintained", outcome: { kind: "ok", value: null } };

const undecodable: Applied = {
  kind: "undecodable",
  outcome: { kind: "refused", error: "This is not a command that this version of Adrift can read." },
};

function outcomeOf(result: MachineResult): AppliedOutcome {
  return result.ok ? { kind: "ok", value: result.value } : { kind: "refused", error: result.error };
}

/** The items of a machine, or the clients' sessions. */
type View = { readonly name: string; readonly items: Iterable<Json>; readonly itemsPerPartMax?: number | undefined };

function* inParts(head: string, views: readonly View[], partBytes: number): Generator<StatePart, void> {
  let part = [head];
  let bytes = head.length + 1;
  for (const { name, items, itemsPerPartMax = Number.POSITIVE_INFINITY } of views) {
    for (const item of items) {
      if (bytes >= partBytes || part.length >= itemsPerPartMax) {
        yield { data: part.join("\n"), isLast: false };
        part = [];
        bytes = 0;
      }
      const line = toAsciiJson([name, item]);
      part.push(line);
      bytes += line.length + 1;
    }
  }
  yield { data: part.join("\n"), isLast: true };
}

function restoreHead(state: HostState, line: string, names: readonly string[]): void {
  const head = parseJson(line);
  const { index, timeMs, machines } = objectOr(head);
  if (!isCount(index) || !isCount(timeMs) || !isList(machines)) {
    throw new Error(`This is not a snapshot of the machines: it starts with "${line.slice(0, 40)}".`);
  }
  // A machine that the snapshot lacks was empty or did not exist yet.
  if (!machines.every((name) => typeof name === "string" && names.includes(name))) {
    throw new Error(`The snapshot contains the machines ${machines.join(", ")}; this board runs ${names.join(", ")}.`);
  }
  state.lastIndex = index;
  state.nowMs = timeMs;
}

function restoreItem(state: HostState, line: string): void {
  const parsed = parseJson(line);
  const [name, item] = listOr(parsed);
  const owner = name === sessionsName ? state.sessions : state.machines.get(String(name));
  if (owner === undefined || item === undefined) {
    throw new Error(`This is not a part of a snapshot: "${line.slice(0, 40)}".`);
  }
  owner.restore(item, state.nowMs);
}
