/** The cables of a bench: the listed ones, and one for each machine without a listed cable. */

import type { Host, Placed } from "./entries.ts";
import { repeated } from "./entries.ts";
import type { Broker, Cable, CableCutter, Port, Switch } from "./model.ts";
import type { BenchFile } from "./schema.ts";
import { unknownName } from "./suggestion.ts";
import type { Path, Problems } from "./yaml-file.ts";

/** The nodes that cables can connect. */
export type CableSurroundings = {
  readonly hosts: readonly Host[];
  /** The switches, with the labels of declared ports. */
  readonly switches: readonly { readonly name: string; readonly ports: readonly string[] | null }[];
  readonly brokers: readonly Broker[];
};

type Cabling = { readonly cables: readonly Placed<Cable>[]; readonly switches: readonly Switch[] };

/** The default network interface of a board or a broker's machine, as Raspberry Pi OS names it. */
const hostPort = "eth0";
const speedMbpsDefault = 100;

/** Returns all cables, with generated ones first, and the switches with their ports. */
export function resolveCables(file: BenchFile, surroundings: CableSurroundings, problems: Problems): Cabling {
  const defaultCutter = parseCutter(file.cutter ?? "virtual");
  const listed = (file.cables ?? []).map(({ name, ends, cutter, speedMbps }, position): Placed<Cable> => {
    const path: Path = ["cables", position];
    const end = (which: number) => resolvePlug(ends[which] ?? "", [...path, "ends", which], surroundings, problems);
    return {
      path,
      entry: {
        name,
        ends: [end(0), end(1)],
        cutter: cutter === undefined ? defaultCutter : parseCutter(cutter),
        speedMbps: speedMbps ?? speedMbpsDefault,
      },
    };
  });
  const taken = checkPorts(listed, problems);

  const own: Placed<Cable>[] = [];
  for (const host of surroundings.hosts) {
    const needed = needsOwnCable(host, listed, problems);
    const far = needed ? freePort(host, surroundings, taken, problems) : null;
    if (far === null) continue;
    const ends: Cable["ends"] = [{ node: host.name, port: hostPort }, far];
    const entry = { name: host.name, ends, cutter: defaultCutter, speedMbps: speedMbpsDefault };
    own.push({ entry, path: host.path });
  }

  const cables = [...own, ...listed];
  checkCableNames(own, listed, surroundings, problems);
  return {
    cables,
    switches: surroundings.switches.map(({ name, ports }) => ({ name, ports: ports ?? used(name, taken) })),
  };
}

/** `relays:2` is channel 2 of the cutter `relays`. */
function parseCutter(text: string): CableCutter {
  const [name = "", channel = null] = text.split(":");
  return { name, channel };
}

function resolvePlug(text: string, path: Path, surroundings: CableSurroundings, problems: Problems): Port {
  const colon = text.indexOf(":");
  const node = colon < 0 ? text : text.slice(0, colon);
  const label = colon < 0 ? null : text.slice(colon + 1);

  const board = surroundings.brokers.find((broker) => broker.name === node && broker.node !== node)?.node;
  const ports = surroundings.switches.find((each) => each.name === node)?.ports;
  const nodes = [...surroundings.hosts, ...surroundings.switches].map((each) => each.name);
  if (board !== undefined) {
    problems.add(path, `${node} runs on ${board} and has no port of its own. Plug the cable into ${board}.`);
  } else if (!nodes.includes(node)) {
    problems.add(path, `The cable's end: ${unknownName("board, broker or switch", node, nodes)}`);
  } else if (ports !== undefined && label === null) {
    problems.add(path, `${node} has several ports. Name one, as in "${node}:${ports?.[0] ?? 1}".`);
  } else if (label !== null && ports && !ports.includes(label)) {
    problems.add(path, `${node} has no port "${label}"; its ports are ${listText(ports)}.`);
  }
  return { node, port: label ?? hostPort };
}

/** Returns the ports of the listed cables as `node:port`, and reports ports with two cables. */
function checkPorts(cables: readonly Placed<Cable>[], problems: Problems): Set<string> {
  const taken = new Map<string, string>();
  for (const { entry, path } of cables) {
    const [one, other] = entry.ends;
    if (one.node === other.node) {
      problems.add(
        [...path, "ends"],
        `Both ends of ${entry.name} are plugged into ${one.node}. Plug one end into another machine.`,
      );
      continue;
    }
    for (const [which, end] of entry.ends.entries()) {
      const first = taken.get(portName(end));
      if (first !== undefined) {
        const message = `The cables ${first} and ${entry.name} both use the port ${portName(end)}.`;
        problems.add([...path, "ends", which], message);
      }
      taken.set(portName(end), entry.name);
    }
  }
  return new Set(taken.keys());
}

/** Whether a machine has no listed cable and so needs a generated one. */
function needsOwnCable(host: Host, listed: readonly Placed<Cable>[], problems: Problems): boolean {
  const existing = listed.find(({ entry }) => entry.ends.some((end) => end.node === host.name));
  if (existing === undefined) return true;
  if (host.switch !== undefined) {
    const message = `${host.name} already has the cable ${existing.entry.name}. Remove "switch" or that cable.`;
    problems.add([...host.path, "switch"], message);
  }
  return false;
}

/** Reserves a free port for a machine's generated cable. */
function freePort(host: Host, surroundings: CableSurroundings, taken: Set<string>, problems: Problems): Port | null {
  const { switches } = surroundings;
  const names = switches.map((each) => each.name);
  if (host.switch === undefined && switches.length > 1) {
    const message = `${host.name} has no cable. Write "switch:" with one of ${names.join(", ")}, or list its cable.`;
    problems.add(host.path, message);
    return null;
  }
  const target = host.switch === undefined ? switches[0] : switches.find((each) => each.name === host.switch);
  if (target === undefined) {
    problems.add([...host.path, "switch"], `${host.name}: ${unknownName("switch", host.switch ?? "", names)}`);
    return null;
  }
  // A switch without declared ports has as many as it needs.
  const labels = target.ports ?? Array.from({ length: taken.size + 1 }, (_, place) => String(place + 1));
  const port = labels.map((label) => ({ node: target.name, port: label })).find((each) => !taken.has(portName(each)));
  if (port === undefined) {
    const message = `All ports of ${target.name} (${listText(labels)}) are in use: there is none for ${host.name}.`;
    problems.add(host.path, message);
    return null;
  }
  taken.add(portName(port));
  return port;
}

function checkCableNames(
  own: readonly Placed<Cable>[],
  listed: readonly Placed<Cable>[],
  surroundings: CableSurroundings,
  problems: Problems,
): void {
  // Generated cables have the names of their machines, whose duplicates are already reported.
  for (const cable of repeated([...own, ...listed]).filter((each) => listed.includes(each))) {
    const message = `Two cables are called "${cable.entry.name}"; each needs its own name.`;
    problems.add([...cable.path, "name"], message);
  }
  const nodes = [...surroundings.hosts, ...surroundings.switches].map((each) => each.name);
  for (const { entry, path } of listed) {
    if (!nodes.includes(entry.name) || entry.ends.some((end) => end.node === entry.name)) continue;
    const message = `The cable "${entry.name}" has the name of a machine that it does not connect. Choose another name.`;
    problems.add([...path, "name"], message);
  }
}

function portName({ node, port }: Port): string {
  return `${node}:${port}`;
}

/** The labels of a switch's ports that cables use. */
function used(node: string, taken: ReadonlySet<string>): readonly string[] {
  return [...taken].filter((each) => each.startsWith(`${node}:`)).map((each) => each.slice(node.length + 1));
}

/** `1, 2, 3 … 24` */
function listText(labels: readonly string[]): string {
  return labels.length <= 8 ? labels.join(", ") : `${labels.slice(0, 3).join(", ")} … ${labels.at(-1)}`;
}
