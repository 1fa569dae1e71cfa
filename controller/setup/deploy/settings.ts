/** Applies the `protocols` and the `raft` of a bench's file to the `board.yaml` of a board that already runs. */

import { isDeepStrictEqual } from "node:util";
import { parseDocument } from "yaml";
import { defaultDataFolder } from "../../../device/board/configuration/configuration-schema.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../bench.ts";
import { configurePorts, onAllInterfaces } from "../../benches/protocol-ports.ts";

/**
 * Returns the text with the ports and the replication that the bench names; the same text if it has them already. Comments, all other
 * settings, and the `host` and `listeners` of an open port stay. A new port listens on all interfaces only if the board
 * has keys.
 *
 * @throws {BenchFailure} if the text is not YAML
 */
export function withSettingsOf(bench: Bench, text: string): string {
  const document = parseDocument(text);
  const [error] = document.errors;
  if (error !== undefined) throw new BenchFailure(`Its board.yaml cannot be read: ${error.message}`);
  const before: unknown = document.toJS();
  const hasKeys = (document.get("keys") ?? null) !== null;
  const ports = configurePorts(bench, (protocol) => {
    const host = document.getIn([protocol.name, "host"]);
    if (typeof host === "string") return { host, port: protocol.port };
    return hasKeys ? onAllInterfaces(protocol) : { host: "127.0.0.1", port: protocol.port };
  });
  for (const [name, port] of Object.entries(ports)) {
    const listeners = document.getIn([name, "listeners"]);
    document.set(name, document.createNode({ ...port, listeners }));
  }
  for (const [name, choice] of Object.entries(bench.protocols ?? {})) {
    if (choice === null && (document.get(name) ?? null) !== null) document.delete(name);
  }
  // A board that pushes gets no such key, which older versions would refuse.
  const replication = bench.raft?.replication;
  if (replication === "pull") document.setIn(["raft", "replication"], replication);
  else if (replication === "push" && document.hasIn(["raft", "replication"]))
    document.deleteIn(["raft", "replication"]);
  return isDeepStrictEqual(document.toJS(), before) ? text : document.toString({ lineWidth: 0 });
}

/** The data folder that a `board.yaml` names, or the default. */
export function dataFolderIn(text: string): string {
  const data = parseDocument(text).get("data");
  return typeof data === "string" ? data : defaultDataFolder;
}
