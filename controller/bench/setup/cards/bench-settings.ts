/** The settings that a rack's board gets from `bench.yaml`, both on a new card and by `adrift deploy`. */

import type { BoardConfiguration } from "../../../../device/board/configuration/configuration.ts";
import type { ListenAddress, PortsConfiguration } from "../../../../device/board/configuration/enabled-ports.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import { configurePorts, onAllInterfaces, type ServedProtocol } from "../../protocol-ports.ts";

/** Parts of `board.yaml`. `undefined`: the bench's file does not name it. */
export type BenchSettings = Pick<BoardConfiguration, "timing" | "quotaMegabytes"> & {
  readonly raft: Bench["raft"];
  readonly ports: PortsConfiguration;
};

/** @param addressOf where a port listens */
export function settingsOf(
  bench: Bench,
  addressOf: (protocol: ServedProtocol) => ListenAddress = onAllInterfaces,
): BenchSettings {
  const { timing, quotaMegabytes, raft } = bench;
  return { timing, quotaMegabytes, raft, ports: configurePorts(bench, addressOf) };
}
