/** Checks that a bench's addresses work together on one network, because correcting them later takes new cards. */

import { isIP, isIPv4 } from "node:net";
import type { Bench, NodeName } from "../../../../hardware/bench.ts";
import { initCommand } from "../../../base/advice.ts";
import { UserError } from "../../../base/shell.ts";
import { splitAddress } from "../../cluster/access.ts";

type Endpoint = { readonly node: NodeName; readonly what: string; readonly host: string };

/** Checks all addresses. @throws {UserError} for the first mistake */
export function checkAddresses(bench: Bench): void {
  const boards = bench.boards.flatMap(({ name, address }): readonly Endpoint[] =>
    address === null ? [] : [{ node: name, what: `the board ${name}`, host: address }],
  );
  const brokers = bench.brokers.flatMap(({ name, node, address }): readonly Endpoint[] => {
    const place =
      address === null ? bench.boards.find((board) => board.name === node)?.address : splitAddress(address).host;
    return typeof place === "string" ? [{ node, what: `the broker ${name}`, host: place }] : [];
  });
  for (const place of [...boards, ...brokers]) checkAddress(place);
  checkShared(boards, brokers);
  for (const board of boards) for (const broker of brokers) checkReach(board, broker);
}

function checkAddress({ what, host }: Endpoint): void {
  const isNumeric = /^[\d.]+$/.test(host) || host.includes(":");
  if (isNumeric && isIP(host) === 0) throw wrong(`${what} has the address ${host}, which is not an IP address`);
  if (isIPv4(host) && /\.(0|255)$/.test(host)) {
    throw wrong(`${what} has the address ${host}, which is reserved for its whole network`);
  }
}

function checkShared(boards: readonly Endpoint[], brokers: readonly Endpoint[]): void {
  for (const [at, one] of boards.entries()) {
    const others = [...boards.slice(0, at), ...brokers.filter(({ node }) => node !== one.node)];
    const other = others.find(({ host }) => host.toLowerCase() === one.host.toLowerCase());
    if (other === undefined) continue;
    throw wrong(`${one.what} and ${other.what} have the same address, ${one.host}`);
  }
}

/** A board with a fixed address has no gateway, so it reaches only its own /24 network. */
function checkReach(board: Endpoint, broker: Endpoint): void {
  if (board.node === broker.node || !isIPv4(board.host) || !isIPv4(broker.host)) return;
  if (networkOf(board.host) === networkOf(broker.host)) return;
  throw wrong(
    `${board.what} at ${board.host} cannot reach ${broker.what} at ${broker.host}: a board with a fixed address has no gateway, ` +
      `only the network ${networkOf(board.host)}.x`,
  );
}

/** The /24 network of an IPv4 address, as in `192.168.7`. */
export function networkOf(address: string): string {
  return address.slice(0, address.lastIndexOf("."));
}

function wrong(what: string): UserError {
  return new UserError(`In the bench's file ${what}. Change it there, and run "${initCommand()}" again.`);
}
