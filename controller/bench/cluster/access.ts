/** Finds the brokers of a rack and the controller's keys, from the bench's description and the folder beside it. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Keys } from "../../../device/mqtt/keys.ts";
import { KeysError, readKeys } from "../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { initCommand } from "../../base/advice.ts";
import { BenchFailure } from "../../base/bench.ts";

/** A broker, and its URL: `mqtt://host:port`, or `mqtts://` with keys. */
export type BrokerAddress = { readonly name: string; readonly url: string };

/** The brokers of a rack, with their URLs for the controller, and the controller's keys. */
export type RackAccess = {
  readonly brokers: readonly BrokerAddress[];
  readonly keys: Keys | null;
};

const defaultPort = 1_883;
/** The usual port of MQTT over TLS. */
export const defaultSecurePort = 8_883;

/**
 * Returns the brokers and keys for a bench.
 *
 * @param folder The folder of the bench's file, whose `keys/` contains the controller's keys, if any.
 * @throws {BenchFailure} if a broker has no address, or the keys are invalid.
 */
export function rackAccess(bench: Bench, folder: string): RackAccess {
  const keys = keysIn(join(folder, "keys"));
  return { brokers: rackBrokers(bench, keys !== null), keys };
}

/** The brokers of a rack. @throws {BenchFailure} if one of them has no address. */
export function rackBrokers(bench: Bench, isSecure: boolean): RackAccess["brokers"] {
  return bench.brokers.map((broker) => {
    const { name } = broker;
    const place = brokerPlace(bench, broker);
    if (place === null) {
      throw new BenchFailure(
        `The broker ${name} of ${bench.name} has no address. Add it to the bench's file, as in ` +
          `"brokers: [{ name: ${name}, address: 192.168.7.2 }]".`,
      );
    }
    return { name, url: urlOf(place, isSecure) };
  });
}

/** A broker's address, or else that of its board; `null` if neither has one. */
export function brokerPlace({ boards }: Bench, { node, address }: Bench["brokers"][number]): string | null {
  return address ?? boards.find((board) => board.name === node)?.address ?? null;
}

function keysIn(folder: string): Keys | null {
  if (!existsSync(folder)) return null;
  try {
    return readKeys(folder, controllerName, initCommand(folder));
  } catch (error) {
    throw error instanceof KeysError ? new BenchFailure(error.message) : error;
  }
}

/** Splits `host` or `host:port`. An IPv6 address with a port is in brackets, which the result lacks. */
export function splitAddress(address: string): { readonly host: string; readonly port: number | undefined } {
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]+))(?::([0-9]+))?$/.exec(address) ?? [];
  return { host: bracketed ?? plain ?? address, port: port === undefined ? undefined : Number(port) };
}

/** The URL of a broker at `host` or `host:port`. */
export function urlOf(address: string, isSecure: boolean): string {
  const { host, port = isSecure ? defaultSecurePort : defaultPort } = splitAddress(address);
  return `${isSecure ? "mqtts" : "mqtt"}://${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** How to reach a running cluster. */
export type RunningCluster = {
  readonly cluster: string;
  readonly brokers: readonly BrokerAddress[];
  /** The folder of keys; `null` if its brokers accept any client. */
  readonly keys: string | null;
  /** The names of its boards; empty if only brokers are known. */
  readonly boards: readonly string[];
  /** The bench and the folder of its file; `null` if there is no file. */
  readonly rack: { readonly bench: Bench; readonly folder: string } | null;
};
