/** Carries out the requests of other processes to a local bench or an open rack. */

import { findWord } from "../../../device/spelling/words.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { unknownName } from "../../../hardware/suggestion.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import type { ClusterView, ExperimentBench } from "../../base/bench.ts";
import { inTime } from "../../base/in-time.ts";
import { UserError } from "../../base/shell.ts";
import { capitalized } from "../../base/words.ts";
import { parseTarget } from "../../experiment/file/target.ts";
import { followersIn } from "../../experiment/resolve.ts";
import { askBoards, QueryFailure } from "../../experiment/services/poller.ts";
import { faultTargets, isRoleName, type RoleName } from "../../experiment/services/services.ts";
import type { Cabling, Cut } from "./cabling.ts";
import type { ControlReply, ControlRequest, ControlResult } from "./control-protocol.ts";
import type { ProcessMachines } from "./machines.ts";
import { completeGroups, groupsWith, planPartition } from "./partition.ts";

/** The part of a bench that requests use. */
export type Controllable = {
  readonly bench: Bench;
  /** A rack's cutters take time. */
  readonly cabling: Pick<Cabling, "cuts"> & {
    cutAll(cuts: readonly Cut[], leaseMs: number): void | Promise<void>;
    heal(cable: string): void | Promise<void>;
  };
  readonly machines: Pick<ProcessMachines, "boards">;
  /** The cluster as the controller sees it; `null` until it has connected. */
  view(): ClusterView | null;
  readonly query: ExperimentBench["query"];
};

/** Shorter than the wait of `askBench`, so that no cable is cut after the command has given up. */
const findWithinMs = 3_000;

/** Carries out one request. */
export async function carryOutRequest(on: Controllable, request: ControlRequest): Promise<ControlReply> {
  try {
    const result = await perform(on, request);
    return { ok: true, result, state: { cuts: on.cabling.cuts, boards: on.machines.boards } };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { ok: false, error: error.message, ...(error.kind === "failed" && { isFailure: true }) };
  }
}

async function perform(on: Controllable, request: ControlRequest): Promise<ControlResult> {
  switch (request.do) {
    case "cut": {
      // All roles are found at once, and so within one timeout.
      const [end, ...targets] = await Promise.all([
        request.from === null ? null : resolveRole(on, request.from),
        ...request.names.map((typed) => resolveRole(on, typed)),
      ]);
      const names: string[] = [];
      for (const typed of targets) names.push(resolveName(on, typed, names));
      const from = end === null ? null : resolveName(on, end, []);
      const cables = cablesOf(on.bench, names);
      if (cables.length === 0) throw new UserError("Which cable? Name at least one.");
      // All names are checked before the first cut.
      const cuts = cables.map((cable) => ({ cable, direction: directionOf(on.bench, cable, from) }));
      await on.cabling.cutAll(cuts, request.leaseMs);
      return resultOf(on, cables);
    }
    case "heal": {
      const cut = on.cabling.cuts.map(({ cable }) => cable);
      const names = request.names.map((typed) => findName(on.bench, typed) ?? typed);
      const cables = names.length === 0 ? cut : cablesOf(on.bench, names);
      await Promise.all(cables.map(async (cable) => on.cabling.heal(cable)));
      return resultOf(
        on,
        cables.filter((cable) => cut.includes(cable)),
      );
    }
    case "partition": {
      const groups = completeGroups(on.bench, request.groups);
      const { cables, alone } = planPartition(on.bench, groups);
      const cuts = cables.map((cable): Cut => ({ cable, direction: "both" }));
      await on.cabling.cutAll(cuts, request.leaseMs);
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

/** The name on the bench for what the user typed. Targets such as `leader` select a board, unless a cable has that name. */
function resolveName(on: Controllable, typed: string, taken: readonly string[]): string {
  const name = findName(on.bench, typed);
  if (name !== undefined) return name;
  const { kind } = parseTarget(typed);
  if (kind === "follower") return selectFollower(on, taken);
  if (kind !== "leader") return typed;
  const board = on.view()?.leader ?? null;
  if (board === null)
    throw new UserError("No board leads at the moment. Try again after the election, or name a board.");
  return board;
}

/** The board for a service's target. Any other name is returned unchanged. */
async function resolveRole(on: Controllable, typed: string): Promise<string> {
  if (findName(on.bench, typed) !== undefined) return typed;
  const { kind: role } = parseTarget(typed);
  if (!isRoleName(role)) return typed;
  const seen = [...(await findRole(on, role))];
  const [board, other] = new Set(seen.map(([, each]) => each));
  if (board === undefined) {
    throw new UserError(
      `No board is "${role}" at the moment. The target needs ${faultTargets[role].needs}, and is missing during a failover. Try again, or name a board.`,
    );
  }
  if (other === undefined) return board;
  const some = seen.slice(0, 5).map(([subject, each]) => `${each} for ${subject}`);
  throw new UserError(`Several boards are "${role}": ${some.join(", ")}${seen.length > 5 ? ", …" : ""}. Name one.`);
}

async function findRole(on: Controllable, role: RoleName): Promise<ReadonlyMap<string, string>> {
  const { find } = faultTargets[role];
  if (find === undefined) throw new UserError(`Only the clients of an experiment can be "${role}". Name a board.`);
  try {
    const finding = find((machine, query) => askBoards(on, machine, query));
    const found = await inTime(finding, findWithinMs);
    if (found === null) throw new QueryFailure(`No leader answered within ${findWithinMs / 1_000} s.`);
    return found;
  } catch (error) {
    if (!(error instanceof QueryFailure)) throw error;
    throw new UserError(
      `Finding "${role}" needs a leader with a majority. ${error.message} Try again after the election, or name a board.`,
    );
  }
}

function findName({ cables }: Bench, typed: string): string | undefined {
  const names = cables.flatMap(({ name, ends }) => [name, ...ends.map(({ node }) => node)]);
  return findWord(typed, names);
}

/** The first follower that has a cable left to cut, so that each `follower` cuts off another board. */
function selectFollower({ bench, cabling, view }: Controllable, taken: readonly string[]): string {
  const isWhole = (name: string): boolean => cabling.cuts.every(({ cable }) => cable !== name);
  const cluster = view();
  const followers = cluster === null ? [] : followersIn(cluster);
  const board = followers.find((name) => !taken.includes(name) && cablesOf(bench, [name]).some(isWhole));
  if (board !== undefined) return board;
  throw new UserError("No connected board is a follower at the moment. Heal a cable, or name a board.");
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
