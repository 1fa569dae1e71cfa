/** Names the devices of a bench, identically in every process, and locks them for one process at a time. */

import { createHash } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { DataFolderError } from "../../../../device/board/disk/data-folder-error.ts";
import { type FolderLock, holderOf, takeFolderLock } from "../../../../device/board/disk/folder-lock.ts";
import { messageOf } from "../../../../device/errors.ts";
import type { Bench, Cable, PowerSource } from "../../../../hardware/bench.ts";
import { capitalized } from "../../../base/words.ts";
import { CutterFailure } from "../cutter.ts";
import type { CutterContext, HostPlace } from "../cutter-context.ts";

/** What the names of devices are derived from. */
export type DeviceContext = Pick<CutterContext, "bench" | "hostOf">;

/** The devices that cut this cable; none if its cuts end with the bench. */
export function devicesOfCable(cable: Cable, { bench, hostOf }: DeviceContext): readonly string[] {
  const cutter = bench.cutters.find(({ name }) => name === cable.cutter.name);
  if (cutter === undefined) return [];
  switch (cutter.driver) {
    case "relay":
    case "usb-relay":
      return [`the relays at ${cutter.serialPort}`];
    case "switch":
      return [`the switch at ${cutter.address}`];
    case "gpio":
      return [`the GPIO chip ${cutter.chip} of ${cutter.host ?? "this machine"}`];
    case "firewall":
      return boardsAtEnds(cable, bench).map((board) => `the firewall of ${describePlace(hostOf(board).place)}`);
    case "hand":
      return [`the cables of the bench ${bench.name}, by hand`];
    case "broker":
      return devicesOfPairs(bench);
    case "virtual":
      return [];
    default:
      return cutter satisfies never;
  }
}

/** The brokers that withhold messages, as one device; none if the bench runs its own brokers, which end with it. */
export function devicesOfPairs({ cluster, brokers, boards }: Bench): readonly string[] {
  const addresses = brokers.map(({ node, address }) => address ?? boards.find(({ name }) => name === node)?.address);
  return addresses.every((address) => typeof address === "string")
    ? [`the brokers of the cluster ${cluster} at ${addresses.join(", ")}`]
    : [];
}

/** The device behind a power source. */
export function deviceOfSource(source: PowerSource): string {
  switch (source.driver) {
    case "poe":
      return `the switch at ${source.address}`;
    case "usb-hub":
      return `the USB hub ${source.location}`;
    default:
      return source satisfies never;
  }
}

/** All devices of a bench, without duplicates. */
export function devicesOfBench(context: DeviceContext): readonly string[] {
  const { cables, boards, powerSources, cutters } = context.bench;
  const ofCables = cables.flatMap((cable) => devicesOfCable(cable, context));
  const used = powerSources.filter(({ name }) => boards.some(({ power }) => power?.name === name));
  const ofPairs = cutters.some(({ driver }) => driver === "broker") ? devicesOfPairs(context.bench) : [];
  return [...new Set([...ofCables, ...ofPairs, ...used.map(deviceOfSource)])];
}

/** The boards at a cable's ends: a firewall cuts the cable there. */
export function boardsAtEnds(cable: Cable, bench: Bench): readonly string[] {
  return cable.ends.map(({ node }) => node).filter((node) => bench.boards.some(({ name }) => name === node));
}

/** A description that is identical in every process. */
export function describePlace(place: HostPlace): string {
  switch (place.kind) {
    case "here":
      return "this machine";
    case "ssh":
      return place.user === null ? place.host : `${place.user}@${place.host}`;
    case "namespace":
      return `the network namespace ${place.namespace}`;
    default:
      return place satisfies never;
  }
}

/**
 * Locks devices for this process until it releases them or dies.
 *
 * @param folder of the ledger
 * @param timeoutMs how long to wait for another process, which may be healing
 * @throws {CutterFailure} that names the process that holds a device
 */
export async function takeDevices(folder: string, devices: readonly string[], timeoutMs: number): Promise<FolderLock> {
  const untilMs = performance.now() + timeoutMs;
  const locks: FolderLock[] = [];
  const release = async (): Promise<void> => {
    await Promise.all(locks.splice(0).map((lock) => lock.release()));
  };
  try {
    // Every process locks them in the same order, which prevents deadlocks.
    for (const device of [...new Set(devices)].sort()) locks.push(await takeDevice(folder, device, untilMs));
  } catch (error) {
    await release();
    throw error;
  }
  return { release };
}

const retryMs = 50;

async function takeDevice(ledgerFolder: string, device: string, untilMs: number): Promise<FolderLock> {
  const folder = join(ledgerFolder, "devices", createHash("sha256").update(device).digest("hex").slice(0, 16));
  for (;;) {
    try {
      return await takeFolderLock(folder);
    } catch (error) {
      if (!(error instanceof DataFolderError)) {
        const cause = messageOf(error);
        throw new CutterFailure(
          `Cannot check whether another program uses ${device}: locking ${folder} failed (${cause}).`,
        );
      }
    }
    if (performance.now() >= untilMs) {
      const holder = await holderOf(folder);
      throw new CutterFailure(
        holder === process.pid
          ? `${capitalized(device)} is already in use by this process.`
          : `${capitalized(device)} is in use by another run of Adrift (process ${holder ?? "unknown"}). Wait until it ends, or end it.`,
      );
    }
    await sleep(retryMs);
  }
}
