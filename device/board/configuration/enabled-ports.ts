/** The ports of a board for the protocols of other systems. */

import type { BoardAddress } from "../../gateway/gateway.ts";
import { type ProtocolName, protocols, type SettingsByProtocol } from "../../gateway/protocols.ts";

/** Where a port listens; port 0: any free port. Without keys, on loopback only. */
export type ListenAddress = { readonly host: string; readonly port: number };

/** The addresses that a board gives to its clients. */
export type Advertised = {
  /** Where clients reach this port of each board. Missing: a client receives only the address that it has used. */
  readonly addresses?: readonly BoardAddress[] | undefined;
  readonly listeners?: readonly Listener[] | undefined;
};

/** A further port on the same host, for clients that reach the boards at other addresses. */
export type Listener = { readonly port: number; readonly addresses: readonly BoardAddress[] };

/** The part of a board's configuration that enables ports, by protocol. Missing or `null`: no port. */
export type PortsConfiguration = {
  readonly [Name in ProtocolName]?: (ListenAddress & Advertised & SettingsByProtocol[Name]) | null | undefined;
};

/** A protocol that a board serves. */
export type EnabledPort = {
  readonly protocol: (typeof protocols)[number];
  readonly settings: NonNullable<PortsConfiguration[ProtocolName]>;
};

/** The enabled ports, in the order of `protocols`. */
export function enabledPorts(configuration: PortsConfiguration): readonly EnabledPort[] {
  return protocols.flatMap((protocol) => {
    const settings = configuration[protocol.name] ?? null;
    return settings === null ? [] : [{ protocol, settings }];
  });
}

/** The addresses for a client that has connected to `own`. That address stands in if the list lacks its board. */
export function advertisedAt(own: BoardAddress, advertised: Advertised): readonly BoardAddress[] {
  const { addresses = [] } = advertised.listeners?.find(({ port }) => port === own.port) ?? advertised;
  return addresses.some(({ board }) => board === own.board) ? addresses : [...addresses, own];
}
