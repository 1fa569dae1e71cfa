/** Finds the named machines whose data must not take part in the cluster: it is unknown, another cluster's, outdated or a copy. */

import { asideName } from "../../../../../device/board/disk/data-folder.ts";
import { isOfOtherCluster, settledIdOf } from "../../../../../device/cluster-identity.ts";
import { commandWith } from "../../../../base/advice.ts";
import { isInAgreement, leaderOf } from "../../../cluster/agreement.ts";
import { isSameAuthority } from "../../../keys/authority-id.ts";
import { boardOnDisk, dataPath, type Installation, noData } from "../machines/installation.ts";
import type { Machine } from "../machines/machine.ts";
import { hasHostKeyOf, type Observed, type ObservedCluster } from "./observed.ts";
import { refuse } from "./obstacles.ts";

/** What is wrong with a machine's data. */
export type Misfit = {
  /** `otherKeys`: only its keys are wrong. `foreign`: its board may be running for another cluster. */
  readonly kind: "unreadable" | "foreign" | "otherKeys" | "outdated" | "copy";
  readonly what: string;
  /** How to keep using the data, if there is a way. */
  readonly cure?: string;
};

/** The machines whose data is set aside, by their identities, each with the sentence for the plan; `null` for an empty log. */
export type SetAside = ReadonlyMap<string, string | null>;

/** `takesOver`: other keys than the folder's are accepted. */
type Options = { readonly takesOver: boolean; readonly maySetAside: boolean };

const inOwnFolder = "Run this command in that cluster's folder, or in an empty one with --new-keys.";

/** Returns the machines as they will be when the data of all misfits is set aside. @throws {UserError} unless it may be */
export function settleMisfits<M extends Machine>(
  observed: Observed<M>,
  { takesOver, maySetAside }: Options,
): { readonly observed: Observed<M>; readonly asides: SetAside } {
  const obstacles: string[] = [];
  const asides = new Map<string, string | null>();
  const machines = observed.machines.map((machine) => {
    const { login, identity, hasEntries } = machine;
    const misfit = misfitOf(machine, observed, takesOver);
    if (misfit === null) return machine;
    // A copy whose data was moved away by hand starts an empty log under its old name.
    const isEmpty = !hasEntries && (misfit.kind === "copy" || misfit.kind === "outdated");
    const hindrance = whyNotSetAside(machine, misfit, observed);
    if (isEmpty) asides.set(identity, null);
    else if (maySetAside && hindrance === null) {
      asides.set(
        identity,
        `${login}: ${misfit.what} That data leaves the service, and moves to ${dataPath}/${asideName}/.`,
      );
    } else {
      const option = hindrance ?? "To adopt it without that data, which is kept on its disk, add --set-aside.";
      obstacles.push([`${login}: ${misfit.what}`, misfit.cure, option].filter(Boolean).join(" "));
    }
    return { ...machine, ...noData };
  });
  refuse(obstacles);
  return { observed: { ...observed, machines }, asides };
}

/** @param takesOver whether other keys than the folder's are accepted */
export function misfitOf(machine: Machine, observed: Observed, takesOver: boolean): Misfit | null {
  const { data, unreadable, owner, authority } = machine;
  if (data === "none") return null;
  if (unreadable !== null) {
    const cure = "Repair it, or use the version of Adrift that ran there last.";
    return { kind: "unreadable", what: `It is unknown which cluster its data belongs to (${unreadable}).`, cure };
  }
  const foreign = (which: string): string =>
    `It has the data of another cluster (${owner?.cluster ?? "of unknown name"}${which}).`;
  if (owner !== null && owner.cluster !== observed.bench.cluster) {
    return { kind: "foreign", what: foreign(""), cure: inOwnFolder };
  }
  const reference = referenceThatDiffers(machine, observed);
  if (reference !== null) {
    const origin =
      machine.founding?.lineage === undefined ? "which is not" : "which was restored or recovered apart from";
    return { kind: "foreign", what: foreign(`, ${origin} ${reference}`) };
  }
  const surplus = surplusData(machine, observed);
  if (surplus !== null || isSameAuthority(authority, observed.authority)) return surplus;
  const isOurs = isOfRunningCluster(machine, observed);
  if (takesOver) {
    if (isOurs || mayBeOurs(machine, observed)) return null;
    return { kind: "foreign", what: foreign(", not this folder's"), cure: inOwnFolder };
  }
  if (isOurs) return { kind: "otherKeys", what: "It has this cluster's data, but other keys than this folder." };
  const cure = "Run this command in that cluster's folder. If its keys are lost, add --new-keys, which keeps the data.";
  return { kind: "foreign", what: foreign(", whose keys are not in this folder"), cure };
}

/** Whether a board is on another machine than this one: at its address in the bench's file, or in the process that reports. */
export function runsElsewhere(machine: Installation, board: string, cluster: ObservedCluster): boolean {
  const resident = cluster.residents.get(board);
  const reporting = cluster.boots.get(board);
  if (resident?.identity === machine.identity) {
    // A copy may have taken the address. Without one, another boot number is that of a restart.
    const hasCopy = cluster.statuses.get(board)?.copies !== undefined;
    return hasCopy && reporting !== undefined && reporting !== resident.boot;
  }
  const isAtAddress = resident !== undefined && resident.data !== "none";
  if (reporting === undefined) return isAtAddress;
  return reporting !== machine.boot || (isAtAddress && reporting === resident.boot);
}

function whyNotSetAside({ login, settings, owner }: Machine, { kind }: Misfit, { cluster }: Observed): string | null {
  if (kind === "otherKeys") return "To give it this folder's keys, add --new-keys.";
  if (cluster.survey === null)
    return "No board of this folder's cluster leads, so keep that data: it may be the only copy.";
  const isReplaced = cluster.statuses.get(owner?.board ?? "")?.replacedBy !== undefined;
  if (kind !== "foreign" || settings === null || isReplaced) return null;
  const removal = commandWith(["adopt", "--remove", login], {});
  return `To take the machine from that cluster, run "${removal}", and then this command with --set-aside.`;
}

/** Many clusters have the same name, so the data is compared with the running cluster, or else with all other known data. */
function referenceThatDiffers(machine: Machine, { machines, cluster, authority }: Observed): string | null {
  const { founding } = machine;
  const leader = leaderOf(cluster.statuses);
  if (leader !== null) {
    const { founding: id = null } = leader;
    const running = [...cluster.residents.values()].find((each) => id !== null && each.founding?.id === id);
    const differs = isOfOtherCluster(founding, id) || (running !== undefined && isOlderThan(machine, running));
    return differs ? "the running one" : null;
  }
  for (const [board, status] of cluster.statuses) {
    const isWitness = status.founding !== undefined && status.replacedBy === undefined;
    if (isWitness && isOfOtherCluster(founding, status.founding ?? null)) return `that of ${board}`;
  }
  for (const [board, resident] of cluster.residents) {
    const isWitness = cluster.statuses.get(board)?.replacedBy === undefined;
    if (isWitness && areOfOtherClusters(machine, resident)) return `that of ${board}`;
  }
  const earlier = machines.slice(0, machines.indexOf(machine)).filter(({ data }) => data !== "none");
  const stranger = earlier.find((other) => {
    if (areOfOtherClusters(machine, other)) return true;
    if (settledIdOf(founding) !== null && settledIdOf(other.founding) !== null) return false;
    // During a renewal, some boards have the folder's keys, and all others the former ones.
    const isRenewed = [machine, other].some((each) => isSameAuthority(each.authority, authority));
    return !isRenewed && !isSameAuthority(machine.authority, other.authority);
  });
  return stranger === undefined ? null : `that of ${stranger.login}`;
}

function areOfOtherClusters(one: Installation, other: Installation): boolean {
  const id = settledIdOf(other.founding);
  return (id !== null && isOfOtherCluster(one.founding, id)) || isOlderThan(one, other) || isOlderThan(other, one);
}

/** Whether one log is from before identities, and the cluster of the other has had one from its start. */
function isOlderThan(one: Installation, other: Installation): boolean {
  const lacksIdentity = one.hasEntries && one.unreadable === null && one.founding === null;
  return lacksIdentity && isOfOtherCluster(other.founding, null);
}

/** Data of this cluster whose board is on another machine. */
function surplusData(machine: Machine, { bench, cluster }: Observed): Misfit | null {
  const board = boardOnDisk(machine);
  if (board === null) return null;
  const member = isInAgreement(board, cluster.statuses) ? cluster.statuses.get(board)?.member : undefined;
  if (machine.owner !== null && member !== undefined && member !== machine.owner.member) {
    return { kind: "outdated", what: `It has earlier data of ${board}, which another machine has replaced.` };
  }
  if (!runsElsewhere(machine, board, cluster)) return null;
  const isAtAddress = (cluster.residents.get(board)?.identity ?? machine.identity) !== machine.identity;
  const place = isAtAddress
    ? `is still at ${bench.boards.find(({ name }) => name === board)?.address}`
    : "runs on another machine";
  return { kind: "copy", what: `Its data is a copy of that of ${board}, which ${place}.` };
}

function isOfRunningCluster({ founding }: Machine, { cluster }: Observed): boolean {
  return founding !== null && founding.id === leaderOf(cluster.statuses)?.founding;
}

/** Whether a machine with other keys is a board of the bench that no other machine is recorded as. */
function mayBeOurs(machine: Machine, observed: Observed): boolean {
  const board = boardOnDisk(machine) ?? "";
  return observed.hostKeys.get(board)?.length === 0 || hasHostKeyOf(machine, board, observed);
}
