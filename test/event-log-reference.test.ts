import { expect, test } from "vitest";
import { apiNames, itemsMax } from "../device/gateway/kafka/codec/index.ts";
import { coordinatorLimits } from "../device/gateway/kafka/groups/limits.ts";
import { connectionsMaxFor, limits } from "../device/gateway/kafka/limits.ts";
import { topicConfigs } from "../device/gateway/kafka/requests/configs.ts";
import { groupLimits } from "../device/machine/groups/index.ts";
import { defaultTopicSettings, topicsLimits } from "../device/machine/topics/index.ts";
import { expandedBytesMax } from "../device/partitions/batch/decompression.ts";
import { producersMax as allProducersMax } from "../device/partitions/log/logs.ts";
import { producersMax } from "../device/partitions/log/producers.ts";
import { segmentBytesMax } from "../device/partitions/log/segment.ts";
import { defaultReplicationSettings } from "../device/partitions/replication/settings.ts";
import { quoted, readDocument, rowsOf } from "./documents.ts";

const { text } = readDocument("docs/reference/event-log.md");
const mebibyte = 1_024 * 1_024;

test("the event log's reference lists the requests that boards offer", () => {
  const offered = apiNames.map((name) => name.replace(/^./, (letter) => letter.toUpperCase()));
  const written = rowsOf(text, "subject").flatMap(([, names = ""]) => names.split(", "));
  expect(written.sort()).toEqual(offered.sort());
});

test("the event log's reference lists a topic's settings with their defaults", () => {
  const written = rowsOf(text, "setting").map(([name, value]) => quoted(`${name} ${value}`));
  const defaults = topicConfigs(defaultTopicSettings).map(({ name, value }) => [name, value]);
  expect(written.sort()).toEqual(defaults.sort());
});

test("the event log's reference has the limits and times of the source", () => {
  expect(rowsOf(text, "what").map(([, limit = ""]) => numbersIn(limit))).toEqual([
    [topicsLimits.topics],
    [topicsLimits.nameLength],
    [topicsLimits.partitions, topicsLimits.replicas],
    [topicsLimits.boards],
    [defaultTopicSettings.batchBytesMax, limits.expandedBytes],
    [expandedBytesMax],
    [segmentBytesMax],
    [limits.frameBytes, itemsMax],
    [limits.fetchBytes],
    [limits.parkedMs],
    [connectionsMaxFor(), connectionsMaxFor(512 * mebibyte), 512 * mebibyte],
    [limits.idleUs / 1_000],
    [limits.totalBytes],
    [producersMax, allProducersMax],
    [groupLimits.groupsMax, groupLimits.membersMax],
    [groupLimits.nameLengthMax],
    [groupLimits.retentionHours],
    [groupLimits.membersBytesMax],
    [coordinatorLimits.allMembersBytesMax],
    [coordinatorLimits.sessionTimeoutMsMin, coordinatorLimits.sessionTimeoutMsMax],
    [groupLimits.offsetsBytesMax, groupLimits.stateBytesMax],
    [groupLimits.offsetMetadataLengthMax],
  ]);
  const [, failover = ""] = rowsOf(text, "topic").find(([topic]) => topic === "failover") ?? [];
  expect(numbersIn(failover)).toEqual([defaultReplicationSettings.boardTimeoutMs, defaultReplicationSettings.lagMaxMs]);
});

/** Sizes in bytes, and times in milliseconds. */
function numbersIn(cell: string): readonly number[] {
  return Array.from(cell.matchAll(/(\d[\d,]*)(?: (MiB|s)\b)?/g), ([, digits = "", unit]) => {
    return Number(digits.replaceAll(",", "")) * (unit === "MiB" ? mebibyte : unit === "s" ? 1_000 : 1);
  });
}
