/** Checks this machine's addresses and routes against the boards' fixed addresses. */

import { createSocket } from "node:dgram";
import { once } from "node:events";
import { BlockList, isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { isLoopback } from "../../../../device/broker/loopback.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import { networkOf } from "../cards/addresses.ts";
import { type Finding, warning, wrong } from "./finding.ts";

/** An IPv4 address of this machine. */
type OwnAddress = { readonly device: string; readonly address: string; readonly prefix: number };

type IsReachable = (board: string) => Promise<boolean>;

const where = "network";
const sshPort = 22;
const usualConflicts = "A BeagleBone's USB cable and Yocto's runqemu use 192.168.7.1 and .2.";

/** Returns only problems. */
export async function checkNetworks(
  { boards }: Pick<Bench, "boards">,
  isReachable: IsReachable,
): Promise<readonly Finding[]> {
  const fixed = boards.flatMap(({ address }) => (address && isIPv4(address) && !isLoopback(address) ? address : []));
  const findings = [...new Set(fixed.map(networkOf))].map(async (network) => {
    const addresses = fixed.filter((address) => networkOf(address) === network);
    const names = boards.flatMap(({ name, address }) => (addresses.includes(address ?? "") ? name : []));
    return checkNetwork(network, addresses, (await Promise.all(names.map(isReachable))).includes(true));
  });
  return (await Promise.all(findings)).flat();
}

async function checkNetwork(
  network: string,
  boards: readonly string[],
  hasAnswer: boolean,
): Promise<readonly Finding[]> {
  const inside = ownAddresses().filter(({ address }) => networkOf(address) === network);
  const usable = inside.filter((own) => boards.every((board) => isInSubnet(board, own)));
  const findings = inside
    .filter(({ address }) => boards.includes(address))
    .map((own) =>
      warning(where, `${describe(own)} has a board's address`, "Unless this machine is that board, give it another."),
    );
  if (usable.length < inside.length || new Set(inside.map(({ device }) => device)).size > 1) {
    const what = `packets to ${network}.x may take the wrong way: this machine has ${inside.map(describe).join(" and ")}`;
    const advice = `Only the interface that leads to the boards may have such an address, with /24. ${usualConflicts}`;
    findings.push(warning(where, what, advice));
  }
  // Through a router or a jump host, or from a virtual machine, the boards may be reachable without such an address.
  const [first] = boards;
  if (first === undefined || hasAnswer) return findings;
  return [...findings, explainSilence(network, usable, await sourceFor(first))];
}

/** @param source The address from which this machine sends to the boards. */
function explainSilence(network: string, usable: readonly OwnAddress[], source: string | null): Finding {
  if (usable.length === 0) {
    const advice =
      "A card with a fixed address has no gateway. Connect this machine to the boards' switch, and give that interface " +
      `a free address, such as ${network}.1/24.`;
    return wrong(where, `no board answers, and this machine has no address in ${network}.0/24`, advice);
  }
  const used = usable.find(({ address }) => address === source);
  if (used === undefined) {
    const what = `no board answers, and the route to ${network}.x bypasses ${usable.map(describe).join(" and ")}`;
    return wrong(where, what, "Disconnect your VPN, or remove that route.");
  }
  const advice = `Check that this interface leads to the boards' switch. ${usualConflicts}`;
  return warning(where, `no board answers on ${describe(used)}`, advice);
}

function ownAddresses(): readonly OwnAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([device, addresses = []]) =>
    addresses
      .filter(({ family, internal }) => family === "IPv4" && !internal)
      .map(({ address, cidr }) => ({ device, address, prefix: Number(cidr?.split("/")[1] ?? 32) })),
  );
}

function isInSubnet(other: string, { address, prefix }: OwnAddress): boolean {
  const subnet = new BlockList();
  subnet.addSubnet(address, prefix);
  return subnet.check(other);
}

function describe({ device, address, prefix }: OwnAddress): string {
  return `${device} (${address}/${prefix})`;
}

/** Asks the routing table: connecting a UDP socket sends nothing. `null` without a route. */
async function sourceFor(host: string): Promise<string | null> {
  const socket = createSocket("udp4");
  try {
    socket.connect(sshPort, host);
    await once(socket, "connect");
    return socket.address().address;
  } catch {
    return null;
  } finally {
    socket.close();
  }
}
