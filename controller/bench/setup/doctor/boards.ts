/** Judges the boards: their role, version, link and clock. */

import { sessionLimits } from "../../../../device/machine/sessions.ts";
import type { BoardStatus, FlightRecord } from "../../../../device/transport/envelope.ts";
import { boardOf } from "../../../../device/transport/message-codec.ts";
import { benchCommand, rackCommand } from "../../../base/advice.ts";
import { listed, megabytesOf } from "../../../base/words.ts";
import { leaderOf } from "../../cluster/agreement.ts";
import type { BoardRow } from "../../cluster/board-table.ts";
import { type Problem, problemsOf, refusedByBroker } from "../../cluster/problems.ts";
import { mixedReplication } from "../../cluster/replication.ts";
import { judgeExpiry } from "./expiry.ts";
import { type Finding, ok, unchecked, warning, wrong } from "./finding.ts";
import { judgeLink } from "./links.ts";
import { judgeSupply, type UnderVoltageTime } from "./systems.ts";

/** What the brokers and a board report. `clock` is `null` if the board does not answer. */
export type BoardReport = Pick<BoardRow, "board" | "presence" | "status" | "failure" | "hasOtherKeys"> & {
  readonly clock: ClockDifference | null;
  /** How often its link was briefly down in the last hour. */
  readonly linkDrops: number;
  /** By its flight recorder, which needs no SSH. Both are missing if it does not answer. */
  readonly underVoltage?: UnderVoltageTime;
  readonly records?: readonly FlightRecord[];
};

/** A board's clocks, compared with this machine's. */
export type ClockDifference = {
  /** The time since its program started. */
  readonly upMs: number;
  /** How far its wall clock is ahead, within the uncertainty. */
  readonly aheadMs: number;
  readonly uncertaintyMs: number;
};

/** A smaller difference is not reported. */
const aheadMsMax = 1_000;
/** From this difference on, clients notice wrong times. */
const noticedMs = 60_000;
/** A board that started less than this ago may be restarting repeatedly. */
const youngMs = 30_000;
/** From this share of the quota on, the cluster is nearly full. */
const nearlyFull = 0.8;
/** The version of a program that was not bundled. */
const withoutVersion = "unbundled";

/** How a board runs: as a service on its own machine, or as a process that was started by hand. */
export type BoardPlace = "service" | "process";

/** Judges one board. @param ours the version of Adrift on this machine */
export function judgeBoard(report: BoardReport, ours: string, place: BoardPlace): readonly Finding[] {
  const { board, presence, status, clock } = report;
  if (report.hasOtherKeys) return problemsOf([report]).map(judgeProblem);
  if (presence === "unknown") {
    const cure =
      place === "service"
        ? "Is it switched on, and was its card written for this cluster? Its serial console shows more."
        : `Was it started, and for this cluster? ${logOf(place)}`;
    return [wrong(board, "no broker has ever reported it", `${cure} ${refusedByBroker}`)];
  }
  if (presence === "offline") {
    if (report.failure !== undefined) return problemsOf([report]).map(judgeProblem);
    const cure =
      place === "service"
        ? "Switch it on and check its cable. Then over SSH: systemctl status adrift, journalctl -u adrift."
        : `Start it again. ${logOf(place)}`;
    return [wrong(board, "it is offline", cure)];
  }
  if (clock === null) {
    const cure = `Try again. ${logOf(place)}`;
    return [wrong(board, "it is connected to a broker, but does not answer", cure)];
  }
  const findings = [
    ...roleFindings(board, status, place),
    ...versionFindings(board, status, ours),
    ...restartFindings(board, clock, place),
    ...judgeSupply(board, report.underVoltage ?? null),
    ...judgeExpiry(board, "board", status?.keysExpireAtMs),
    ...(place === "service" ? judgeLink(board, report.linkDrops) : []),
  ];
  if (place === "service" && report.records?.length === 0) {
    findings.push(unchecked(board, "it sent no flight records, which would show a flapping link", "Try again."));
  }
  if (status?.carrier === false) {
    const cure = "Check the plug. The board is reached by another interface.";
    findings.push(warning(board, "its network interface has no carrier", cure));
  }
  return findings.length > 0 ? findings : [ok(board, `online (version ${status?.version ?? "unknown"})`)];
}

/** Judges the boards as a cluster: versions, leader and clocks. */
export function judgeCluster(reports: readonly BoardReport[]): readonly Finding[] {
  const answering = reports.filter(({ clock }) => clock !== null);
  if (answering.length === 0) return [];
  const findings: Finding[] = [];
  const versions = new Set(answering.map(({ status }) => status?.version));
  if (versions.size > 1) {
    const each = answering.map(({ board, status }) => `${board} ${status?.version}`);
    const cure = `Bring all to one version: "${benchCommand("deploy")}".`;
    findings.push(warning("versions", `boards run different ones (${listed(each)})`, cure));
  }
  const mixed = mixedReplication(answering.flatMap(({ status }) => status ?? []));
  if (mixed !== null) findings.push(wrong("replication", mixed.what, mixed.cure));
  const statuses = new Map(answering.flatMap(({ board, status }) => (status === null ? [] : [[board, status]])));
  const withOtherKeys = reports.filter(({ hasOtherKeys }) => hasOtherKeys);
  const problems = problemsOf([...answering, ...withOtherKeys], rackCommand);
  // `judgeBoard` reports the other keys themselves.
  findings.push(...problems.filter(({ kind }) => kind !== "otherKeys").map(judgeProblem));
  const leader = leaderOf(statuses);
  if (leader === null) {
    const cure = `More than half of the voters must reach each other: see the boards and brokers, and "${rackCommand("status")}".`;
    const what =
      withOtherKeys.length > 0 ? "no board with these keys leads" : "no board leads, so nothing can be written";
    findings.push(wrong("leader", what, cure));
  } else {
    findings.push(ok("leader", `${boardOf(leader.member)}, term ${leader.term}`), ...quotaFindings(leader, answering));
  }
  return [...findings, ...clockFindings(answering)];
}

/** What an operator has chosen, or a client has caused, is only a warning. */
export function judgeProblem({ board, kind, what, cure }: Problem): Finding {
  return (kind === "removed" || kind === "demoted" || kind === "closed" ? warning : wrong)(board, what, cure);
}

/** Boards do not publish their flush times over MQTT. */
export function cardsUnchecked(): Finding {
  return unchecked(
    "cards",
    "their flush times are published only on the boards themselves",
    'Set "metricsPort: 9464" in a board\'s board.yaml; then there: wget -qO- 127.0.0.1:9464/metrics | grep adrift_flush_seconds',
  );
}

/** Where its log is. Boards of `adrift up` run on this machine, without a service. */
function logOf(place: BoardPlace): string {
  return place === "service"
    ? "Its log (over SSH: journalctl -u adrift) shows why."
    : "Its log shows why: see the output of its process, or DIR/logs for a local bench with --data DIR.";
}

/** Judges the state by the leader's numbers, since the leader applies the quota. */
function quotaFindings({ space }: BoardStatus, reports: readonly BoardReport[]): Finding[] {
  if (space === undefined) return [];
  const { stateBytes, quotaBytes } = space;
  const used = `${megabytesOf(stateBytes, quotaBytes)} are used`;
  if (stateBytes < nearlyFull * quotaBytes) return [ok("quota", used)];
  const smallest = reports
    .filter(({ status }) => status?.space?.ownQuotaBytes === quotaBytes)
    .map(({ board }) => board);
  const where = smallest.length === 0 ? "the smallest board" : listed(smallest);
  const cure = `Delete data, or raise "quotaMegabytes" for ${where} as far as the memory allows.`;
  return [warning("quota", `${used}, and writes that need more are refused`, cure)];
}

function roleFindings(board: string, status: BoardStatus | null, place: BoardPlace): Finding[] {
  switch (status?.role) {
    case "stopped": {
      const cure = `${logOf(place)} Save the log and the flight recorder before you restart it.`;
      return [wrong(board, "it detected an impossible state, and has stopped", cure)];
    }
    case "opening":
      if (status.damage !== undefined) return [warning(board, "its log is damaged", logOf(place))];
      return [
        warning(board, "it is still loading its data", "Wait. If this does not end, its disk is slow or broken."),
      ];
    case "joining": {
      const cure = "A leader admits it, so check that there is one. If an operator removed the board, add it again.";
      return [
        warning(
          board,
          "it is not a member, because its data directory is empty or it was removed. It asks to join",
          cure,
        ),
      ];
    }
    default:
      return [];
  }
}

function versionFindings(board: string, status: BoardStatus | null, ours: string): Finding[] {
  const theirs = status?.version ?? withoutVersion;
  const cure = `Update it with "${benchCommand("deploy")}".`;
  if (theirs === ours || theirs === withoutVersion) return [];
  return [warning(board, `it runs version ${theirs}, and this machine ${ours}`, cure)];
}

function restartFindings(board: string, { upMs }: ClockDifference, place: BoardPlace): Finding[] {
  if (upMs >= youngMs) return [];
  const what = `it started less than ${youngMs / 1_000} s ago`;
  return [warning(board, what, `Check again, as it may be restarting repeatedly. ${logOf(place)}`)];
}

/**
 * A board that has not taken the controller's time lacks the time for which it was off. Raft, runs and times to live use
 * monotonic clocks. But absolute times come from the wall clock of a leader, so they jump at a failover if the boards
 * differ, and a key whose absolute expiry has passed on a clock that is ahead is gone at once.
 */
function clockFindings(reports: readonly BoardReport[]): Finding[] {
  const clocks = reports.flatMap(({ board, clock }) => (clock === null ? [] : [{ board, ...clock }]));
  if (clocks.every(({ aheadMs, uncertaintyMs }) => Math.abs(aheadMs) - uncertaintyMs <= aheadMsMax)) return [];
  const earliest = clocks.reduce((one, other) => (other.aheadMs < one.aheadMs ? other : one));
  const latest = clocks.reduce((one, other) => (other.aheadMs > one.aheadMs ? other : one));
  const furthest = latest.aheadMs > -earliest.aheadMs ? "ahead of" : "behind";
  const most = lengthOf(Math.max(latest.aheadMs, -earliest.aheadMs));
  const spreadMs = latest.aheadMs - earliest.aheadMs;
  const harm = "absolute expiry times in the cache (EXAT, EXPIREAT) and the timestamps that boards give to records";
  if (Math.max(spreadMs, latest.aheadMs) < noticedMs) {
    const shifted = -earliest.aheadMs < noticedMs ? "" : `; it shifts ${harm}`;
    return [ok("clocks", `up to ${most} ${furthest} this machine's, which runs allow for${shifted}`)];
  }
  const [other, byMs] = spreadMs < noticedMs ? ["this machine", latest.aheadMs] : [earliest.board, spreadMs];
  const sessions = spreadMs > sessionLimits.timeToLiveMs ? " After a failover, clients may need new sessions." : "";
  const advice = `This shifts ${harm}, but no time to live (EX).${sessions} Check the time on this machine and on the boards.`;
  return [warning("clocks", `that of ${latest.board} is ${lengthOf(byMs)} ahead of that of ${other}`, advice)];
}

function lengthOf(ms: number): string {
  if (ms < 120_000) return `${(ms / 1_000).toFixed(1)} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  return ms < 172_800_000 ? `${Math.round(ms / 3_600_000)} h` : `${Math.round(ms / 86_400_000)} days`;
}
