/** Carries out the requests of other processes to a local bench. */

import type { Bench } from "../../../hardware/bench.ts";
import { unknownName } from "../../../hardware/suggestion.ts";
import type { CutDirection } from "../../../sim/network-types.ts";
import { UserError } from "../../shell.ts";
import { capitalized } from "../../words.ts";
import type { Cabling } from "./cabling.ts";
import type { ControlReply, ControlRequest, ControlResult } from "./control-protocol.ts";
import type { ProcessMachines } from "./machines.ts";
import { completeGroups, groupsWith, planPartition } from "./partition.ts";

/** The part of a bench that requests use. */
export type Controllable = {
  readonly bench: Bench;
  readonly cabling: Pick<Cabling, "cuts" | "cut" | "heal">;
  readonly machines: Pick<ProcessMachines, "boards">;
  /** The board that leads; `null` if none does. */
  leader(): string | null;
};

/** Carries out one request. */
export function carryOutRequest(on: Controllable, request: ControlRequest): ControlReply {
  try {
    const result = perform(on, request);
    return { ok: true, result, state: { cuts: on.cabling.cuts, boards: on.machines.boards } };
  } catch (error) {
    if (error instanceof UserError) return { ok: false, error: error.message };
    throw error;
  }
}

function perform(on: Controllable, request: ControlRequest): ControlResult {
  switch (request.do) {
    case "cut": {
      const names = request.names.map((name) => resolveLeader(on, name));
      const cables = cablesOf(on.bench, names);
      if (cables.length === 0) throw new UserError("Which cable? Name at least one.");
      // All names are checked before the first cut.
      const cuts = cables.map((cable) => ({ cable, direction: directionOf(on.bench, cable, request.from) }));
      for (const { cable, direction } of cuts) on.cabling.cut(cable, direction, request.leaseMs);
      return resultOf(on, cables);
    }
    case "heal": {
      const cut = on.cabling.cuts.map(({ cable }) => cable);
      const cables = request.names.length === 0 ? cut : cablesOf(on.bench, request.names);
      for (const cable of cables) on.cabling.heal(cable);
      return resultOf(
        on,
        cables.filter((cable) => cut.includes(cable)),
      );
    }
    case "partition": {
      const groups = completeGroups(on.bench, request.groups);
      const { cables, alone } = planPartition(on.bench, groups);
      for (const cable of cables) on.cabling.cut(cable, "both", request.leaseMs);
      return { ...resultOf(on, cables), alone };
    }
    case "state":
      return resultOf(on, []);
    default:
      return request satisfies never;
  }
}

function resultOf({ bench, cabling }: Controllable, cables: readonly string[]): ControlResult {
  const groups = groupsWith(bench, new Set(cabling.cuts.map(({ cable }) => cable)));
  return { cables, groups, alone: [] };
}

/** Replaces the word `leader` by that board's name, unless the bench itself uses the word as a name. */
function resolveLeader({ bench, leader }: Controllable, name: string): string {
  const isNamed = bench.cables.some((cable) => cable.name === name || cable.ends.some(({ node }) => node === name));
  if (name !== "leader" || isNamed) return name;
  const board = leader();
  if (board === null)
    throw new UserError("No board leads at the moment. Try again after the election, or name a board.");
  return board;
}

/** The cables that the names select: one for a cable's name, all its cables for a machine or switch. */
function cablesOf({ cables }: Bench, names: readonly string[]): readonly string[] {
  const wanted = new Set<string>();
  for (const name of names) {
    const own = cables.filter((cable) => cable.name === name);
    const plugged = cables.filter(({ ends }) => ends.some(({ node }) => node === name));
    const found = own.length > 0 ? own : plugged;
    if (found.length === 0) {
      const known = cables.map((cable) => cable.name);
      throw new UserError(capitalized(unknownName("cable", name, known)));
    }
    for (const cable of found) wanted.add(cable.name);
  }
  return [...wanted];
}

function directionOf({ cables }: Bench, name: string, from: string | null): CutDirection {
  if (from === null) return "both";
  const [one, other] = cables.find((cable) => cable.name === name)?.ends.map(({ node }) => node) ?? [];
  if (from === one) return "fromFirstEnd";
  if (from === other) return "fromSecondEnd";
  throw new UserError(`${from} is not an end of the cable ${name}: it joins ${one} and ${other}.`);
}
