/** Nodes that use the network themselves: on which benches cuts affect that traffic, and where each node is. */

import { randomInt } from "node:crypto";
import { lookup } from "node:dns/promises";
import type { Bench, Board } from "../../../hardware/model.ts";
import { BenchFailure, type RealKind } from "../../base/bench.ts";
import { addressOf, planNetwork } from "../../bench/netns/plan-network.ts";
import { faultActions, pairwise } from "../../experiment/planner/fault-actions.ts";
import { brokerCutter } from "../../experiment/planner/means.ts";
import type { NetworkLimits } from "../../experiment/programs/server-settings.ts";
import type { Planner } from "../../experiment/separation.ts";
import { nodeBench } from "../plan/node-bench.ts";
import { localAddresses } from "../programs/local-ports.ts";
import type { NetworkSetup } from "./protocol.ts";

/** Why a netns bench or a rack cannot cut the nodes' own traffic, or must not carry it; `null` if it can. */
export function networkProblem(kind: RealKind, bench: Bench, fileName: string): string | null {
  // It cuts none of this traffic, and its result reports that.
  if (kind === "local") return null;
  const byBrokers = bench.cables.find(({ cutter }) => cutter.name === brokerCutter(bench)?.name);
  if (byBrokers !== undefined) {
    return `Brokers cut the cable ${byBrokers.name}, but the nodes' own traffic passes no broker. Give it another cutter in ${fileName}, or use "--bench netns".`;
  }
  if (kind !== "rack") return null;
  if (bench.allowNetwork !== true) {
    return `${fileName} does not let your programs use the rack's network, where their traffic has no keys. Add "allowNetwork: true" to it, or use "--bench netns".`;
  }
  const cablesAt = ({ name }: Board) => bench.cables.filter(({ ends }) => ends.some(({ node }) => node === name));
  const unclear = bench.boards.find((board) => cablesAt(board).length > 1);
  if (unclear === undefined) return null;
  return `${unclear.name} has several cables but one address, so it is unknown which cut would affect its server. Use "--bench netns:${fileName}".`;
}

/**
 * The bench on which cuts of such traffic are planned. Nodes send to each other without brokers, and a board can drop what its
 * node sends to another, as a broker can.
 */
export function directBench(bench: Bench): Bench {
  const direct = nodeBench(bench);
  const cables = bench.cables.filter(({ name }) => direct.cables.some((each) => each.name === name));
  const pairs = brokerCutter(bench) === null ? [{ name: "broker", driver: "broker" } as const] : [];
  return { ...direct, cables, cutters: [...bench.cutters, ...pairs] };
}

/** Plans on a `directBench`. Of all real cutters only firewalls block one direction, so elsewhere the senders' boards do. */
export const directActions: Planner = (wish, bench) => {
  const firewall = bench.cutters.find(({ driver }) => driver === "firewall");
  const cutsOneWay = bench.cables.every(({ cutter }) => cutter.name === firewall?.name);
  return faultActions(cutsOneWay ? wish : pairwise(wish, bench), bench);
};

/** Returns the settings of each board's agent, for one run. @throws {BenchFailure} if a board's name has no address */
export async function planNodeNetwork(
  kind: RealKind,
  bench: Bench,
  limits: NetworkLimits,
  hasBacking = false,
): Promise<(board: string) => NetworkSetup> {
  if (kind === "local") {
    const addresses = await localAddresses(bench.boards.map(({ name }) => name));
    const nodes = addresses.map((address) => ({ ...address, ...(hasBacking && { isWatched: true as const }) }));
    return () => ({ ...limits, kind: "loopback", nodes });
  }
  const id = randomInt(1, 2 ** 24);
  const ofRack = kind === "rack" ? await Promise.all(bench.boards.map(addressOnRack)) : null;
  const plan = planNetwork(bench);
  return (from) => {
    const nodes = bench.boards.map(({ name }, index) => {
      return { name, address: `10.80.0.${index + 1}`, boardAddress: ofRack?.[index] ?? addressOf(plan, name, from) };
    });
    return { ...limits, kind: "tunnels", id, nodes };
  };
}

async function addressOnRack({ name, address }: Board): Promise<string> {
  const found = address === null ? null : await lookup(address, { family: 4 }).catch(() => null);
  if (found !== null) return found.address;
  throw new BenchFailure(`${name} needs an IPv4 address in the bench's file, so that the other nodes can reach it.`);
}
