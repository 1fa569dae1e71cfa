/** Checks that this computer supports a netns bench, before anything is created. */

import { BenchFailure } from "../../bench.ts";
import { requirePrograms } from "../system-limits.ts";

/** @throws {BenchFailure} with what is missing, and what to do */
export function checkRequirements(): void {
  if (process.platform !== "linux") {
    throw new BenchFailure("A netns bench needs Linux, for its network namespaces. Use a local bench: --bench local.");
  }
  if (process.getuid?.() !== 0) {
    throw new BenchFailure(
      "Only root can create network namespaces. Run the same command with sudo, or use a local bench: --bench local.",
    );
  }
  requirePrograms("netns", { ip: "iproute2", nsenter: "util-linux", snmpd: "snmpd" });
}
