/** Draws the bad disk with which a scenario ends, and its slow links. */

import { type Random, shuffled } from "../../../device/random.ts";
import type { Bench } from "../../../hardware/model.ts";
import { type BadDisk, groups } from "../../../sim/checks/bad-disk/bad-disk.ts";
import { harms, raftFiles } from "../../../sim/checks/bad-disk/harms.ts";
import { defaultNetworkOptions, type NetworkOptions } from "../../../sim/network/network-types.ts";
import type { Drawn } from "../../../sim/services/service.ts";

/** The order in which a bad disk does the most harm. */
const worstOrder = ["bad", "behind", "intact"] as const;

/** `null` for most seeds. Most harms fail a checksum, so two draws in three take one that does not. */
export function drawBadDisk(random: Random, service: Drawn<unknown> | null): BadDisk | null {
  const { files: own, leader = "leader", follower = "follower" } = service ?? {};
  if (own === undefined && (service?.follower !== undefined || !random.chance(1, service === null ? 4 : 12)))
    return null;
  const sets = own ?? raftFiles;
  const target = random.pick([leader, follower]);
  if (random.chance(1, 3)) {
    const order = shuffled(groups, random);
    return { files: random.pick(sets), harm: random.pick(harms), target, isRunning: random.chance(1, 3), order };
  }
  const silent = sets.flatMap((files) => (files.silentHarms ?? []).map((harm) => ({ files, harm })));
  return { ...random.pick(silent), target, isRunning: false, order: worstOrder };
}

/** The machines whose links are slow: one, some or all of them. `null` for most seeds, in which messages have no size. */
export function drawSlowLinks(
  random: Random,
  { boards, brokers }: Bench,
  { hopUsMax }: NetworkOptions,
): readonly string[] | null {
  // The time for a large entry assumes the delays of a LAN.
  if (hopUsMax > defaultNetworkOptions.hopUsMax || !random.chance(1, 10)) return null;
  const machines = [...new Set([...boards.map(({ name }) => name), ...brokers.map(({ node }) => node)])];
  return shuffled(machines, random, random.pick([1, boards.length - 1, machines.length]));
}
