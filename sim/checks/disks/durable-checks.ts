/**
 * Compares what a board takes for durable with what a power cut would leave of its disk. Real power cuts are too rare to hit
 * each short window between two operations.
 */

import { identityFormat, settledIdOf } from "../../../device/cluster-identity.ts";
import { createRandom } from "../../../device/random.ts";
import type { Replica } from "../../../device/replica/replica.ts";
import { bootFile, decodeBootRecord } from "../../../device/storage/boot-record.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import type { AllDisks, DiskCheck } from "../../cluster/world-settings.ts";
import type { BrokenInvariant } from "../violation.ts";
import { type Contents, DiskCopy, type Start } from "./disk-copy.ts";
import { contentOf } from "./stored-files.ts";

/** Creates the check for the end of each disk operation. It takes no virtual time and no random numbers of the run. */
export function createDurableChecks(seed: number, drawsIdentity: boolean): DiskCheck {
  const random = createRandom(seed).fork("durable checks");
  const operations = new WeakMap<Replica, number>();
  let isBootstrapped = !drawsIdentity;
  return (board, world) => {
    const { replica } = board;
    if (!replica?.raft || world.lostDisks.hasAnyOf(board.name)) return null;
    if (!isBootstrapped && replica.founding !== null) {
      isBootstrapped = true;
      return checkIdentity(replica.founding, world);
    }
    // Most of the rare operations follow a start, and the disk grows afterwards.
    const count = (operations.get(replica) ?? 0) + 1;
    operations.set(replica, count);
    if (isBootstrapped && !random.chance(1, 8 + count)) return null;
    const files = board.disk.durableContent();
    const start = startOn(files, board, world);
    if (start.verdict !== "opens" || start.contents === null) return doesNotOpen(start);
    const boot = decodeBootRecord(contentOf(new Map(files), bootFile));
    const lacksLabel = drawsIdentity && boot.kind === "valid" && boot.label < identityFormat;
    const missing = whatIsMissing(replica, start.contents, lacksLabel);
    if (missing === null) return null;
    return { invariant: "a board knows what is on its disk", detail: `a power cut now would lose ${missing}` };
  };
}

/** Checks a disk before a start. Otherwise a board that damages its own disk would rejoin, and the run would go on. */
export function checkOpens(board: SimBoard, world: AllDisks): BrokenInvariant | null {
  if (board.boots === 0 || world.lostDisks.hasAnyOf(board.name)) return null;
  const start = startOn(board.disk.content(), board, world);
  return start.verdict === "opens" ? null : doesNotOpen(start);
}

function whatIsMissing({ raft, guard, founding }: Replica, found: Contents, lacksLabel: boolean): string | null {
  const lastIndex = found.entries.at(-1)?.index ?? found.snapshot?.index ?? 0;
  if (lastIndex < (raft?.durableIndex ?? 0)) return `the entries after ${lastIndex}`;
  if (found.progress < (guard?.stamp.saved ?? 0)) return "progress that it reports to other boards";
  if (founding !== null && founding !== settledIdOf(found.founding)) return "the settled identity";
  if (found.founding === null) return lastIndex > 0 ? "the identity, but not the entries that came with it" : null;
  return lacksLabel ? "the label that keeps earlier releases from its identity" : null;
}

/** The first settled identity must reach every later leader. A harmed disk may have had it. */
function checkIdentity(id: string, world: AllDisks): BrokenInvariant | null {
  const holders = world.boards.filter(
    (board) =>
      world.lostDisks.hasAnyOf(board.name) ||
      startOn(board.disk.durableContent(), board, world).contents?.founding?.id === id,
  );
  if (2 * holders.length > world.boards.length) return null;
  const detail = `it is only on ${holders.map(({ name }) => name).join(" and ")}`;
  return { invariant: "a settled identity is on a majority of the disks", detail };
}

function startOn(files: ReadonlyMap<string, Uint8Array>, { name }: SimBoard, { bench }: AllDisks): Start {
  return new DiskCopy(files).start({ cluster: bench.cluster, board: name }, false);
}

function doesNotOpen({ verdict, reason }: Start): BrokenInvariant {
  return { invariant: "an unharmed disk opens", detail: `the result is "${verdict}". ${reason}`.trimEnd() };
}
