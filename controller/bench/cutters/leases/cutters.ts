/**
 * All cutters of a bench behind one interface, which addresses cables and boards by name. Every cut is a lease, recorded in
 * the ledger before the device cuts and renewed while this process runs. `close` heals all cuts. If this process dies, the
 * cut healer heals them; if the cut healer dies too, the next start does.
 */

import { resolve } from "node:path";
import type { FolderLock } from "../../../../device/board/disk/folder-lock.ts";
import { type Bench, type Board, type Cable, isPulledByHand } from "../../../../hardware/bench.ts";
import { unknownName } from "../../../../hardware/suggestion.ts";
import type { CutDirection } from "../../../../sim/network/network-types.ts";
import type { BenchClosing } from "../../../base/bench.ts";
import { adrift, adriftElsewhere } from "../../../base/invocation.ts";
import { CutterFailure, type OpenCutter, type OpenPowerSource, type PairCutter } from "../cutter.ts";
import type { CutterContext } from "../cutter-context.ts";
import { deviceMsMax, retry } from "../deadline.ts";
import { personMsMax } from "../hand.ts";
import { watchLinks } from "../link-watch.ts";
import { CutHealer } from "./cut-healer.ts";
import { healAbandoned, type OpenDevices, openDevices } from "./cutters-opening.ts";
import { type Circuit, LeaseKeeper } from "./lease.ts";
import { defaultLedgerFolder, type LeaseTarget, Ledger, nameOf } from "./ledger.ts";
import {
  boardsAtEnds,
  deviceOfSource,
  devicesOfBench,
  devicesOfCable,
  devicesOfPairs,
  takeDevices,
} from "./ledger-devices.ts";

/** Options of `openCutters`. */
export type CuttersSettings = {
  readonly bench: Bench;
  readonly context: CutterContext;
  /** By default one ledger for all benches of this user. A bench with temporary devices needs a temporary ledger. */
  readonly ledgerFolder?: string;
  /** How long a cut lasts after the last renewal, if the device heals by itself or this process hangs. */
  readonly leaseMs?: number;
  /** Receives sentences for people about cuts that were found, healed or could not be healed. */
  readonly log?: (sentence: string) => void;
};

const defaultLeaseMs = 15_000;
/** How long a failed heal is retried at the start. */
const startRetryMs = 5_000;
/** Longer than the cut healer of an earlier run normally needs to heal and release the devices. */
const lockTimeoutMs = 5_000;

/**
 * Opens all cutters and power sources that a bench uses. Heals everything that is cut, whether by an earlier run or by
 * another program.
 *
 * @throws {CutterFailure} if a device is missing, does not answer, cannot heal, or is in use by another run
 */
export async function openCutters(settings: CuttersSettings): Promise<Cutters> {
  const { bench, context, leaseMs = defaultLeaseMs, log = () => undefined } = settings;
  const ledger = await Ledger.open(resolve(settings.ledgerFolder ?? defaultLedgerFolder()));
  const devices = devicesOfBench({ ...context, bench });
  const lock = await takeDevices(ledger.folder, devices, lockTimeoutMs);
  const healer = devices.length > 0 ? await CutHealer.start(ledger.folder) : null;
  let open: OpenDevices;
  try {
    await healAbandoned(ledger, devices, context, log);
    open = await openDevices(bench, context);
  } catch (error) {
    healer?.release();
    await lock.release();
    throw error;
  }
  const cutters = new Cutters({ bench, context, ledger, leaseMs, log, lock, healer, open });
  try {
    await cutters.healAll();
    return cutters;
  } catch (error) {
    await cutters.close();
    throw error;
  }
}

type Parts = Required<Omit<CuttersSettings, "ledgerFolder">> & {
  readonly ledger: Ledger;
  readonly lock: FolderLock;
  readonly healer: CutHealer | null;
  readonly open: OpenDevices;
};

/** The open cutters of a bench. Calls to one device run one at a time, in order. */
export class Cutters {
  readonly #parts: Parts;
  readonly #leases: LeaseKeeper;
  /** The cables that are cut, except those of boards whose power has been switched off since. */
  readonly #shouldHavePower = new Set<Cable>();
  #endLinkWatch: () => void = () => undefined;
  #closing: Promise<BenchClosing> | null = null;

  /** Use `openCutters`. */
  constructor(parts: Parts) {
    this.#parts = parts;
    this.#leases = new LeaseKeeper(parts.ledger, parts.leaseMs, parts.log);
  }

  /**
   * Cuts a cable; resolves when its device confirms it. A cable cut in one direction and then in the other is cut in both.
   *
   * @throws {CutterFailure} if the device does not confirm it. The cable is then healed if possible.
   */
  async cut(name: string, direction: CutDirection): Promise<void> {
    const cable = this.#cable(name);
    const targets = this.#leases.held.map(({ circuit }) => circuit.target);
    const previous =
      targets.filter((each) => each.kind === "cable").find((each) => each.cable === name)?.direction ?? direction;
    const combined = previous === direction ? direction : "both";
    if (combined !== "both" && !this.#cutterOf(cable).cutsOneWay) {
      throw new CutterFailure(
        `${cable.cutter.name} cannot cut one direction of ${name} alone. The cutters firewall and broker can.`,
      );
    }
    await this.#leases.cut(this.#cableCircuit(cable, combined));
    this.#shouldHavePower.add(cable);
  }

  /**
   * Heals a cable; resolves when its device confirms it.
   *
   * @throws {CutterFailure} if it does not. Also, after the heal, if the cut had taken a board's power, which a switch may report
   * only seconds after the cut.
   */
  async heal(name: string): Promise<void> {
    const cable = this.#cable(name);
    const circuit = this.#cableCircuit(cable);
    const { lostPower } = this.#cutterOf(cable);
    const isAsked = this.#shouldHavePower.delete(cable) && lostPower !== undefined;
    // Not awaited before the heal is queued, so that calls to the device keep their order.
    const loss = isAsked ? this.#leases.call(circuit, (signal) => lostPower(cable, signal)).catch(() => null) : null;
    await this.#leases.heal(circuit);
    const sentence = await loss;
    if (sentence !== null) throw new CutterFailure(sentence);
  }

  /** Withholds the messages from one board to another. @throws {CutterFailure} */
  async withhold(from: string, to: string): Promise<void> {
    await this.#leases.cut(this.#pairCircuit(from, to));
  }

  async deliver(from: string, to: string): Promise<void> {
    await this.#leases.heal(this.#pairCircuit(from, to));
  }

  /** Switches a board off, which crashes it. @throws {CutterFailure} if it has no power source, or is still on */
  async switchOff(board: string): Promise<void> {
    await this.#leases.cut(this.#powerCircuit(this.#board(board)));
    for (const cable of this.#shouldHavePower) {
      if (cable.ends.some(({ node }) => node === board)) this.#shouldHavePower.delete(cable);
    }
  }

  async switchOn(board: string): Promise<void> {
    await this.#leases.heal(this.#powerCircuit(this.#board(board)));
  }

  /** Heals everything that an earlier run or another program has left cut. @throws {CutterFailure} */
  async healAll(): Promise<void> {
    const { cables, boards } = this.#parts.bench;
    const healing = [
      ...cables.map((cable) => this.#healIfCut(cable)),
      ...boards.map((board) => (board.power === null ? null : this.#switchOnIfOff(board))),
    ];
    await Promise.allSettled(healing);
    await Promise.all(healing);
  }

  async #healIfCut(cable: Cable): Promise<void> {
    const circuit = this.#cableCircuit(cable);
    const reading = this.#leases.call(circuit, (signal) => this.#cutterOf(cable).read(cable, signal));
    const state = await reading.catch(() => null);
    // A device that cannot be read may still heal. A person can see a cable whose state cannot be observed.
    if (state === "whole" || (state === null && circuit.isByHand)) return;
    await this.#leases.heal(circuit, startRetryMs);
    if (state === null || circuit.isByHand) return;
    this.#parts.log(`Healed the cable ${cable.name}, which an earlier run or another program had left cut.`);
  }

  async #switchOnIfOff(board: Board): Promise<void> {
    const circuit = this.#powerCircuit(board);
    const isOn = () =>
      this.#leases.call(circuit, (signal) => this.#sourceOf(board).isOn(board.power?.channel ?? "", signal));
    if (await retry(isOn, startRetryMs)) return;
    await this.#leases.heal(circuit, startRetryMs);
    this.#parts.log(`${board.name} had no power at the start: switched on.`);
  }

  /** Calls `onChange` when the link of a cable goes up or down, if its cutter can see links. Ends with `close`. */
  watchLinks(onChange: (cable: string, up: boolean) => void): void {
    const watched = this.#parts.bench.cables.map((cable) => ({ cable, cutter: this.#cutterOf(cable) }));
    this.#endLinkWatch = watchLinks(watched, onChange);
  }

  /** Heals all cuts and closes the devices, within a limited time. Resolves with what is still cut and what to do. */
  close(): Promise<BenchClosing> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<BenchClosing> {
    const { open, healer, lock } = this.#parts;
    this.#endLinkWatch();
    const leftovers = await this.#leases.close();
    await open.close();
    await lock.release();
    healer?.release();
    return { leftovers };
  }

  #cableCircuit(cable: Cable, direction: CutDirection = "both"): Circuit {
    const { bench, context } = this.#parts;
    const cutter = this.#cutterOf(cable);
    const isByHand = isPulledByHand(bench, cable);
    return {
      ...this.#recorded({ kind: "cable", cable: cable.name, direction }, devicesOfCable(cable, { ...context, bench })),
      label: `The cable ${cable.name}`,
      isRenewed: cutter.healsByItself,
      callMsMax: isByHand ? personMsMax : deviceMsMax.cutter,
      cut: (leaseMs, signal) => cutter.cut(cable, direction, leaseMs, signal),
      heal: (signal) => cutter.heal(cable, signal),
      isByHand,
      advice: isByHand
        ? "Plug it in again; the next run checks it."
        : `Run "${adrift} heal" to try again, or heal it by hand at ${cable.cutter.name}.`,
    };
  }

  #pairCircuit(from: string, to: string): Circuit {
    const brokers = this.#brokers();
    return {
      ...this.#recorded({ kind: "pair", from, to }, devicesOfPairs(this.#parts.bench)),
      label: `The path from ${from} to ${to}`,
      isRenewed: true,
      callMsMax: deviceMsMax.cutter,
      cut: (leaseMs) => brokers.withhold(from, to, leaseMs),
      heal: () => brokers.deliver(from, to),
      isByHand: false,
      advice: "The brokers deliver these messages again when the lease expires.",
    };
  }

  #powerCircuit(board: Board): Circuit {
    const source = this.#sourceOf(board);
    const channel = board.power?.channel ?? "";
    const settings = this.#parts.bench.powerSources.filter(({ name }) => name === source.name);
    return {
      ...this.#recorded({ kind: "power", board: board.name }, settings.map(deviceOfSource)),
      label: `The power of ${board.name}`,
      isRenewed: false,
      callMsMax: deviceMsMax.powerSource,
      cut: (_leaseMs, signal) => source.turn(channel, "off", signal),
      heal: (signal) => source.turn(channel, "on", signal),
      isByHand: false,
      advice: `Run "${adrift} heal" to try again, or switch it on by hand at ${source.name}.`,
    };
  }

  /** The part of a circuit that other processes need to heal it. Cuts without a device end with the bench. */
  #recorded(target: LeaseTarget, devices: readonly string[]): Pick<Circuit, "target" | "device" | "entry"> {
    if (devices.length === 0) return { target, device: nameOf(target), entry: null };
    const { bench, context } = this.#parts;
    const cable = target.kind === "cable" ? this.#cable(target.cable) : null;
    const isFirewall = bench.cutters.some(({ name, driver }) => name === cable?.cutter.name && driver === "firewall");
    const boards = cable !== null && isFirewall ? boardsAtEnds(cable, bench) : [];
    const hosts = Object.fromEntries(boards.map((board) => [board, context.hostOf(board).place]));
    const entry = { what: target, devices, bench, folder: resolve(context.folder), hosts };
    return { target, device: devices.join(), entry };
  }

  #cable(name: string): Cable {
    return named("cable", name, this.#parts.bench.cables);
  }

  #board(name: string): Board {
    return named("board", name, this.#parts.bench.boards);
  }

  #cutterOf({ name, cutter }: Cable): OpenCutter {
    const open = this.#parts.open.cutters.get(cutter.name);
    if (open !== undefined && this.#closing === null) return open;
    throw new CutterFailure(`The cutters of this bench are closed, so ${name} was not changed.`);
  }

  #sourceOf({ name, power }: Board): OpenPowerSource {
    const open = power === null ? undefined : this.#parts.open.sources.get(power.name);
    if (open !== undefined && this.#closing === null) return open;
    throw new CutterFailure(
      power === null
        ? `${name} has no power source. Declare one in the bench's file, and "power: poe:3" on the board.`
        : `The power sources of this bench are closed, so ${name} was not changed.`,
    );
  }

  #brokers(): PairCutter {
    const { brokers } = this.#parts.open;
    if (brokers !== null && this.#closing === null) return brokers;
    throw new CutterFailure(
      `Only Adrift's own brokers can withhold messages between two boards. Run them with "${adriftElsewhere} broker".`,
    );
  }
}

function named<Item extends { readonly name: string }>(what: string, name: string, items: readonly Item[]): Item {
  const item = items.find((each) => each.name === name);
  if (item !== undefined) return item;
  const names = items.map((each) => each.name);
  throw new CutterFailure(unknownName(what, name, names));
}
