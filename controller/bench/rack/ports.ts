/** The ports of a rack's boards for the protocols of other systems. A run cannot open them, or change their settings. */

import { isDeepStrictEqual } from "node:util";
import type { Bench } from "../../../hardware/bench.ts";
import { benchCommand } from "../../base/advice.ts";
import { BenchFailure, type BoardAddress } from "../../base/bench.ts";
import { type NeededProtocols, type ServedProtocol, servedProtocols, withProtocols } from "../protocol-ports.ts";

/** Checks that the bench's file enables what a run needs. @throws {BenchFailure} with what to write there */
export function requireProtocols(bench: Bench, needed: NeededProtocols = {}): void {
  const served = servedProtocols(bench);
  for (const wanted of servedProtocols(withProtocols(bench, needed))) {
    const { name, title, settings } = wanted;
    const actual = served.find((each) => each.name === name);
    if (isDeepStrictEqual(actual?.settings, settings)) continue;
    const own = Object.entries(needed[name] ?? {}).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
    throw new BenchFailure(
      `The rack ${bench.name} ${actual === undefined ? `has no port for ${title}` : `serves ${title} with other settings`}. ` +
        `Write "protocols: { ${name}: ${own.length === 0 ? "true" : `{ ${own.join(", ")} }`} }" in its bench.yaml, ` +
        `then run "${benchCommand("deploy")}".`,
    );
  }
}

/** The boards' addresses for a protocol. @throws {BenchFailure} if one has none */
export function rackAddresses(bench: Bench, { port, title }: ServedProtocol): readonly BoardAddress[] {
  return bench.boards.map(({ name, address }) => {
    if (address !== null) return { board: name, host: address, port };
    throw new BenchFailure(
      `${title} cannot reach ${name}, since it has no address. Add it to the bench's file, as in ` +
        `"boards: [{ name: ${name}, address: 192.168.7.11 }]".`,
    );
  });
}
