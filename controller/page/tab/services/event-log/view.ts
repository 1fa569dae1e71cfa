/** The first partition of the latest topic in the cluster view: each replica's role and last records. */

import type { EventLogEvent, ReplicaLogEvent } from "../../../../../sim/services/event-log/events.ts";
import { logOf } from "../../../../../sim/services/event-log/log-recorder.ts";
import { count } from "../../../../base/words.ts";
import { showName } from "../../../../check/history/history.ts";
import type { Cell, Line } from "../../../cluster-view/model.ts";
import type { Film } from "../../../film/film.ts";
import { matches } from "../../../film/operation-list.ts";
import { type Flight, usualFlightUs } from "../../travel/flight.ts";
import { type Answer, answersUntil, clientPanels, recentUs, resultOf, toneOfClient } from "../answers.ts";
import { exchangeFlights } from "../flights.ts";
import { boardPanel, type ServiceView } from "../service-view.ts";
import { roleOf } from "./sentences.ts";
import { EventLogState, isAcksAll, nameOf, type PartitionNow } from "./state.ts";

const cellsMax = 8;
/** Only its acknowledgement names a record's client. It usually arrives within this time. */
const answerUs = 5_000;
/** Resumes from the last frame. */
const state = new EventLogState();

export const eventLogView: ServiceView<EventLogEvent> = {
  name: "event-log",
  legend: "Each box is a record of partition 0, with its offset. It is solid below the high watermark.",
  isShown: ({ kind }) => kind === "partition",
  panels({ film, events }, nowUs, hasDetail) {
    const { key, send } = shownAt(events, nowUs);
    const partition = state.moveTo(events, nowUs, film).partitions.get(key);
    const answers = answersUntil(film, nowUs + answerUs, send);
    const boards = film.bench.boards.map(({ name }) => {
      if (!partition?.roles.replicas.includes(name))
        return { ...boardPanel(film, name, nowUs, { text: "has no replica" }, { text: "" }), log: [] };
      const [text, log] = [roleOf(partition, name), partition.logs.get(name)];
      const look = name === partition.roles.leader ? "strong" : partition.roles.isr.includes(name) ? "plain" : "wrong";
      const panel = boardPanel(
        film,
        name,
        nowUs,
        { text, look },
        log && hasDetail ? noteOf(partition, log, nowUs) : { text: "" },
      );
      return { ...panel, log: log ? cellsOf(partition, log, answers, film, nowUs) : [] };
    });
    // Until a replica deletes them, its own panel counts the records that will be lost.
    const isDeleted = [...(partition?.logs.values() ?? [])].every(
      (log) => partition?.sharedEndOf(log) === log.endOffset,
    );
    return [...boards, ...clientPanels(film, nowUs, send, (offset) => `stored at ${offset}`, isDeleted)];
  },
  flights(source, fromUs, toUs) {
    const { film, events } = source;
    const { key, send } = shownAt(events, toUs);
    const growths = growthsOf(events, key, fromUs - answerUs, toUs + answerUs);
    const storedUs = (board: string, afterUs: number, beforeUs: number) =>
      growths.find((each) => each.board === board && afterUs < each.atUs && each.atUs < beforeUs)?.atUs;
    const sends = film.operations.between(fromUs, toUs).filter((each) => matches(each, send));
    const exchanges = sends.flatMap((each) => {
      const answer = { name: each.outcome === "ok" ? `stored at ${resultOf(each)}` : "error", detail: "" };
      return exchangeFlights(source, each, { request: { name: "record", detail: "" }, answer, storedUs });
    });
    const copies = growths.flatMap(({ board, leader, atUs, first, endOffset }): readonly Flight[] => {
      if (leader === null || leader === board) return [];
      const name = first === endOffset - 1 ? `copy ${first}` : `copy ${first} to ${endOffset - 1}`;
      const startUs = storedUs(leader, atUs - usualFlightUs, atUs) ?? atUs - usualFlightUs;
      const [from, to] = [film.placeOf(leader), film.placeOf(board)];
      return [{ name, detail: "", from, to, startUs, endUs: atUs, term: 0, isReply: false, fate: "arrived" }];
    });
    return [...exchanges, ...copies];
  },
};

/** The partition's name in the state, and the pattern of its sends. */
function shownAt(events: readonly EventLogEvent[], nowUs: number) {
  const topics = new Set<string>();
  for (const event of events) {
    if (event.kind === "partition" && event.atUs <= nowUs) topics.add(event.topic);
    if (event.kind === "topicDeleted" && event.atUs <= nowUs) topics.delete(event.topic);
  }
  const topic = [...topics].at(-1) ?? "";
  return { key: nameOf({ topic, partition: 0 }), send: { op: "send", key: showName(logOf(topic, 0)) } };
}

function noteOf(partition: PartitionNow, log: ReplicaLogEvent, nowUs: number): Line {
  if (log.board === partition.roles.leader) return { text: `high watermark ${partition.highWatermark}` };
  const extra = log.endOffset - partition.sharedEndOf(log);
  if (extra > 0) return { text: count(extra, "extra record"), look: "wrong" };
  const removal = partition.removals.findLast(({ board, atUs }) => board === log.board && atUs > nowUs - recentUs);
  if (removal === undefined) return { text: "" };
  const records = count(removal.toOffset - removal.fromOffset, "record");
  return { text: `${removal.cause === "lost" ? "lost" : "deleted"} ${records}`, look: "wrong" };
}

function cellsOf(partition: PartitionNow, log: ReplicaLogEvent, answers: readonly Answer[], film: Film, nowUs: number) {
  const sharedEnd = partition.sharedEndOf(log);
  const safeEnd = Math.min(sharedEnd, partition.highWatermark ?? log.highWatermark);
  const first = Math.max(log.startOffset, log.endOffset - cellsMax);
  return Array.from({ length: log.endOffset - first }, (_, at): Cell => {
    const index = first + at;
    // Two leaders may have used this offset.
    const answer = answers.findLast(
      (each) => each.result === index && film.isLostAt(each, nowUs + answerUs) === index >= sharedEnd,
    );
    return {
      index,
      text: answer?.client ?? (isAcksAll(film) && index >= safeEnd && index >= log.highWatermark ? "no ack" : ""),
      tone: toneOfClient(answer?.client),
      state: index < safeEnd ? "final" : "open",
    };
  });
}

/** The samples of a period in which a log has grown, each with the leader from which it has copied, if any. */
function growthsOf(events: readonly EventLogEvent[], key: string, fromUs: number, toUs: number) {
  const [ends, leaders] = [new Map<string, number>(), new Map<number, string | null>()];
  return events.flatMap((event) => {
    if (event.atUs > toUs || (event.kind !== "partition" && event.kind !== "replicaLog") || nameOf(event) !== key)
      return [];
    if (event.kind === "partition") {
      leaders.set(event.leaderEpoch, event.leader);
      return [];
    }
    const first = ends.get(event.board) ?? event.endOffset;
    ends.set(event.board, event.endOffset);
    if (event.atUs < fromUs || first >= event.endOffset) return [];
    // A former leader that is cut off writes its own records. All others copy from the present one.
    const isOwn = leaders.get(event.lastEpoch) === event.board;
    return { ...event, first, leader: isOwn ? null : ([...leaders.values()].at(-1) ?? null) };
  });
}
