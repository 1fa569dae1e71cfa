/** Checks the cutters of a bench, declared or built in, against its cables. */

import type { Placed } from "./entries.ts";
import { repeated } from "./entries.ts";
import type { Bench, Cable, Cutter, Switch, SwitchManagement } from "./model.ts";
import type { BenchFile } from "./schema.ts";
import { unknownName } from "./suggestion.ts";
import type { Path, Problems } from "./yaml-file.ts";

/** Cutters without settings, which a cable may use without a declaration. */
const builtInCutters: readonly Cutter[] = [
  { name: "virtual", driver: "virtual" },
  { name: "hand", driver: "hand" },
  { name: "firewall", driver: "firewall", user: null },
  { name: "broker", driver: "broker" },
];

/** Whether a person unplugs and replugs this cable. */
export function isPulledByHand({ cutters }: Pick<Bench, "cutters">, { cutter }: Pick<Cable, "cutter">): boolean {
  return cutters.some(({ name, driver }) => name === cutter.name && driver === "hand");
}

/** The names of all cables that a person unplugs. */
export function cablesPulledByHand(bench: Bench): readonly string[] {
  return bench.cables.filter((cable) => isPulledByHand(bench, cable)).map(({ name }) => name);
}

/** Relays open two of a cable's four pairs, which ends a link of this speed, but not always a faster one. */
export const relaySpeedMbpsMax = 100;

/** Whether relays open this cable. */
export function isOpenedByRelays({ cutters }: Pick<Bench, "cutters">, { cutter }: Pick<Cable, "cutter">): boolean {
  return cutters.some((each) => each.name === cutter.name && hasChannels(each));
}

/** Returns the declared cutters, then the built-in ones that cables use. */
export function resolveCutters(
  file: BenchFile,
  cables: readonly Placed<Cable>[],
  switches: readonly Switch[],
  problems: Problems,
): readonly Cutter[] {
  const declared: readonly Cutter[] = file.cutters ?? [];
  const places = declared.map((entry, position) => ({ entry, path: ["cutters", position] }));
  for (const { entry, path } of repeated(places)) {
    problems.add([...path, "name"], `Two cutters are called "${entry.name}"; each needs its own name.`);
  }
  for (const { entry, path } of places) checkCutter(entry, path, switches, problems);

  const builtIn = builtInCutters.filter((each) => !declared.some((own) => own.name === each.name));
  const known = [...declared, ...builtIn];
  for (const cable of cables) checkCableCutter(cable, known, problems);
  checkChannels(cables, problems);
  const named = new Set(cables.map(({ entry }) => entry.cutter.name));
  return [...declared, ...builtIn.filter((each) => named.has(each.name))];
}

function checkCutter(cutter: Cutter, path: Path, switches: readonly Switch[], problems: Problems): void {
  const builtIn = builtInCutters.find((each) => each.name === cutter.name);
  if (builtIn !== undefined && builtIn.driver !== cutter.driver) {
    const message = `"${cutter.name}" always has the driver ${builtIn.driver}. Give this cutter another name.`;
    problems.add([...path, "name"], message);
  }
  if (cutter.driver !== "switch") return;
  checkManagement(cutter, path, problems);
  const names = switches.map((each) => each.name);
  if (names.includes(cutter.switch)) return;
  problems.add([...path, "switch"], `The cutter ${cutter.name}: ${unknownName("switch", cutter.switch, names)}`);
}

/** Checks that the settings fit the protocol. `owner` is a cutter or a power source. */
export function checkManagement(
  owner: { readonly name: string } & SwitchManagement,
  path: Path,
  problems: Problems,
): void {
  for (const key of ["authentication", "privacy"] as const) {
    if (owner.protocol === "snmp-v3" || owner[key] === undefined) continue;
    problems.add([...path, key], `${owner.name}: only snmp-v3 has "${key}". Remove it.`);
  }
  const hasUsers = owner.protocol !== "snmp-v2c";
  if (hasUsers === (owner.user !== null)) return;
  problems.add(
    path,
    hasUsers
      ? `${owner.name}: ${owner.protocol} needs a user. Write "user:" with an account that may manage the switch.`
      : `${owner.name}: SNMP v2c has no users, only the community in the passwordFile. Remove "user".`,
  );
}

function checkCableCutter({ entry, path }: Placed<Cable>, known: readonly Cutter[], problems: Problems): void {
  const { name, channel } = entry.cutter;
  const place = [...path, "cutter"];
  const cutter = known.find((each) => each.name === name);
  if (cutter === undefined) {
    const names = known.map((each) => each.name);
    problems.add(place, `The cutter of the cable ${entry.name}: ${unknownName("cutter", name, names)}`);
    return;
  }
  if (hasChannels(cutter) && channel === null) {
    const message = `The cable ${entry.name} needs a channel of ${name}. Write it, as in "cutter: ${name}:1".`;
    problems.add(place, message);
  }
  if (!hasChannels(cutter) && channel !== null) {
    const message = `${name} (driver ${cutter.driver}) has no channels. For the cable ${entry.name}, write "cutter: ${name}".`;
    problems.add(place, message);
  }
  if (cutter.driver === "switch") checkSwitchPort(entry, place, cutter, problems);
}

function checkSwitchPort(
  cable: Cable,
  place: Path,
  cutter: Extract<Cutter, { driver: "switch" }>,
  problems: Problems,
): void {
  const end = cable.ends.find(({ node }) => node === cutter.switch);
  if (end === undefined) {
    const message = `${cutter.name} closes ports of ${cutter.switch}, but the cable ${cable.name} is not plugged in there.`;
    problems.add(place, message);
  } else if (cutter.protectedPorts.includes(end.port)) {
    const message =
      `${cutter.name} never closes the port ${end.port} of ${cutter.switch}, into which the cable ${cable.name} is plugged: ` +
      "it is one of its protectedPorts. Use another port or another cutter.";
    problems.add(place, message);
  }
}

/** Whether each cable needs a channel: a relay of its own. */
function hasChannels(cutter: Cutter): boolean {
  switch (cutter.driver) {
    case "relay":
    case "usb-relay":
    case "gpio":
      return true;
    case "switch":
    case "firewall":
    case "broker":
    case "hand":
    case "virtual":
      return false;
    default:
      return cutter satisfies never;
  }
}

function checkChannels(cables: readonly Placed<Cable>[], problems: Problems): void {
  const users = new Map<string, string>();
  for (const { entry, path } of cables) {
    if (entry.cutter.channel === null) continue;
    const channel = `${entry.cutter.name}:${entry.cutter.channel}`;
    const first = users.get(channel);
    if (first !== undefined) {
      problems.add(
        [...path, "cutter"],
        `${channel} already opens the cable ${first}; ${entry.name} needs another channel.`,
      );
    }
    users.set(channel, entry.name);
  }
}
