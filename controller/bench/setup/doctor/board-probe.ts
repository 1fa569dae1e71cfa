/** Asks all boards of a bench for their status, their time and the history of their links. */

import { setTimeout as sleep } from "node:timers/promises";
import type { BoardTime, FlightRecord } from "../../../../device/transport/envelope.ts";
import { readHappening } from "../../../experiment/analysis/flight-events.ts";
import { leaderOf } from "../../cluster/agreement.ts";
import { BoardClocks } from "../../cluster/clocks.ts";
import { ClusterObserver, type ClusterObserverSettings } from "../../cluster/observer.ts";
import type { BoardReport } from "./boards.ts";
import { countDrops } from "./links.ts";
import type { UnderVoltageTime } from "./systems.ts";

/** A board repeats its record of under-voltage within this time. */
const alarmUs = 2_000_000;
const pollEveryMs = 200;
const electionMsMax = 3_000;

/** Asks all boards. An election in progress may end first. @throws {ConnectError} if no broker can be reached */
export async function probeBoards(settings: ClusterObserverSettings): Promise<readonly BoardReport[]> {
  const { boards, timing } = settings.bench;
  const cluster = await ClusterObserver.connect(settings);
  try {
    const probes = new Map(
      await Promise.all(boards.map(async ({ name }) => [name, await probeBoard(cluster, name)] as const)),
    );
    // The first of two elections may fail.
    const untilMs = performance.now() + Math.min(2 * timing.electionMaxMs, electionMsMax);
    let statuses = await cluster.statuses();
    while (statuses.size > 0 && leaderOf(statuses) === null && performance.now() < untilMs) {
      await sleep(pollEveryMs);
      statuses = await cluster.statuses();
    }
    return cluster.boards.rows().flatMap((row) => {
      const probe = probes.get(row.board);
      return probe === undefined ? [] : [{ ...row, ...probe }];
    });
  } finally {
    await cluster.close();
  }
}

async function probeBoard(
  cluster: ClusterObserver,
  board: string,
): Promise<Pick<BoardReport, "clock" | "linkDrops" | "underVoltage" | "records">> {
  await cluster.giveTime(board);
  const times: BoardTime[] = [];
  const ask = async (): Promise<BoardTime | null> => {
    const time = await cluster.askTime(board);
    if (time !== null) times.push(time);
    return time;
  };
  const originMs = Date.now() - performance.now();
  // The controller's wall clock, in microseconds.
  const clocks = new BoardClocks({ ask, nowUs: () => (originMs + performance.now()) * 1_000 });
  await clocks.sample(board);
  const time = times.at(-1);
  const placed = time === undefined ? null : clocks.place(board, time);
  if (time === undefined || placed === null) return { clock: null, linkDrops: 0 };
  const clock = {
    upMs: time.monotonicUs / 1_000,
    aheadMs: (time.wallUs - placed.atUs) / 1_000,
    uncertaintyMs: placed.uncertaintyUs / 1_000,
  };
  const records = await cluster.flightOf(board);
  return { clock, linkDrops: countDrops(records, time), underVoltage: underVoltageIn(records, time), records };
}

function underVoltageIn(records: readonly FlightRecord[], now: BoardTime): UnderVoltageTime {
  const last = records.findLast(({ happening }) => readHappening(happening)?.kind === "underVoltage");
  if (last?.boot !== now.boot) return null;
  return now.monotonicUs - last.monotonicUs < alarmUs ? "now" : "earlier";
}
