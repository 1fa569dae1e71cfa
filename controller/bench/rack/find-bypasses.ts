/** Finds the links of boards that the bench's file lacks, and that would keep a board connected without its cable. */

import { BlockList, isIP, isIPv6 } from "node:net";
import { printable, shellWord } from "../../../device/printable.ts";
import { type Bench, type Cable, trunksOf } from "../../../hardware/bench.ts";
import { listed } from "../../base/words.ts";
import { splitAddress } from "../cluster/access.ts";
import type { Link } from "./board-links.ts";

/** What is known of a rack's network. */
export type Survey = {
  /** By board. Those that could not be read are missing. */
  readonly links: ReadonlyMap<string, readonly Link[]>;
  /** The addresses of this machine. */
  readonly ownAddresses: readonly string[];
};

/** A link around the cables of a board. */
export type Bypass = {
  readonly board: string;
  readonly link: string;
  /** The board's own cables, and those between switches: the link may end at any switch. */
  readonly cables: readonly string[];
  /** Whether one of the board's own cables has a carrier. */
  readonly isPluggedIn: boolean;
};

/** The command that switches Wi-Fi off on Raspberry Pi OS, also for later boots. */
export const wifiOffCommand = "sudo nmcli radio wifi off";

/**
 * A link bypasses a board's cable if its network contains the address of that cable or of a broker. With `.local` names, which
 * resolve on every link, any other machine of the bench is enough. A link to a separate network is harmless, unless a router
 * connects it to the bench: only the cut itself shows that.
 */
export function findBypasses(bench: Bench, survey: Survey): readonly Bypass[] {
  return [...survey.links].flatMap(([board, links]) => {
    const own = bench.cables.filter(({ ends }) => ends.some(({ node }) => node === board));
    const cables = [...own.map(({ name }) => name), ...trunksOf(bench)];
    const cabled = cabledLinks(board, own, links);
    const isPluggedIn = cabled.some(({ hasCarrier }) => hasCarrier);
    const targets = [...addressesOf(cabled), ...peersOf(board, bench, survey)];
    return links
      .filter((link) => link.hasCarrier && !cabled.includes(link) && targets.some((target) => isIn(link, target)))
      .map(({ name }) => ({ board, link: name, cables, isPluggedIn }));
  });
}

/** Names the board and the link, and says what to do. */
export function describeBypass({ board, link, cables, isPluggedIn }: Bypass): string {
  const names = `the ${cables.length === 1 ? "cable" : "cables"} ${listed(cables)}`;
  const what = isWifi(link) ? `Wi-Fi (${printable(link)})` : `a second link (${printable(link)})`;
  const command = isWifi(link) ? wifiOffCommand : `sudo ip link set ${shellWord(link)} down`;
  const switchOff = `switch the link off there with "${command}".`;
  if (isPluggedIn) return `${board} has ${what}, which would bypass ${names}. To prevent that, ${switchOff}`;
  const orRename = isWifi(link) ? "" : ` If that link is the cable, name it under "ends" in the bench's file.`;
  return `${board} has ${what}, which bypasses ${names}. Connect its cable, and then ${switchOff}${orRename}`;
}

/** The links that have the bench's cables. A system may name its ports differently, such as `end0` for `eth0`. */
function cabledLinks(board: string, cables: readonly Cable[], links: readonly Link[]): readonly Link[] {
  const ports = cables.flatMap(({ ends }) => ends.filter(({ node }) => node === board).map(({ port }) => port));
  const named = links.filter(({ name }) => ports.includes(name));
  const others = links
    .filter((link) => !named.includes(link) && !isWifi(link.name))
    .toSorted((one, other) => Number(other.hasCarrier) - Number(one.hasCarrier));
  return [...named, ...others.slice(0, ports.length - named.length)];
}

/** The addresses over which the board could exchange messages with other machines of the bench. */
function peersOf(board: string, { boards, brokers }: Bench, { links, ownAddresses }: Survey): readonly string[] {
  const hosts = brokers.map(
    ({ node, address }) => splitAddress(address ?? boards.find(({ name }) => name === node)?.address ?? "").host,
  );
  const fixed = hosts.filter((host) => isIP(host) !== 0);
  if (!hosts.some((host) => /\.local\.?$/i.test(host))) return fixed;
  // Two machines with the same address are on separate networks.
  const own = addressesOf(links.get(board) ?? []);
  const connected = [...links.values()].flat().filter(({ hasCarrier }) => hasCarrier);
  return [...fixed, ...[...addressesOf(connected), ...ownAddresses].filter((address) => !own.includes(address))];
}

function addressesOf(links: readonly Link[]): readonly string[] {
  return links.flatMap(({ addresses }) => addresses.map(({ address }) => address));
}

/** Whether an address is in one of the link's networks. */
function isIn({ addresses }: Link, target: string): boolean {
  const networks = new BlockList();
  for (const { address, prefix } of addresses) networks.addSubnet(address, prefix, familyOf(address));
  return networks.check(target, familyOf(target));
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return isIPv6(address) ? "ipv6" : "ipv4";
}

/** Both the kernel's names and those of systemd begin like this. */
function isWifi(link: string): boolean {
  return link.startsWith("wl");
}
