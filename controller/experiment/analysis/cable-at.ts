/** Relates a board's network interface to a cable of the bench. Runs of earlier releases also have bridges and tunnels. */

import type { Bench, Cable } from "../../../hardware/bench.ts";

/** The names of Ethernet ports: by the kernel, by systemd (`end0`, `enp1s0`, `enx…`), and on netns benches. */
const ethernetName = /^(eth\d+|en[dopsuPX]\d\w*|enx[\da-f]{12}|port\w+)$/;

/**
 * The cable at an interface, or `null`. A board's system may name its ports differently than the bench does, so its only cable
 * may be at another Ethernet port: `end0` can stand for `eth0`, but `eth1` is a second port.
 */
export function cableAt({ cables }: Bench, board: string, networkInterface: string): Cable | null {
  const plugs = cables.flatMap((cable) =>
    cable.ends.filter(({ node }) => node === board).map(({ port }) => ({ cable, port })),
  );
  const named = plugs.find(({ port }) => port === networkInterface);
  if (named !== undefined) return named.cable;
  const [only] = plugs;
  if (only === undefined || plugs.length > 1 || !ethernetName.test(networkInterface)) return null;
  return schemeOf(only.port) === schemeOf(networkInterface) ? null : only.cable;
}

/** `et` for the kernel's names, and `en` for those of systemd. */
function schemeOf(name: string): string {
  return name.slice(0, 2);
}
