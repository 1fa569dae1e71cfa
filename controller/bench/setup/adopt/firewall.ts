/** Finds the connections that a bench needs and does not get. Real connections decide; the rules only choose the advice. */

import { isIPv4, isIPv6 } from "node:net";
import type { Bench } from "../../../../hardware/bench.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { commandText } from "../../../base/command-text.ts";
import { listed } from "../../../base/words.ts";
import { rackBrokers, splitAddress } from "../../cluster/access.ts";
import { abortedAfter } from "../../cutters/deadline.ts";
import { asRoot } from "../../cutters/hosts/as-root.ts";
import { type Hosts, rackHosts } from "../../cutters/hosts/command-host.ts";
import { findSshLogin } from "../../keys/ssh-logins.ts";
import { servedProtocols } from "../../protocol-ports.ts";
import type { ConnectedMachine } from "./install.ts";
import type { Session } from "./machines/session.ts";
import { type Attempt, dialFrom, dialFromHere, dropsMdns, type Endpoint, listenOn, type Run } from "./port-probe.ts";

/** Sentences about the network. With an obstacle the cluster would not work; a warning concerns clients, or is not certain. */
export type NetworkFindings = { readonly obstacles: readonly string[]; readonly warnings: readonly string[] };

/** A port that a board, or a machine with only a broker, must offer. */
export type Service = Endpoint & { readonly node: string; readonly isBroker: boolean };

/** An attempt to reach a service. `from` is a board, or `null` for this machine. */
export type Trial = Service & Attempt & { readonly from: string | null };

/** A machine whose ports are known to listen. `rules` is the output of `rulesScript`. */
export type Probed = Pick<ConnectedMachine, "login" | "host" | "addresses"> & {
  readonly board: string;
  readonly dropsMdns: boolean;
  readonly rules: string;
};

type Named = ReadonlyMap<string, ConnectedMachine>;

const memberMsMax = 20_000;
const mdnsPort = 5_353;

/** Prints the tools that manage a firewall, and the chains of nftables. */
const rulesScript = `exec 2>/dev/null; export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin
  ufw status | grep -qx 'Status: active' && echo tool=ufw
  firewall-cmd --quiet --state && echo tool=firewalld
  iptables -S INPUT | grep -qvx -e '-P INPUT ACCEPT' && echo tool=iptables
  nft list chains || true`;

/**
 * Connects to the ports of the named machines from here and from all other boards, and from those machines to all brokers.
 *
 * @param named by their boards
 * @param folder that of the bench's file, with the logins of the other boards
 */
export async function checkNetwork(bench: Bench, named: Named, folder: string): Promise<NetworkFindings> {
  const services = servicesOf(bench).filter(({ node, isBroker }) => isBroker || named.has(node));
  const usesMdns = services.some(({ host }) => isLocalName(host));
  const hosts = rackHosts(bench, folder);
  const others = bench.boards.filter(({ name }) => !named.has(name) && findSshLogin(folder, name) !== null);
  const members = new Map(others.map(({ name }) => [name, runOnMember(hosts, name)]));
  const [trials, running] = await Promise.all([
    whileListening(named, services, () => tryServices(named, members, services)),
    Promise.all([...members].map(([board, run]) => probeMember(board, run, services))),
  ]).finally(() => hosts.close());
  const machines = [...named].map(async ([board, { login, host, addresses, session }]) => ({
    board,
    login,
    host,
    addresses,
    dropsMdns: usesMdns && (await dropsMdns(runIn(session))),
    rules: await session.runAsRoot(["sh", "-c", rulesScript]),
  }));
  return judgeNetwork([...(await Promise.all(machines)), ...running.flat()], trials);
}

/** A sentence for each broker that takes no connection from here. */
export async function unreachableBrokers(bench: Bench): Promise<readonly string[]> {
  const brokers = servicesOf(bench).filter(({ isBroker }) => isBroker);
  const attempts = await Promise.all(brokers.map(async (each) => ({ ...each, ...(await dialFromHere(each)) })));
  return attempts
    .filter(({ isOpen }) => !isOpen)
    .map(({ node, host, port, address }) =>
      address === null
        ? `${host} does not resolve here. Check that ${node} is on, and has that name.`
        : `Port ${port} of ${host} cannot be reached from here. Check that ${node} runs, and that no firewall blocks it.`,
    );
}

/** What the trials show. Any other broker than those of `machines` may still be off, unless some trial has reached it. */
export function judgeNetwork(machines: readonly Probed[], trials: readonly Trial[]): NetworkFindings {
  const obstacles: string[] = [];
  const warnings: string[] = [];
  const failed = trials.filter(({ isOpen }) => !isOpen);
  for (const machine of machines) {
    const own = failed.filter(({ node }) => node === machine.board);
    // Behind a port forwarding, the address that leads to a machine is not its own.
    const isReached = (address: string): boolean =>
      machine.addresses.includes(address) || address === addressFromHere(machine, trials);
    const blocked = own.filter(({ address }) => address !== null && isReached(address));
    const misled = own.filter((trial) => !blocked.includes(trial));
    const firewall = firewallText(machine, blocked);
    if (firewall !== null && blocked.some(({ isBroker }) => isBroker)) obstacles.push(`${machine.login}: ${firewall}`);
    else if (firewall !== null) warnings.push(`Warning: ${machine.login}: ${firewall}`);
    obstacles.push(...nameTexts(misled.filter(({ isBroker }) => isBroker)));
  }
  const others = failed.filter(({ node, from }) => from !== null && machines.every(({ board }) => board !== node));
  for (const [node, own] of Map.groupBy(others, ({ node }) => node)) {
    const isUp = trials.some((trial) => trial.node === node && trial.isOpen);
    const blocked = own.filter(({ address }) => address !== null);
    warnings.push(...nameTexts(own.filter(({ address }) => address === null)).map((text) => `Warning: ${text}`));
    if (isUp && blocked.length > 0) {
      obstacles.push(`${node} runs, but a firewall blocks ${blockedText(blocked)}. Allow that on ${node}.`);
    }
  }
  return { obstacles, warnings };
}

/** The command that opens ports in the firewall that `rulesScript` has found, with what makes it last; `null` without one. */
export function openingAdvice(rules: string, tcp: readonly number[], udp: readonly number[]): string | null {
  const ports = [...tcp.map((port) => ["tcp", `${port}`] as const), ...udp.map((port) => ["udp", `${port}`] as const)];
  const joined = (commands: readonly (readonly string[])[]): string =>
    commands.map((words) => commandText(["sudo", ...words], "linux")).join(" && ");
  const has = (tool: string): boolean => rules.split("\n").includes(`tool=${tool}`);
  if (has("ufw")) return `Run there: ${joined(ports.map(([kind, port]) => ["ufw", "allow", `${port}/${kind}`]))}`;
  if (has("firewalld")) {
    const add = ["firewall-cmd", ...ports.map(([kind, port]) => `--add-port=${port}/${kind}`)];
    return `Run there: ${joined([add, [...add, "--permanent"]])}`;
  }
  if (has("iptables")) {
    const inserts = ports.map(([kind, port]) => [
      "iptables",
      "-I",
      "INPUT",
      "-p",
      kind,
      "--dport",
      port,
      "-j",
      "ACCEPT",
    ]);
    return `Run this there, and save the rules, for example with netfilter-persistent: ${joined(inserts)}`;
  }
  // A packet must pass every chain on the input hook.
  const inserts = inputChains(rules).flatMap((chain) =>
    ports.map(([kind, port]) => ["nft", "insert", "rule", ...chain, kind, "dport", port, "accept"]),
  );
  return inserts.length === 0 ? null : `Run this there, and add the same to /etc/nftables.conf: ${joined(inserts)}`;
}

/** Boards listen only on IPv4. */
function servicesOf(bench: Bench): readonly Service[] {
  const brokers = rackBrokers(bench, true).map(({ name, url }) => {
    const { host, port = 0 } = splitAddress(new URL(url).host);
    return { node: bench.brokers.find((each) => each.name === name)?.node ?? name, host, port, isBroker: true };
  });
  const protocols = bench.boards.flatMap(({ name: node, address: host }) =>
    host === null ? [] : servedProtocols(bench).map(({ port }) => ({ node, host, port, isBroker: false })),
  );
  return [...brokers, ...protocols].filter(({ host }) => !isIPv6(host));
}

async function whileListening(
  named: Named,
  services: readonly Service[],
  attempt: () => Promise<readonly Trial[]>,
): Promise<readonly Trial[]> {
  const listening = [...named].map(([board, { session, addresses }]) => {
    const ports = services.filter(({ node }) => node === board).map(({ port }) => port);
    return listenOn(runIn(session), addresses.filter(isIPv4), ports);
  });
  // After a failure, the listeners end with their sessions.
  const stops = await Promise.all(listening);
  const first = await attempt();
  // If a board has just stopped, as one does that fails at each start, its port had no listener for a moment.
  const hasClosedPort = first.some(({ node, address, isOpen }) => named.has(node) && address !== null && !isOpen);
  const trials = hasClosedPort ? await attempt() : first;
  await Promise.all(stops.map((stop) => stop()));
  return trials;
}

async function tryServices(
  named: Named,
  members: ReadonlyMap<string, Run>,
  services: readonly Service[],
): Promise<readonly Trial[]> {
  const fromHere = services.map(async (service) => [{ ...service, ...(await dialFromHere(service)), from: null }]);
  const fromNamed = [...named].map(([board, { session }]) => tryFrom(board, runIn(session), services));
  const ofNamed = services.filter(({ node }) => named.has(node));
  const fromMembers = [...members].map(([board, run]) => tryFrom(board, run, ofNamed));
  return (await Promise.all([...fromHere, ...fromNamed, ...fromMembers])).flat();
}

async function tryFrom(from: string, run: Run, services: readonly Service[]): Promise<readonly Trial[]> {
  const others = services.filter(({ node }) => node !== from);
  return (await dialFrom(run, others)).map((attempt) => ({ ...attempt, from }));
}

/** A board that is not named counts only while its broker runs. */
async function probeMember(board: string, run: Run, services: readonly Service[]): Promise<readonly Probed[]> {
  const own = services.filter(({ node }) => node === board).map(({ port }) => ({ host: "127.0.0.1", port }));
  if (!(await dialFrom(run, own)).some(({ isOpen }) => isOpen)) return [];
  const host = services.find(({ node }) => node === board)?.host ?? "";
  const rules = await run(asRoot(["sh", "-c", rulesScript]));
  return [{ board, login: board, host, addresses: [], dropsMdns: false, rules }];
}

function runIn(session: Session): Run {
  return (command) => session.run(command, "its test connections to the other boards");
}

/** A board that cannot be asked prints nothing, and so has no trials. */
function runOnMember(hosts: Hosts, board: string): Run {
  return async (command) => {
    try {
      return (await hosts.hostOf(board).run(command, "", abortedAfter(memberMsMax))).out;
    } catch (error) {
      if (error instanceof BenchFailure) return "";
      throw error;
    }
  };
}

function firewallText({ dropsMdns, rules }: Probed, blocked: readonly Trial[]): string | null {
  const mdns = `mDNS (UDP port ${mdnsPort}), which the bench's .local names need`;
  const what = [...(blocked.length > 0 ? [blockedText(blocked)] : []), ...(dropsMdns ? [mdns] : [])];
  if (what.length === 0) return null;
  const advice =
    openingAdvice(rules, portsOf(blocked), dropsMdns ? [mdnsPort] : []) ??
    "It has no rules for incoming packets, so check the router, and the rules for outgoing packets on each machine.";
  return `A firewall blocks ${what.join(", and ")}. ${advice}`;
}

/** `TCP ports 6379 and 8883 from this computer and two` */
function blockedText(trials: readonly Trial[]): string {
  const ports = portsOf(trials).map(String);
  return `TCP ${ports.length === 1 ? "port" : "ports"} ${listed(ports)} from ${sourcesOf(trials)}`;
}

/** The sentences for trials whose name led nowhere, or to another machine. */
function nameTexts(trials: readonly Trial[]): readonly string[] {
  const faultOf = ({ host, address }: Trial): string =>
    address === null
      ? `cannot resolve ${host}`
      : `cannot reach ${host}, which resolves to the wrong address ${address} there`;
  return [...Map.groupBy(trials, faultOf)].map(([fault, own]) => {
    const mdns = own.some(({ host }) => isLocalName(host))
      ? `Allow mDNS (UDP port ${mdnsPort}) on both, or use`
      : "Use";
    return `${sourcesOf(own)} ${fault}. ${mdns} addresses that all boards can reach.`;
  });
}

/** Another name than that of the login may be in a cache, with the address of an earlier machine. */
function addressFromHere({ board, host }: Probed, trials: readonly Trial[]): string | null {
  const own = trials.filter(({ node, from }) => node === board && from === null);
  return own.find((trial) => trial.host === host || isIPv4(trial.host))?.address ?? null;
}

/** The family, table and name of each chain that filters incoming IPv4 packets. The cutter's own table blocks no port. */
function inputChains(rules: string): readonly (readonly string[])[] {
  return rules.split(/^table /m).flatMap((text) => {
    const [family = "", table = ""] = text.split(" ");
    if (!["ip", "inet"].includes(family) || table === "adrift") return [];
    const chains = text.matchAll(/chain (\S+) \{[^}]*type filter hook input /g);
    return [...chains].map(([, chain = ""]) => [family, table, chain]);
  });
}

function portsOf(trials: readonly Trial[]): readonly number[] {
  return [...new Set(trials.map(({ port }) => port))].sort((one, other) => one - other);
}

function sourcesOf(trials: readonly Trial[]): string {
  return listed([...new Set(trials.map(({ from }) => from ?? "this computer"))]);
}

function isLocalName(host: string): boolean {
  return /\.local\.?$/i.test(host);
}
