/** The simulator's code for ports and their connections. Services bring it along, so a world without them loads none of it. */

import type { Random } from "../../device/random.ts";
import { BoardPorts } from "../cluster/board-ports.ts";
import type { Fingerprint } from "../kernel/fingerprint.ts";
import type { EventQueue } from "../kernel/queue.ts";
import { defaultNetworkOptions, type NetworkOptions } from "../network/network-types.ts";
import { Stream, type StreamNetwork } from "../network/streams.ts";

/** The code that a world with ports needs. */
export const tcp = { BoardPorts, Stream, networkOf };

/** What `SimService.tcp` must be. */
export type Tcp = typeof tcp;

function networkOf(
  world: { readonly queue: EventQueue; readonly network: { connects: StreamNetwork["reaches"] } },
  options: Partial<NetworkOptions> | undefined,
  fingerprint: Fingerprint,
  random: Random,
): StreamNetwork {
  const { hopUsMin, hopUsMax } = { ...defaultNetworkOptions, ...options };
  return {
    queue: world.queue,
    random: random.fork("network"),
    hopUsMin,
    hopUsMax,
    reaches: (from, to) => world.network.connects(from, to),
    arrived(stream, bytes) {
      fingerprint.mixNumber(world.queue.nowUs);
      fingerprint.mixNumber(stream * 1_048_576 + bytes);
    },
  };
}
