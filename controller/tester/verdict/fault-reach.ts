/**
 * Whether the faults of a run have reached the program, on any bench.
 *
 * A fault counts unless the program has a way around it: a bench cuts only the messages that it carries, and loses only the writes
 * that it sees. A program that has nothing to send or to flush needs no such way, and has passed the fault.
 */

import type { Flight } from "../../../sim/nodes/nodes.ts";
import { count } from "../../base/words.ts";
import type { IdleFault, NodeFault } from "../plan/faults/kinds.ts";
import type { Bypass } from "../programs/bypass.ts";
import type { FaultEffects, RecordedRun } from "../run/result.ts";
import { isOfSocket } from "./socket-traffic.ts";

type Recorded = Pick<RecordedRun, "faults" | "bypasses" | "events" | "nodes">;

const partitions: readonly string[] = ["cut", "flap", "split", "isolate", "disconnect"];
const ofMessages: readonly string[] = ["partition", "one-way", "noise", "lie"];
const withNetwork = "add --bench netns --network (docs/guide/real-servers.md)";
const onLoopDisks = "To cut the power of a real file system, add --bench local, as root on Linux";

/** For each way, the kinds of faults that it escapes, and the end of a sentence with the setup that would work. */
const escapes: {
  readonly [Way in Bypass["way"]]: { readonly kinds: readonly string[]; why(bypass: Bypass): string };
} = {
  connections: { kinds: ofMessages, why: throughSockets },
  sockets: { kinds: ofMessages, why: throughSockets },
  "simulated sockets": {
    kinds: ["lie"],
    why: ({ node }) =>
      `${node} sends through sockets, but a liar changes only messages of node.send or standard output`,
  },
  "unfollowed files": {
    kinds: ["power-cut"],
    why: ({ node, file }) =>
      `${node} has written ${file} where the simulator cannot follow, so the node was only killed. The simulator follows only the ` +
      `calls of node:fs in virtual time, in files up to 256 MiB, and not SQLite, add-ons or other languages. ${onLoopDisks}`,
  },
  "outside files": {
    kinds: ["power-cut", "wipe", "replace"],
    why: ({ node, file }) =>
      `${node} keeps data in ${file}, which no fault affects. Keep it in the project's folder, or in the directory ADRIFT_DATA`,
  },
  "shared file system": {
    kinds: ["power-cut"],
    why: ({ node, reason }) => `${node} was only killed, and what it had not flushed stayed, because ${reason}`,
  },
  files: {
    kinds: ["disk-full", "disk-slow", "disk-stall"],
    why: ({ node }) =>
      `${node} writes files, but in the simulator it affects only saved state. For a full disk, ${withNetwork}`,
  },
  signals: { kinds: ["pause"], why: ({ reason = "" }) => reason.replace(/\.$/, "") },
};

function throughSockets({ node }: Bypass): string {
  return (
    `${node} uses sockets, but outside virtual time this bench affects only the messages that it carries itself. To cut real ` +
    `connections, ${withNetwork}`
  );
}

/** The name that a kind has in `--nemesis`, if it has one. */
export function nemesisKind(kind: string): string {
  return partitions.includes(kind) ? "partition" : kind;
}

/** One bypass for each way that the program has used. */
export function allBypasses(result: Recorded): readonly Bypass[] {
  const ofSocket = flightsBetweenNodes(result).find(isOfSocket);
  const simulated: readonly Bypass[] = ofSocket === undefined ? [] : [{ node: ofSocket.by, way: "simulated sockets" }];
  return [...(result.bypasses ?? []), ...simulated].filter(
    (bypass, at, all) => all.findIndex(({ way }) => way === bypass.way) === at,
  );
}

/** The kinds of faults that have happened, but that the program has escaped. */
export function unreachedKinds(result: Recorded): readonly IdleFault[] {
  const bypasses = allBypasses(result);
  return [...new Set(result.faults.map(({ kind }) => nemesisKind(kind)))].flatMap((kind) => {
    const bypass = bypasses.find((each) => escapes[each.way].kinds.includes(kind));
    return bypass === undefined ? [] : { kind, why: escapes[bypass.way].why(bypass) };
  });
}

/** The faults that count. A power cut that has lost nothing for lack of reach counts as a crash. */
export function reachedFaults(result: Recorded): readonly NodeFault[] {
  const unreached = new Set(unreachedKinds(result).map(({ kind }) => kind));
  return result.faults.flatMap((fault) => {
    if (!unreached.has(nemesisKind(fault.kind))) return fault;
    return fault.kind === "power-cut" ? { ...fault, kind: "crash" } : [];
  });
}

/** Counts the effects of the faults that count. */
export function faultEffects(
  result: Recorded & Pick<RecordedRun, "diskStops" | "hasNetwork" | "totals">,
): FaultEffects {
  if (result.totals !== undefined) return result.totals.effects;
  const faults = reachedFaults(result);
  const has = (...kinds: readonly string[]): boolean => faults.some(({ kind }) => kinds.includes(nemesisKind(kind)));
  const noises = faults.filter(({ kind }) => kind === "noise");
  const isInNoise = ({ atUs }: Flight): boolean => noises.some(({ fromUs, toUs }) => fromUs <= atUs && atUs <= toUs);
  const flights = flightsBetweenNodes(result);
  const events = (wanted: string) => result.events.filter(({ kind }) => kind === wanted);
  // The end of the run kills each node once more, but does not start it again.
  const restarts = Math.max(0, events("starts").length - result.nodes.length);
  const seesMessages = result.hasNetwork !== true;
  const lies = flights.filter(({ meant, lost }) => meant !== undefined || lost === "silent sender");
  const unflushed = result.diskStops?.reduce((sum, stop) => sum + stop.unflushed, 0);
  return {
    ...(seesMessages &&
      has("partition", "one-way") && { messagesLostAtCuts: flights.filter(({ lost }) => lost === "cut").length }),
    ...(seesMessages && has("noise") && { messagesDuringNoise: flights.filter(isInNoise).length }),
    ...(has("lie") && { messagesFalsified: lies.length }),
    ...(has("crash", "power-cut") && { processesKilled: restarts }),
    ...(has("pause") && { processesPaused: events("pauses").length }),
    ...(has("power-cut") && unflushed !== undefined && { unflushedOperations: unflushed }),
  };
}

const effectWords: { readonly [Effect in keyof FaultEffects]-?: (times: number) => string } = {
  messagesLostAtCuts: (times) => `${count(times, "message")} lost at cuts`,
  messagesDuringNoise: (times) => `${count(times, "message")} sent during noise`,
  messagesFalsified: (times) => `${count(times, "message")} falsified`,
  processesKilled: (times) => `${count(times, "process", "processes")} killed`,
  processesPaused: (times) => `${count(times, "process", "processes")} paused`,
  unflushedOperations: (times) => `${count(times, "unflushed file operation")} exposed to loss`,
};

/** The effects as parts of a list, such as "3 processes killed". */
export function effectTexts(effects: FaultEffects): readonly string[] {
  const counts = new Map(Object.entries(effects));
  return Object.entries(effectWords).flatMap(([effect, textOf]) => {
    const times = counts.get(effect);
    return times === undefined ? [] : textOf(times);
  });
}

function flightsBetweenNodes({ events, nodes }: Recorded): readonly Flight[] {
  return events.filter(
    (event): event is Flight =>
      event.kind === "message" &&
      event.by !== event.message.dest &&
      nodes.includes(event.by) &&
      nodes.includes(event.message.dest),
  );
}
