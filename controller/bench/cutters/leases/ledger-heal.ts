/** Heals a ledger entry of a dead process. Used by the cut healer, the next run and `adrift heal`. */

import { setTimeout as sleep } from "node:timers/promises";
import { isAlive } from "../../../../device/board/disk/process-identity.ts";
import { type Cable, isPulledByHand } from "../../../../hardware/bench.ts";
import { rackAccess } from "../../cluster/access.ts";
import { openBrokerCutter } from "../broker.ts";
import { CutterFailure, type PairCutter } from "../cutter.ts";
import type { CutterContext, Person } from "../cutter-context.ts";
import { callDevice, closeCutter, deviceMsMax } from "../deadline.ts";
import { openHandCutter, personMsMax } from "../hand.ts";
import { createHosts } from "../hosts/command-host.ts";
import { openCutter, openPowerSource } from "../open-cutter.ts";
import { absentPerson, unattended } from "../person.ts";
import { describeTarget, Ledger, type LedgerEntry, type LedgerRecord } from "./ledger.ts";
import { takeDevices } from "./ledger-devices.ts";

/** The cable of an entry, if a person pulled it; otherwise `null`. */
export function cablePulledByHand({ what, bench }: LedgerEntry): Cable | null {
  const cable = what.kind === "cable" ? bench.cables.find(({ name }) => name === what.cable) : undefined;
  return cable !== undefined && isPulledByHand(bench, cable) ? cable : null;
}

/** Options of `healEntry`. */
export type HealSettings = {
  /** Plugs in cables that were pulled by hand. */
  readonly person?: Person;
  /** The devices that the caller has locked. The others are locked while healing. */
  readonly locked?: readonly string[];
};

/**
 * Heals an entry, and removes it once the device has confirmed the heal. Does nothing if another process has removed it.
 *
 * @throws {CutterFailure} if the heal is not confirmed
 */
export async function healEntry(folder: string, record: LedgerRecord, settings: HealSettings = {}): Promise<void> {
  const { entry, path } = record;
  const { person = absentPerson, locked = [] } = settings;
  const ledger = await Ledger.open(folder);
  const others = entry.devices.filter((device) => !locked.includes(device));
  const lock = await takeDevices(folder, others, lockTimeoutMs);
  try {
    // The process that held the devices before may have healed it.
    const isThere = (await ledger.list()).some((each) => each.path === path);
    if (!isThere || (await isAlive(entry.owner))) return;
    await heal(entry, person);
    await ledger.remove(path);
  } finally {
    await lock.release();
  }
}

const lockTimeoutMs = 5_000;
const settleMs = 300;

async function heal(entry: LedgerEntry, person: Person): Promise<void> {
  const { what, bench, folder } = entry;
  const { hostOf, close } = createHosts((name) => entry.hosts[name] ?? null);
  const openBrokers = () => Promise.resolve(brokersOf(entry));
  const context = { ...unattended, bench, folder, person, hostOf, openBrokers };
  try {
    switch (what.kind) {
      case "cable":
        return await healCable(entry, what.cable, context);
      case "power":
        return await switchOn(entry, what.board, context);
      case "pair":
        return await deliver(entry, what.from, what.to);
      default:
        return what satisfies never;
    }
  } finally {
    await close();
  }
}

async function deliver(entry: LedgerEntry, from: string, to: string): Promise<void> {
  const brokers = brokersOf(entry);
  try {
    await brokers.deliver(from, to);
  } finally {
    await closeCutter(brokers);
  }
}

/** Only a rack leaves such entries. Its bench file contains the addresses of its brokers. */
function brokersOf({ bench, folder }: LedgerEntry): PairCutter {
  return openBrokerCutter({ bench, ...rackAccess(bench, folder) });
}

async function healCable(entry: LedgerEntry, name: string, context: CutterContext): Promise<void> {
  const cable = entry.bench.cables.find((each) => each.name === name);
  const settings = entry.bench.cutters.find((each) => each.name === cable?.cutter.name);
  if (cable === undefined || settings === undefined) throw incomplete(entry);
  if (settings.driver === "hand") {
    const hand = await openHandCutter(settings, context, [name]);
    await callDevice(describeTarget(entry), personMsMax, (signal) => hand.heal(cable, signal));
    return;
  }
  const cutter = await openCutter(settings, context);
  const call = <Value>(act: (signal: AbortSignal) => Promise<Value>) =>
    callDevice(describeTarget(entry), deviceMsMax.cutter, act);
  try {
    await call((signal) => cutter.heal(cable, signal));
    // The last command of the dead process may reach the device after this heal and cut the cable again.
    await sleep(settleMs);
    const state = await call((signal) => cutter.read(cable, signal)).catch(() => null);
    if (state !== "whole") await call((signal) => cutter.heal(cable, signal));
  } finally {
    await closeCutter(cutter);
  }
}

async function switchOn(entry: LedgerEntry, name: string, context: CutterContext): Promise<void> {
  const outlet = entry.bench.boards.find((each) => each.name === name)?.power ?? null;
  const settings = entry.bench.powerSources.find((each) => each.name === outlet?.name);
  if (outlet === null || settings === undefined) throw incomplete(entry);
  const source = await openPowerSource(settings, context);
  await callDevice(describeTarget(entry), deviceMsMax.powerSource, (signal) => {
    return source.turn(outlet.channel, "on", signal);
  });
}

function incomplete(entry: LedgerEntry): CutterFailure {
  return new CutterFailure(
    `The ledger does not name the device that heals ${describeTarget(entry)}. Heal it at the device itself.`,
  );
}
