/** Lists the checks of this machine and of a rack. */

import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isLoopback } from "../../../../device/broker/loopback.ts";
import { messageOf } from "../../../../device/errors.ts";
import type { Keys } from "../../../../device/mqtt/keys.ts";
import { readKeys } from "../../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../../device/transport/topics.ts";
import type { Bench, Cutter, PowerSource } from "../../../../hardware/bench.ts";
import { slowAdvice } from "../../../base/patience.ts";
import { rackBrokers } from "../../cluster/access.ts";
import { openBrokerCutter } from "../../cutters/broker.ts";
import { CutterFailure, type PairCutter } from "../../cutters/cutter.ts";
import type { CutterContext } from "../../cutters/cutter-context.ts";
import { type Hosts, rackHosts } from "../../cutters/hosts/command-host.ts";
import { findAbandoned, readLedger } from "../../cutters/leases/ledger.ts";
import { deviceOfSource, devicesOfCable } from "../../cutters/leases/ledger-devices.ts";
import { leftoverCuts } from "../../cutters/leases/leftovers.ts";
import { openCutter, openPowerSource } from "../../cutters/open-cutter.ts";
import { unattended } from "../../cutters/person.ts";
import { takenByBrltty } from "../../cutters/relay/brltty.ts";
import { staleBenches } from "../../local/stale-benches.ts";
import { netnsLeftovers } from "../../netns/leftovers.ts";
import { withLoginsTried } from "../../running/rejected-login.ts";
import { probeBoards } from "./board-probe.ts";
import { type BoardPlace, type BoardReport, cardsUnchecked, judgeBoard, judgeCluster } from "./boards.ts";
import { probeBroker } from "./broker-probe.ts";
import { brokerOptions, judgeBoardBroker, judgeBroker } from "./brokers.ts";
import { checkCables } from "./cables.ts";
import { checkCutter, checkPower, type DeviceAccess } from "./cutters.ts";
import { Devices } from "./devices.ts";
import type { Check } from "./examine.ts";
import { judgeExpiry, probeExpiry } from "./expiry.ts";
import { type Finding, ok, unchecked, wrong } from "./finding.ts";
import { checkKeys } from "./keys.ts";
import { checkLogin, isReachable } from "./logins.ts";
import { checkAdapters, checkLeftoverCuts, checkLeftoverNamespaces, checkStaleBenches } from "./machine.ts";
import { checkNetworks } from "./networks.ts";
import { checkPowerAtPorts } from "./switch-power.ts";
import { probeSwitch } from "./switch-probe.ts";
import { judgeSwitch } from "./switches.ts";
import { probeSystem, type SystemFacts } from "./system-probe.ts";
import { judgeSystem } from "./systems.ts";

/** The checks of this machine, with or without a bench. */
export function machineChecks(ledgerFolder: string): readonly Check[] {
  const group = "this machine";
  return [
    { group, where: "Node", run: () => [ok("Node", process.version)] },
    { group, where: "serial adapters", run: async () => checkAdapters(await takenByBrltty()) },
    { group, where: "what is cut", run: () => leftoverCuts(ledgerFolder).then(checkLeftoverCuts) },
    { group, where: "network namespaces", run: () => netnsLeftovers().then(checkLeftoverNamespaces) },
    { group, where: "local benches", run: () => staleBenches(tmpdir()).then(checkStaleBenches) },
  ];
}

/** The rack to be checked. */
export type RackCheckup = {
  readonly bench: Bench;
  /** The folder of the bench's file, with `keys/` in it. Relative paths of the file start there. */
  readonly folder: string;
  readonly ledgerFolder: string;
  /** The version of Adrift on this machine. */
  readonly version: string;
  /** Whether `trialCuts` follow these checks. */
  readonly triesCut?: boolean;
};

/** The checks of a rack. `release` must be called after the last of them, to unlock the devices. */
export type RackChecks = { readonly checks: readonly Check[]; readonly evidence: Evidence; release(): Promise<void> };

/** What the checks have read from each board so far. */
export type Evidence = { readonly boards: Map<string, BoardReport>; readonly systems: Map<string, SystemFacts> };

/** Prepares the checks of a rack. Opens nothing yet. */
export function rackChecks(checkup: RackCheckup): RackChecks {
  const { bench, folder } = checkup;
  const keysFolder = join(folder, "keys");
  const found = keysIn(keysFolder);
  const brokers = bench.brokers.map(({ name }) => placeOf(bench, name, found.kind !== "none"));
  const urls = brokers.flatMap(({ url }) => url ?? []);
  const hasAddresses = urls.length > 0;
  const hosts = rackHosts(bench, folder);
  const devices = deviceAccess(checkup, hosts, { keys: found.keys, brokers });
  const isOpenToOthers = urls.some((url) => !isLoopback(new URL(url).hostname));
  const evidence: Evidence = { boards: new Map(), systems: new Map() };
  return {
    evidence,
    checks: [
      {
        group: "this machine",
        where: "network",
        run: () => checkNetworks(bench, (board) => isReachable(hosts.hostOf(board))),
      },
      {
        group: "keys",
        where: keysFolder,
        run: () => checkKeys(bench, keysFolder, { now: new Date(), isOpenToOthers }),
      },
      ...(hasAddresses ? mqttChecks(checkup, found, brokers, evidence) : [withoutAddresses(bench)]),
      ...sshChecks(bench, hosts, evidence),
      ...cutterChecks(bench, devices.access, hasAddresses),
      ...powerChecks(bench, devices.access),
      ...switchChecks(checkup),
      { group: "cables", where: "cables", run: () => checkCables(bench) },
    ],
    release: devices.release,
  };
}

/** The controller's keys: `null` if there are none, or they are unusable. */
type FoundKeys = { readonly kind: "none" | "read" | "unusable"; readonly keys: Keys | null };

function keysIn(folder: string): FoundKeys {
  if (!existsSync(folder)) return { kind: "none", keys: null };
  try {
    return { kind: "read", keys: readKeys(folder, controllerName) };
  } catch {
    // The check of the keys reports the reason.
    return { kind: "unusable", keys: null };
  }
}

type BrokerPlace = { readonly name: string; readonly url: string | null; readonly reason: string };

function placeOf(bench: Bench, name: string, isSecure: boolean): BrokerPlace {
  try {
    const one = { ...bench, brokers: bench.brokers.filter((broker) => broker.name === name) };
    return { name, url: rackBrokers(one, isSecure)[0]?.url ?? null, reason: "" };
  } catch (error) {
    return { name, url: null, reason: messageOf(error) };
  }
}

function withoutAddresses({ name }: Bench): Check {
  const what = `${name} has no addresses, so there is no rack to check`;
  const cure = 'For a rack, give its brokers and boards an "address:". Simulated and local benches need none.';
  return { group: "brokers", where: "all", run: () => [unchecked("brokers and boards", what, cure)] };
}

/** The checks of brokers and boards. */
function mqttChecks(
  { bench, folder, version }: RackCheckup,
  found: FoundKeys,
  brokers: readonly BrokerPlace[],
  evidence: Evidence,
): readonly Check[] {
  const { cluster, timing } = bench;
  const { keys } = found;
  const ofBrokers = brokers.map(({ name, url, reason }): Check => {
    const where = url === null ? name : `${name} (${url})`;
    const run = async (): Promise<readonly Finding[]> => {
      if (url === null) return [wrong(where, reason, null)];
      if (found.kind === "unusable") return [unchecked(where, "it accepts only valid keys", "See the keys.")];
      const start = brokerOptions(name, url, join(folder, "keys"));
      const result = await probeBroker({ url, cluster, keys });
      const expiresAtMs = keys === null || result.kind === "unreachable" ? undefined : await probeExpiry(url, keys);
      const isOnBoard = bench.brokers.some((broker) => broker.name === name && broker.node !== name);
      const findings = isOnBoard ? judgeBoardBroker(where, result, timing) : judgeBroker(where, result, timing, start);
      return [...findings, ...judgeExpiry(where, "broker", expiresAtMs)];
    };
    return { group: "brokers", where, run };
  });
  const run = async (): Promise<readonly Finding[]> => {
    if (found.kind === "unusable") return [unchecked("all", "the brokers accept only valid keys", "See the keys.")];
    const places = brokers.flatMap(({ name, url }) => (url === null ? [] : [{ name, url }]));
    const probed = await probeBoards({ bench, brokers: places, keys }).catch(() => null);
    if (probed === null) return [unchecked("all", "no broker accepts a connection", "See the brokers.")];
    const reports = await withLoginsTried(probed, { bench, folder });
    for (const report of reports) evidence.boards.set(report.board, report);
    const cards = reports.some(({ clock }) => clock !== null) ? [cardsUnchecked()] : [];
    const runsAs = (name: string): BoardPlace =>
      bench.boards.some((board) => board.name === name && board.address !== null) ? "service" : "process";
    const ofBoards = reports.flatMap((each) => judgeBoard(each, version, runsAs(each.board)));
    return [...ofBoards, ...judgeCluster(reports), ...cards];
  };
  return [...ofBrokers, { group: "boards", where: "all", run }];
}

function sshChecks({ boards }: Bench, { hostOf }: Hosts, { systems }: Evidence): readonly Check[] {
  const checkSystem = async (name: string): Promise<readonly Finding[]> => {
    const facts = await probeSystem(hostOf(name));
    if (facts === null) return [unchecked(name, "its system cannot be read over SSH", "See the logins.")];
    systems.set(name, facts);
    return judgeSystem(name, facts);
  };
  return boards
    .filter(({ address }) => address !== null)
    .flatMap(({ name }): readonly Check[] => [
      { group: "logins", where: name, run: () => checkLogin(name, hostOf(name)) },
      { group: "boards", where: name, run: () => checkSystem(name) },
    ]);
}

/** The checks of cutters that a cable uses. */
function cutterChecks(bench: Bench, access: DeviceAccess, isRack: boolean): readonly Check[] {
  return bench.cutters.flatMap((cutter): readonly Check[] => {
    const cables = bench.cables.filter((cable) => cable.cutter.name === cutter.name);
    if (cables.length === 0 || (cutter.driver === "virtual" && !isRack)) return [];
    return [{ group: "cutters", where: cutter.name, run: () => checkCutter(cutter, cables, access) }];
  });
}

function powerChecks(bench: Bench, access: DeviceAccess): readonly Check[] {
  return bench.powerSources.flatMap((source): readonly Check[] => {
    const outlets = bench.boards.flatMap(({ name, power }) =>
      power?.name === source.name ? [{ board: name, channel: power.channel }] : [],
    );
    if (outlets.length === 0) return [];
    return [{ group: "power", where: source.name, run: () => checkPower(source, outlets, access) }];
  });
}

/** The checks of switches that a cutter manages. */
function switchChecks({ bench, folder, triesCut }: RackCheckup): readonly Check[] {
  return bench.switches.flatMap(({ name }): readonly Check[] => {
    const management = bench.cutters.find((cutter) => cutter.driver === "switch" && cutter.switch === name);
    if (management?.driver !== "switch") return [];
    const run = async (): Promise<readonly Finding[]> => {
      const ports = await probeSwitch(management, folder).catch(() => null);
      if (ports === null) return [unchecked(name, "its ports cannot be read", `See the cutters. ${slowAdvice()}`)];
      const power = triesCut === true ? [] : await checkPowerAtPorts(management, { bench, folder });
      return [...judgeSwitch(name, ports, bench), ...power];
    };
    return [{ group: "switches", where: name, run }];
  });
}

type MqttAccess = { readonly keys: Keys | null; readonly brokers: readonly BrokerPlace[] };

function deviceAccess(
  { bench, folder, ledgerFolder }: RackCheckup,
  { hostOf, close: closeHosts }: Hosts,
  mqtt: MqttAccess,
): { readonly access: DeviceAccess; release(): Promise<void> } {
  const devices = new Devices(ledgerFolder);
  const openBrokers = () => openBrokersOf(bench, mqtt);
  const context = { bench, folder, hostOf, ...unattended, openBrokers };
  return {
    access: {
      take: (device) => devices.take(namesOf(device, context)),
      openCutter: (cutter) => openCutter(cutter, context),
      openSource: (source) => openPowerSource(source, context),
      async isLeftCut(cable) {
        const left = await findAbandoned(await readLedger(ledgerFolder));
        return left.some(({ entry }) => {
          return entry.bench.name === bench.name && entry.what.kind === "cable" && entry.what.cable === cable;
        });
      },
    },
    async release() {
      await devices.release();
      await closeHosts();
    },
  };
}

function openBrokersOf(bench: Bench, { keys, brokers }: MqttAccess): Promise<PairCutter> {
  const places = brokers.flatMap(({ name, url }) => (url === null ? [] : [{ name, url }]));
  if (places.length === brokers.length) return Promise.resolve(openBrokerCutter({ bench, keys, brokers: places }));
  return Promise.reject(new CutterFailure("It cuts at the brokers, and not all of them have an address."));
}

/** The names of a device in the ledger; none if opening it will report what is missing. */
function namesOf(device: Cutter | PowerSource, context: CutterContext): readonly string[] {
  if (device.driver === "poe" || device.driver === "usb-hub") return [deviceOfSource(device)];
  try {
    const cables = context.bench.cables.filter(({ cutter }) => cutter.name === device.name);
    return [...new Set(cables.flatMap((cable) => devicesOfCable(cable, context)))];
  } catch {
    return [];
  }
}
