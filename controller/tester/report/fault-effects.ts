/** Counts what the faults of a run have done to the program. */

import type { Flight } from "../../../sim/nodes/nodes.ts";
import { count } from "../../base/words.ts";
import type { Touch } from "../plan/faults/kinds.ts";
import type { FaultEffects, RecordedRun } from "../run/result.ts";
import { flightsBetweenNodes, nemesisKind, type Recorded, reachedFaults } from "../verdict/fault-reach.ts";

/** Counts the effects of the faults that count. */
export function faultEffects(
  result: Recorded & Pick<RecordedRun, "diskStops" | "hasNetwork" | "totals" | "backing">,
): FaultEffects {
  if (result.totals !== undefined) return result.totals.effects;
  const faults = reachedFaults(result);
  const has = (...kinds: readonly string[]): boolean => faults.some(({ kind }) => kinds.includes(nemesisKind(kind)));
  const noises = faults.filter(({ kind }) => kind === "noise");
  const isInNoise = ({ atUs }: Flight): boolean => noises.some(({ fromUs, toUs }) => fromUs <= atUs && atUs <= toUs);
  const flights = flightsBetweenNodes({ ...result, nodes: [...result.nodes, ...(result.backing?.builtIn ?? [])] });
  const events = (wanted: string) => result.events.filter(({ kind }) => kind === wanted);
  // The end of the run kills each node once more, but does not start it again.
  const restarts = Math.max(0, events("starts").length - result.nodes.length);
  const touched = (wanted: Touch["by"]): number => result.touches?.filter(({ by }) => by === wanted).length ?? 0;
  const seesMessages = result.hasNetwork !== true || (result.touches !== undefined && result.isConfined !== true);
  const lies = flights.filter(({ meant, lost }) => meant !== undefined || lost === "silent sender");
  const unflushed = result.diskStops?.reduce((sum, stop) => sum + stop.unflushed, 0);
  return {
    ...(seesMessages &&
      has("partition", "one-way") && {
        messagesLostAtCuts: flights.filter(({ lost }) => lost === "cut").length + touched("cut"),
      }),
    ...(seesMessages && has("noise") && { messagesDuringNoise: flights.filter(isInNoise).length + touched("noise") }),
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
