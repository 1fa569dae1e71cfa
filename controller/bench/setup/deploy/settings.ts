/** Applies the settings of a bench's file to the `board.yaml` of a board that already runs. */

import { isDeepStrictEqual } from "node:util";
import { parseDocument } from "yaml";
import { defaultDataFolder, defaultTiming } from "../../../../device/board/configuration/configuration-schema.ts";
import {
  defaultConfigurationPath,
  parseBoardConfiguration,
} from "../../../../device/board/configuration/read-configuration.ts";
import { messageOf } from "../../../../device/errors.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { onAllInterfaces } from "../../protocol-ports.ts";
import { settingsOf } from "../cards/bench-settings.ts";

/**
 * Returns the text with the bench's timing, and with the quota, the ports and the replication that it names; the same text if
 * it has them already. Comments, all other settings, and the `host` and `listeners` of an open port stay. A new port listens
 * on all interfaces only if the board has keys.
 *
 * @throws {BenchFailure} if the text is not YAML
 */
export function withSettingsOf(bench: Bench, text: string): string {
  const document = parseDocument(text);
  const [error] = document.errors;
  if (error !== undefined) throw new BenchFailure(`Its board.yaml cannot be read: ${error.message}`);
  const before: Readonly<Record<string, unknown>> | null = document.toJS();
  const hasKeys = (document.get("keys") ?? null) !== null;
  const { timing, quotaMegabytes, ports, raft } = settingsOf(bench, (protocol) => {
    const host = document.getIn([protocol.name, "host"]);
    if (typeof host === "string") return { host, port: protocol.port };
    return hasKeys ? onAllInterfaces(protocol) : { host: "127.0.0.1", port: protocol.port };
  });
  if (!isDeepStrictEqual(timing, before?.["timing"] ?? defaultTiming))
    document.set("timing", document.createNode(timing));
  if (quotaMegabytes !== undefined) document.set("quotaMegabytes", quotaMegabytes);
  for (const [name, port] of Object.entries(ports)) {
    const listeners = document.getIn([name, "listeners"]);
    document.set(name, document.createNode({ ...port, listeners }));
  }
  for (const [name, choice] of Object.entries(bench.protocols ?? {})) {
    if (choice === null && (document.get(name) ?? null) !== null) document.delete(name);
  }
  // A board that pushes gets no such key, which older versions would refuse.
  const replication = raft?.replication;
  if (replication === "pull") document.setIn(["raft", "replication"], replication);
  else if (replication === "push" && document.hasIn(["raft", "replication"]))
    document.deleteIn(["raft", "replication"]);
  return isDeepStrictEqual(document.toJS(), before) ? text : document.toString({ lineWidth: 0 });
}

/** The top-level keys in which two texts of a `board.yaml` differ. */
export function changedKeys(text: string, next: string): readonly string[] {
  const [before, after] = [text, next].map(
    (each): Readonly<Record<string, unknown>> => parseDocument(each).toJS() ?? {},
  );
  return Object.keys({ ...before, ...after }).filter((key) => !isDeepStrictEqual(before?.[key], after?.[key]));
}

/** Why a board must not restart with the second text of its `board.yaml` instead of the first; `null` if it may. */
export function whyNotChange(text: string, next: string): string | null {
  try {
    const [before, after] = [text, next].map((each) => parseBoardConfiguration(each, defaultConfigurationPath, {}));
    // A leader's lease relies on the election timeout of its followers.
    if (after?.raft.leaseReads !== true || isDeepStrictEqual(before?.timing, after.timing)) return null;
    return 'Its timing cannot change while it has "leaseReads", since a read could be stale. Switch that off on all boards first.';
  } catch (error) {
    return `It would not start with the settings of the bench's file: ${messageOf(error)}`;
  }
}

/** The data folder that a `board.yaml` names, or the default. */
export function dataFolderIn(text: string): string {
  const data = parseDocument(text).get("data");
  return typeof data === "string" ? data : defaultDataFolder;
}
