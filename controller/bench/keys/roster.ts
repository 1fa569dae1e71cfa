/** Lists the machines and clients of a bench that need a key. */

import { isIP } from "node:net";
import { clientNamePattern, controllerName } from "../../../device/transport/topics.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { UserError } from "../../base/shell.ts";
import { splitAddress } from "../cluster/access.ts";
import type { Subject } from "./certificates.ts";

/** The name of the authority's files, which no other subject may have. */
export const authorityFile = "authority";

/** Additions to the bench's own machines. */
export type RosterSettings = {
  readonly clients: readonly string[];
  /** Further names and addresses of boards and brokers. */
  readonly hosts: readonly string[];
};

/**
 * The subjects of all certificates: each board, each broker with its own machine, the controller, the clients.
 *
 * @throws UserError if two subjects have the same name, or a name, host or address is invalid.
 */
export function rosterOf(bench: Bench, { clients, hosts }: RosterSettings): readonly Subject[] {
  for (const host of hosts) checkHost(host);
  const taken = new Map([[authorityFile, "the authority"]]);
  for (const client of clients) checkClientName(client);

  const boards = bench.boards.map(({ name }) => name);
  const brokers = bench.brokers.filter(({ name, node }) => name === node).map(({ name }) => name);
  // Boards without a broker serve the clients of other systems.
  const servers = new Set([...boards, ...brokers]);
  const placesOf = (name: string): readonly string[] => {
    const own = ["localhost", name, `${name}.local`, "127.0.0.1", "::1"];
    return [...new Set([...own, ...addressesOf(bench, name), ...hosts])];
  };
  const named = [
    ...boards.map((name) => ({ name, what: `the board ${name}` })),
    ...brokers.map((name) => ({ name, what: `the broker ${name}` })),
    { name: controllerName, what: "the controller" },
    ...clients.map((name) => ({ name, what: `a client ${name}` })),
  ];
  for (const { name, what } of named) {
    // Some file systems ignore case.
    const already = taken.get(name.toLowerCase());
    if (already !== undefined) {
      throw new UserError(
        `${what} cannot have this name in the folder of keys: ${already} has it. Choose another name.`,
      );
    }
    taken.set(name.toLowerCase(), what);
  }
  return named.map(({ name }) => ({ name, servesAt: servers.has(name) ? placesOf(name) : null }));
}

/** The addresses of a machine, without ports. */
function addressesOf({ boards, brokers }: Bench, name: string): readonly string[] {
  const services = brokers.filter(({ node }) => node === name).map(({ address }) => address);
  const board = boards.find((each) => each.name === name)?.address ?? null;
  const hosts = [...services, board].flatMap((address) => (address === null ? [] : [splitAddress(address).host]));
  for (const host of hosts) checkHost(host);
  return hosts;
}

function checkClientName(name: string): void {
  if (clientNamePattern.test(name) && !/\.key$/i.test(name)) return;
  throw new UserError(
    `"${name}" is not a valid client name: use letters, digits, dots, dashes and underscores, a letter or digit ` +
      'first, at most 64 characters, and not ending in ".key".',
  );
}

const dnsName =
  /^(?=.{1,253}$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?)*$/;

function checkHost(host: string): void {
  if (isIP(host) !== 0 || (dnsName.test(host) && !/^[\d.]+$/.test(host))) return;
  throw new UserError(`"${host}" is neither an address, such as 192.168.1.20, nor a name, such as rack.example.org.`);
}
