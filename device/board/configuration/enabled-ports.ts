/** The ports of a board for the protocols of other systems. */

import type { BoardAddress } from "../../gateway/gateway.ts";
import { type ProtocolName, protocols, type SettingsByProtocol } from "../../gateway/protocols.ts";

/** Where a port listens; port 0: any free port. Without keys, on loopback only. */
export type ListenAddress = { readonly host: string; readonly port: number };

/** Where clients reach this port of each board. Missing: a client receives only the address that it has used. */
type Advertised = { readonly addresses?: readonly BoardAddress[] | undefined };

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
