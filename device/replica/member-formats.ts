/** Which formats a cluster may use while its members run different releases: see `docs/reference/formats.md`. */

import { identityFormat } from "../cluster-identity.ts";
import type { MachineHost } from "../machine/host.ts";
import { Tree } from "../machine/tree/tree.ts";
import type { Raft } from "../raft/index.ts";
import type { Storage } from "../storage/index.ts";
import { boardsOf } from "../transport/message-codec.ts";
import type { ReplicaSettings } from "./settings.ts";

/** One board's knowledge of the members' formats. */
export type MemberFormats = {
  /** The newest format in this data directory. Its further use shuts out no member that could follow so far. */
  inUse(): number;
  /** The newest format that every member is known to read, or has to read already. */
  common(): number;
};

/** Combines the data directory's label with what the members have reported during this boot. */
export function memberFormatsOf(
  raft: Raft,
  storage: Storage,
  machines: MachineHost,
  { board, wire, memberRules }: ReplicaSettings,
): MemberFormats {
  const inUse = (): number => {
    // The first leader bootstraps the cluster with its own release, even in a directory that an earlier one has prepared.
    if (raft.role === "leader" && raft.lastIndex === 1) return Math.max(storage.label, identityFormat);
    // Format 2, which added the tree, has no label of its own.
    const tree = machines.machines.get("tree");
    return Math.max(storage.label, tree instanceof Tree && tree.lastZxid > 0 ? 2 : 1);
  };
  const common = (): number => {
    if (wire.formatOf === undefined) return Number.POSITIVE_INFINITY;
    const others = boardsOf(raft.configuration).filter((other) => other !== board);
    return Math.min(...others.map((other) => memberRules.formatOfMember(wire.formatOf?.(other), inUse())));
  };
  return { inUse, common };
}
