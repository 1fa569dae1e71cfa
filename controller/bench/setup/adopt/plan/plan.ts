/**
 * The plan that makes a cluster match the named machines. It is a pure function of what was observed, and keeps no memory of
 * earlier attempts: a board is what its disk says, and its address, keys and membership are brought in line with that. So after an
 * interruption, the same command observes what is left to do, and plans that.
 *
 * Invariants: data stays with its board and its cluster. No step deletes any, a machine is installed as another board only after
 * its data is set aside, and no board gets a second log with a vote. A cluster that has a quorum keeps it, so no machine is adopted
 * whose cluster is another one, or unknown. All that the user gives up is in `losses`.
 */

import { printable } from "../../../../../device/printable.ts";
import { type ClusterState, canGo } from "../../../../../device/removal/index.ts";
import { isTooOld } from "../../../../../device/transport/releases.ts";
import { rackCommand } from "../../../../base/advice.ts";
import { listed } from "../../../../base/words.ts";
import { leaderOf } from "../../../cluster/agreement.ts";
import { otherKeysAdvice } from "../../../cluster/other-keys.ts";
import { clusterStateOf } from "../../../cluster/redundancy.ts";
import { replicationIn } from "../../../cluster/replication.ts";
import type { Machine } from "../machines/machine.ts";
import { closedPorts, downgrades, listChanges } from "./changes.ts";
import { type Draft, movedBoards, replacedBoards } from "./draft.ts";
import { planNewKeys } from "./key-plan.ts";
import { benchWith, matchBoards, unmeantReplacements } from "./matching.ts";
import { type SetAside, settleMisfits } from "./misfits.ts";
import { type Bootstrap, memberIdOf, membersOf, type Observed } from "./observed.ts";
import { dataObstacles, refuse, systemObstacles } from "./obstacles.ts";
import { checkQuota } from "./quota.ts";
import { absentBoards, addressNotes, lostRecords, risksOfCopies, sharedHostNames, whyNoVotes } from "./remarks.ts";
import { checkRivals } from "./rivals.ts";
import {
  type Adoption,
  inTurns,
  type Plan,
  type Restart,
  type RestartStep,
  restartNotes,
  type Step,
  withRoster,
} from "./steps.ts";

/** The options that widen what a plan may do. */
export type Permissions = {
  readonly found?: true;
  readonly replace?: true;
  readonly newKeys?: true;
  readonly setAside?: true;
};

/** @throws {UserError} with the obstacles on all machines */
export function planAdoption<M extends Machine>(
  given: Observed<M>,
  bootstrap: Bootstrap,
  permissions: Permissions,
): Plan<M> {
  const { found, replace, newKeys } = permissions;
  refuse([...given.machines.flatMap(dataObstacles), ...outdatedCluster(given)]);
  const { observed, asides } = settleMisfits(given, {
    takesOver: newKeys === true,
    maySetAside: permissions.setAside === true,
  });
  const { file } = observed;
  const matches = matchBoards(observed, bootstrap, replace === true);
  const { text, bench } = benchWith(matches, observed);
  const adoptions = [...matches].map(([board, machine]) => adoptionOf(machine, board, observed, bootstrap, asides));
  const others = membersOf(observed).all.filter((board) => !matches.has(board));
  const draft = { observed, bench, adoptions, others };
  const quota = checkQuota(draft);
  const rivals = checkRivals(draft, replace === true);
  refuse([...unfitMachines(draft), ...missingData(draft, bootstrap, found === true), ...quota.obstacles]);
  refuse(unmeantReplacements(draft, replace === true));
  const keys = newKeys ? planNewKeys(observed, matches) : null;
  if (bootstrap.hasBegun) refuse([...rivals.obstacles, ...threatsToQuorum(draft), ...unreachableMembers(draft)]);

  const misaddressed = misaddressedBoards(draft);
  // Boards with old and new keys cannot talk, so none can stand in for another.
  const serving = keys === null ? servingCluster(draft, misaddressed) : null;
  const restarts = inTurns(restartsOf(draft), serving, observed.cluster.statuses);
  const hindrance = whyNoVotes(draft, bootstrap, keys !== null);
  const boards = [...matches.keys()];

  const steps: Step<M>[] = [];
  if (text !== file.stored) steps.push({ kind: "writeBench", before: file.stored, text });
  if (keys?.createsAuthority) steps.push({ kind: "renewKeys" });
  steps.push({ kind: "createMissingKeys" });
  steps.push(...(misaddressed.length === 0 ? withStandIns(restarts) : restarts));
  steps.push({ kind: "checkLogins", boards });
  if (hindrance === null) steps.push({ kind: "admit", boards, isOptional: false });
  return {
    bench,
    steps,
    changes: listChanges(restarts, observed, bench),
    losses: [
      ...downgrades(draft),
      ...closedPorts(draft),
      ...quota.losses,
      ...rivals.losses,
      ...[...asides.values()].flatMap((loss) => loss ?? []),
      ...lostRecords(draft),
      ...risksOfCopies(draft),
      ...(keys?.losses ?? []),
    ],
    notes: [...file.amendments, ...addressNotes(draft), ...sharedHostNames(draft), ...restartNotes(restarts)],
    afterwards: [...absentBoards(draft, bootstrap), ...(hindrance === null ? [] : [hindrance])],
  };
}

function adoptionOf<M extends Machine>(
  machine: M,
  board: string,
  observed: Observed,
  bootstrap: Bootstrap,
  asides: SetAside,
): Adoption<M> {
  // The first releases keep the initial members only in board.yaml, and the folder's record may be a later guess.
  const own = machine.data === "used" ? machine.settings?.configuration.founders : undefined;
  return {
    machine,
    board,
    role: roleOf(machine, board, observed, bootstrap),
    founders: own ?? bootstrap.founders,
    setsAside: asides.has(machine.identity),
    runningCluster: observed.cluster.survey?.leader.founding ?? null,
  };
}

function roleOf({ data, owner }: Machine, board: string, observed: Observed, { missing }: Bootstrap): Adoption["role"] {
  if (data !== "used" && missing.includes(board)) return "bootstraps";
  if (!membersOf(observed).all.includes(board)) return "joins";
  const member = memberIdOf(observed.cluster, board);
  return owner === null || (member !== null && member !== owner.member) ? "replaces" : "continues";
}

/** A machine that gets this release could not follow the leader of a much older one. */
function outdatedCluster({ cluster }: Observed): readonly string[] {
  const leader = leaderOf(cluster.statuses);
  if (leader === null || !isTooOld(leader)) return [];
  return [
    `The cluster runs version ${printable(leader.version)}, which is too old to mix with this one. Run "${rackCommand("deploy")}" first.`,
  ];
}

function unfitMachines({ bench, adoptions }: Draft): readonly string[] {
  return bench.boards.flatMap((board) => {
    const machine = adoptions.find((each) => each.board === board.name)?.machine;
    return machine === undefined ? [] : systemObstacles(machine, bench, board);
  });
}

function missingData(
  { observed, bench, adoptions }: Draft,
  { founders }: Bootstrap,
  isNewCluster: boolean,
): readonly string[] {
  const isBlank = adoptions.length === bench.boards.length && adoptions.every(({ machine }) => machine.data !== "used");
  if (isNewCluster && !isBlank) {
    return ["--found needs all boards of the bench, each without data. To continue a cluster, omit it."];
  }
  const withData = [...observed.cluster.statuses].filter(([, { lastIndex }]) => lastIndex > 0).map(([board]) => board);
  if (isNewCluster && withData.length > 0) {
    return [
      `--found starts an empty cluster, but this one still runs on ${listed(withData)}. To continue it, omit --found.`,
    ];
  }
  const voters = adoptions.filter(({ machine, role }) => role === "bootstraps" || machine.data !== "none");
  if (!isBlank || 2 * voters.length > founders.length) return [];
  return ["No board has data, so there is no cluster to join. To start a new, empty one, use --found."];
}

/** Why the boards that are not named would be cut off, or left without a majority. */
function threatsToQuorum(draft: Draft): readonly string[] {
  const { observed, bench, others } = draft;
  const { statuses, survey } = observed.cluster;
  const file = observed.file.name;
  const unlisted = others.filter((board) => bench.boards.every(({ name }) => name !== board));
  if (unlisted.length > 0) {
    return [
      `${file} lacks the members ${listed(unlisted)}. Add them, or use "${rackCommand("members", "remove", "BOARD")}".`,
    ];
  }
  const replication = bench.raft?.replication ?? "push";
  const unlike = [...statuses].filter(
    ([board, status]) => others.includes(board) && replicationIn(status) !== replication,
  );
  const [[board] = []] = unlike;
  if (board !== undefined) {
    return [
      `${file} has the replication "${replication}", but ${board} uses "${replication === "push" ? "pull" : "push"}". Correct that file, or name all boards.`,
    ];
  }
  const replaced = replacedBoards(draft);
  const cluster = survey && clusterStateOf(survey.statuses, survey.topics);
  const needed = replaced.filter((each) => cluster?.up.includes(each));
  if (cluster === null || needed.length === 0 || canGo(cluster, needed).hasMajority) return [];
  return [
    `The cluster has no majority without the present data of ${listed(needed)}. First start or add other boards.`,
  ];
}

/** The members whose `board.yaml` must change, but cannot be read. A silent one can learn of new addresses later. */
function unreachableMembers(draft: Draft): readonly string[] {
  const { observed, adoptions, others } = draft;
  const { statuses, residents, otherKeys } = observed.cluster;
  const joining = adoptions.filter(({ role }) => role === "joins");
  const unread = others.filter((board) => !residents.has(board));
  return unread.flatMap((other) => {
    const status = statuses.get(other);
    const lacksBoard = joining.some(({ board }) => status?.boards?.includes(board) !== true);
    if (status !== undefined && (lacksBoard || movedBoards(draft).length > 0)) {
      return [`${other} needs the new list of boards, but the bench's SSH login does not work there. Name it too.`];
    }
    if (lacksBoard && otherKeys.includes(other)) return [otherKeysAdvice([other])];
    const cure = `Start it, or run "${rackCommand("members", "remove", other)}".`;
    return lacksBoard ? [`${other} does not answer, and must list each new board. ${cure}`] : [];
  });
}

function restartsOf<M extends Machine>({ observed, bench, adoptions, others }: Draft<M>): readonly Restart<M>[] {
  // The bench's other boards stay out, since a listed board joins by itself.
  const roster = { present: [...others, ...adoptions.map(({ board }) => board)], gone: [] };
  const outdated = others.filter((board) => {
    const text = observed.cluster.residents.get(board)?.settings.text;
    return text !== undefined && withRoster(bench, roster, text) !== text;
  });
  return [
    ...adoptions.map((adoption) => ({ kind: "install" as const, ...adoption })),
    ...outdated.map((board) => ({ kind: "configure" as const, board, roster })),
  ];
}

/** The named boards that some member does not list at their address. An interrupted attempt may have edited only the bench. */
function misaddressedBoards(draft: Draft): readonly string[] {
  const { observed, bench, adoptions, others } = draft;
  const texts = [
    ...adoptions.map(({ machine, role }) => (role === "continues" ? machine.settings?.text : undefined)),
    ...others.map((board) => observed.cluster.residents.get(board)?.settings.text),
  ].filter((text) => text !== undefined);
  const isMislisted = (board: string): boolean =>
    texts.some((text) => withRoster(bench, { present: [board], gone: [] }, text) !== text);
  return [...movedBoards(draft).map(({ board }) => board), ...adoptions.map(({ board }) => board).filter(isMislisted)];
}

/** A misaddressed board may still have its connections, but the others do not find it after its restart. */
function servingCluster(draft: Draft, misaddressed: readonly string[]): ClusterState | null {
  const { observed, bench } = draft;
  const { survey } = observed.cluster;
  // A restarted board would not follow a leader with the other replication.
  if (survey === null || replicationIn(survey.leader) !== (bench.raft?.replication ?? "push")) return null;
  const cluster = clusterStateOf(survey.statuses, survey.topics);
  const absent = [...misaddressed, ...replacedBoards(draft)];
  return { ...cluster, up: cluster.up.filter((board) => !absent.includes(board)) };
}

/** Before a restart that would pause the cluster, waits for the boards that have just started. The members must list them. */
function withStandIns<M extends Machine>(restarts: readonly RestartStep<M>[]): readonly Step<M>[] {
  const first = restarts.filter(({ turn }) => turn === "now");
  if (first.length === 0 || restarts.every(({ turn }) => turn !== "pausing")) return restarts;
  const boards = first.map(({ board }) => board);
  return [...first, { kind: "admit", boards, isOptional: true }, ...restarts.slice(first.length)];
}
