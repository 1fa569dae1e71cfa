/**
 * The commands in the log: the opening of a session, or a command within a session.
 *
 * A command is encoded as readable ASCII JSON: `{"register":"c1","timeMs":1500}` and
 * `{"client":"c1","session":4,"request":2,"firstPending":2,"machine":"kv","command":{"op":"delete","key":"x"},"timeMs":1512}`.
 */

import { isCount, isObject, type Json, parseJson, toAsciiJson } from "../json.ts";

/** A command in the log. `timeMs` is the time on the leader's clock when it proposed the entry. */
export type LogCommand =
  /**
   * Opens a session for `client` (§6.3). Its number is the index of this entry. `client` has at most
   * `clientNameLengthMax` characters.
   */
  | { readonly kind: "register"; readonly client: string; readonly timeMs: number }
  /** A command for one machine. See `Request` in `device/transport/protocol.ts` for the numbers. */
  | {
      readonly kind: "command";
      /** Must be the client that opened the session. */
      readonly client: string;
      readonly session: number;
      readonly request: number;
      /** At most `request`. */
      readonly firstPending: number;
      readonly machine: string;
      readonly command: Json;
      readonly timeMs: number;
    }
  /** The leader's own command for a machine, because time has passed: see `Upkeep`. */
  | { readonly kind: "upkeep"; readonly machine: string; readonly command: Json; readonly timeMs: number };

/** A client's command for a machine. */
export type SessionCommand = Extract<LogCommand, { readonly kind: "command" }>;

/** The maximum length of a client's name, in characters. */
const clientNameLengthMax = 128;

/** Encodes a command for the log. */
export function encodeCommand(entry: LogCommand): string {
  switch (entry.kind) {
    case "register":
      return toAsciiJson({ register: entry.client, timeMs: entry.timeMs });
    case "command": {
      const { client, session, request, firstPending, machine, command, timeMs } = entry;
      return toAsciiJson({ client, session, request, firstPending, machine, command, timeMs });
    }
    case "upkeep":
      return toAsciiJson({ upkeep: entry.machine, command: entry.command, timeMs: entry.timeMs });
  }
}

/** Whether `decodeCommand` accepts the numbers of a command. A clock before 1970 gives a time that it does not. */
export function hasValidNumbers({ session, request, firstPending, timeMs }: SessionCommand): boolean {
  return [session, request, firstPending, timeMs].every(isCount) && firstPending <= request;
}

/** The machine that an encoded command addresses, if any. Reads only the beginning, as `encodeCommand` writes it. */
export function machineOfCommand(data: string): string | undefined {
  return /^\{(?:"upkeep"|"client":"(?:[^"\\]|\\.)*",(?:"\w+":\d+,){3}"machine"):"([^"]*)"/.exec(data)?.[1];
}

/**
 * Decodes a command from the log; `null` if the text is invalid. All boards return the same result. The entry's `index`
 * only selects a place in the cache.
 */
export function decodeCommand(data: string, index = 0): LogCommand | null {
  if (data.length > cachedLengthMax) return parseCommand(data);
  // If several hosts share a process, all of them decode each entry at about the same time.
  const place = index % recent.length;
  const known = recent[place];
  if (known !== undefined && known.data === data) return known.command;
  const command = parseCommand(data);
  recent[place] = { data, command };
  return command;
}

/** A cache of recently decoded commands, by the index of their entry. Commands are immutable and may be shared. */
const recent: ({ readonly data: string; readonly command: LogCommand | null } | undefined)[] = Array.from({
  length: 256,
});
const cachedLengthMax = 4_096;

function parseCommand(data: string): LogCommand | null {
  const fields = parseJson(data);
  if (!isObject(fields)) return null;
  const { register, upkeep, client, session, request, firstPending, machine, command, timeMs } = fields;
  if (!isCount(timeMs)) return null;
  if (typeof register === "string") {
    return register.length <= clientNameLengthMax ? { kind: "register", client: register, timeMs } : null;
  }
  if (typeof upkeep === "string") {
    return command === undefined ? null : { kind: "upkeep", machine: upkeep, command, timeMs };
  }
  if (!isCount(session) || !isCount(request) || !isCount(firstPending) || firstPending > request) return null;
  if (typeof client !== "string" || typeof machine !== "string" || command === undefined) return null;
  return { kind: "command", client, session, request, firstPending, machine, command, timeMs };
}
