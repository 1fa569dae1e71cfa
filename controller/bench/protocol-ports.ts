/** The protocols of other systems that the boards of a bench serve, for every kind of bench and for cards. */

import type { Advertised, ListenAddress, PortsConfiguration } from "../../device/board/configuration/enabled-ports.ts";
import type { ProtocolSettings } from "../../device/gateway/gateway.ts";
import { type ProtocolName, protocols } from "../../device/gateway/protocols.ts";
import type { Bench } from "../../hardware/bench.ts";

/** The protocols that the clients of a run use, each with the settings that the run needs. */
export type NeededProtocols = { readonly [Name in ProtocolName]?: ProtocolSettings };

/** A protocol that a bench enables, with all defaults. */
export type ServedProtocol = {
  readonly name: ProtocolName;
  readonly title: string;
  /** The port of a board that has an address of its own. */
  readonly port: number;
  readonly settings: ProtocolSettings;
};

/** The protocols that a bench enables, in the order of `protocols`. */
export function servedProtocols(bench: Bench): readonly ServedProtocol[] {
  return protocols.flatMap(({ name, title, port, defaults }) => {
    const choice = bench.protocols?.[name] ?? null;
    if (choice === null) return [];
    return [{ name, title, port: choice.port ?? port, settings: { ...defaults, ...choice.settings } }];
  });
}

/** Enables the needed protocols. Their settings replace those of the bench's file. */
export function withProtocols(bench: Bench, needed: NeededProtocols = {}): Bench {
  const choices = Object.entries(needed).map(([name, settings]) => {
    const written = bench.protocols?.[name];
    return [name, { port: written?.port ?? null, settings: { ...written?.settings, ...settings } }] as const;
  });
  return choices.length === 0 ? bench : { ...bench, protocols: { ...bench.protocols, ...Object.fromEntries(choices) } };
}

/** Enables every protocol that the bench's file does not set to `false`. */
export function withAllProtocols(bench: Bench): Bench {
  const open = protocols.filter(({ name }) => bench.protocols?.[name] !== null);
  return withProtocols(bench, Object.fromEntries(open.map(({ name }) => [name, {}])));
}

/**
 * The ports in a board's configuration. Closed ones are left out, so that a board's program that predates a protocol
 * still accepts the file.
 *
 * @param advertisedFor where clients reach the boards; by default at the addresses in the bench's file
 */
export function configurePorts(
  bench: Bench,
  addressOf: (protocol: ServedProtocol) => ListenAddress,
  advertisedFor = ({ port }: ServedProtocol): Advertised => ({
    addresses: bench.boards.flatMap(({ name, address }) =>
      address === null ? [] : [{ board: name, host: address, port }],
    ),
  }),
): PortsConfiguration {
  const ports = servedProtocols(bench).map((each) => {
    const lists = Object.entries(namesAddresses(each) ? advertisedFor(each) : {});
    const advertised = Object.fromEntries(lists.filter(([, list = []]) => list.length > 0));
    return [each.name, { ...addressOf(each), ...each.settings, ...advertised }];
  });
  // The settings have passed the schema of their file, and the board checks them again.
  return Object.fromEntries(ports);
}

/** Whether a protocol gives its clients the addresses of boards. */
export function namesAddresses({ name }: Pick<ServedProtocol, "name">): boolean {
  return protocols.some((each) => each.name === name && each.namesAddresses === true);
}

/** Where a machine with addresses of its own listens. This needs keys. */
export function onAllInterfaces({ port }: ServedProtocol): ListenAddress {
  return { host: "0.0.0.0", port };
}
