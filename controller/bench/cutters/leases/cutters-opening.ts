/** Opens the cutters and power sources of a bench, and heals what dead processes left cut on them. */

import type { Bench } from "../../../../hardware/bench.ts";
import type { OpenCutter, OpenPowerSource, PairCutter } from "../cutter.ts";
import type { CutterContext } from "../cutter-context.ts";
import { closeCutter, retry } from "../deadline.ts";
import { openCutter, openPowerSource } from "../open-cutter.ts";
import { describeTarget, findAbandoned, type Ledger } from "./ledger.ts";
import { cablePulledByHand, healEntry } from "./ledger-heal.ts";

/** The open cutters and power sources of a bench, by name. */
export type OpenDevices = {
  readonly cutters: ReadonlyMap<string, OpenCutter>;
  readonly sources: ReadonlyMap<string, OpenPowerSource>;
  /** `null` if the bench does not use Adrift's brokers. */
  readonly brokers: PairCutter | null;
  close(): Promise<void>;
};

/** How long a failed heal is retried. */
const healRetryMs = 5_000;

/** Heals the cuts that dead processes left on these devices, which the caller has locked. @throws {CutterFailure} */
export async function healAbandoned(
  ledger: Ledger,
  devices: readonly string[],
  { person, circuitSeen }: Pick<CutterContext, "person" | "circuitSeen">,
  log: (sentence: string) => void,
): Promise<void> {
  const files = await ledger.list();
  for (const { path, ...file } of files) {
    if (file.entry !== null) continue;
    log(`${path} cannot be read: ${file.reason}. Check whether anything is still cut, then remove this file.`);
  }
  const left = (await findAbandoned(files)).filter(({ entry }) =>
    entry.devices.some((device) => devices.includes(device)),
  );
  for (const record of left) {
    const pulled = cablePulledByHand(record.entry);
    if (pulled !== null) {
      // If the state of the cable can be observed, `openCutters` asks the person, and only if the cable is still out.
      if (circuitSeen(pulled) === null) await healEntry(ledger.folder, record, { person, locked: devices });
      else await ledger.remove(record.path);
      continue;
    }
    await retry(() => healEntry(ledger.folder, record, { person, locked: devices }), healRetryMs);
    log(`An earlier run left ${describeTarget(record.entry)} cut: healed.`);
  }
}

/** Opens all devices that the bench uses. Closes them again if one fails. @throws {CutterFailure} */
export async function openDevices(bench: Bench, context: CutterContext): Promise<OpenDevices> {
  const opened: OpenCutter[] = [];
  const open = async <Cutter extends OpenCutter>(opening: Promise<Cutter>) => {
    const cutter = await opening;
    opened.push(cutter);
    return cutter;
  };
  const close = async (): Promise<void> => void (await Promise.all(opened.map(closeCutter)));
  try {
    const brokers = context.openBrokers === null ? null : await open(context.openBrokers());
    const shared = { ...context, openBrokers: brokers === null ? null : () => Promise.resolve(brokers) };
    const usedCutters = new Set(bench.cables.map(({ cutter }) => cutter.name));
    const usedSources = new Set(bench.boards.map(({ power }) => power?.name));
    const cutters = bench.cutters
      .filter(({ name }) => usedCutters.has(name))
      .map(async (each) => [each.name, await open(openCutter(each, shared))] as const);
    const sources = bench.powerSources
      .filter(({ name }) => usedSources.has(name))
      .map(async (each) => [each.name, await openPowerSource(each, shared)] as const);
    // A cutter that opens after another device has failed must be closed too.
    await Promise.allSettled([...cutters, ...sources]);
    return {
      cutters: new Map(await Promise.all(cutters)),
      sources: new Map(await Promise.all(sources)),
      brokers,
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}
