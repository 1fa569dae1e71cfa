/** The addresses that the boards of a netns bench give to clients. They are chosen before the boards start. */

import type { Advertised, Listener } from "../../../device/board/configuration/enabled-ports.ts";
import { type Bench, controllerNode, type NodeName } from "../../../hardware/bench.ts";
import type { BoardAddress } from "../../base/bench.ts";
import { reservePort } from "../../base/ports.ts";
import { namesAddresses, type ServedProtocol, servedProtocols } from "../protocol-ports.ts";
import { addressOf, type NetworkPlan } from "./plan-network.ts";

/** The same on all boards. */
export type AdvertisedPorts = {
  of(protocol: ServedProtocol): Advertised;
  /** The listener for the clients beside a board, with the ports of their relay. Only if the protocol names addresses. */
  beside(protocol: ServedProtocol, board: NodeName): Listener | undefined;
};

/** Reserves a listener for the clients beside each board, and the ports at which its relay will listen. */
export async function planAdvertised(bench: Bench, plan: NetworkPlan): Promise<AdvertisedPorts> {
  const boards = bench.boards.map(({ name }) => name);
  const listeners = new Map<string, Listener>();
  for (const { name } of servedProtocols(bench).filter(namesAddresses)) {
    for (const from of boards) {
      const addresses: BoardAddress[] = [];
      for (const board of boards) addresses.push({ board, host: "127.0.0.1", port: await reservePort() });
      listeners.set(`${name} ${from}`, { port: await reservePort(), addresses });
    }
  }
  const beside = ({ name }: ServedProtocol, board: NodeName) => listeners.get(`${name} ${board}`);
  return {
    beside,
    of: (protocol) => ({
      addresses: boards.map((board) => ({ board, host: addressOf(plan, board, controllerNode), port: protocol.port })),
      listeners: boards.flatMap((board) => beside(protocol, board) ?? []),
    }),
  };
}
