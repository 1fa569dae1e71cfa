import { describe, expect, test } from "vitest";
import type { TopicSettings } from "../../machine/topics/index.ts";
import { Cluster, names } from "./cluster.fixture.ts";

type Column = { readonly title: string; readonly acks: 1 | -1; readonly settings: Partial<TopicSettings> };
type Fate = "lost" | "kept" | "kept without a leader" | "not acknowledged";

const columns: readonly Column[] = [
  { title: "acks=1", acks: 1, settings: { minIsr: 1, flushFirst: false } },
  { title: "acks=all, min ISR 1", acks: -1, settings: { minIsr: 1, flushFirst: false } },
  { title: "acks=all, min ISR 2", acks: -1, settings: { minIsr: 2, flushFirst: false } },
  { title: "acks=all and the defaults", acks: -1, settings: {} },
];

/** What became of the acknowledged records, after all boards have returned. */
function fateIn(cluster: Cluster): Fate {
  cluster.recover();
  const acknowledged = cluster.writes.filter(({ result }) => result?.error === null).map(({ value }) => value);
  if (acknowledged.length === 0) return "not acknowledged";
  const isIn = (log = ""): boolean => acknowledged.every((value) => log.split(" ").includes(value));
  const { leader, isr } = cluster.roles();
  if (leader === null) return names.some((name) => isIn(cluster.logs()[name])) ? "kept without a leader" : "lost";
  const log = cluster.consume(leader);
  expect({ isr, ...cluster.logs() }).toEqual({ isr: "abc", a: log, b: log, c: log });
  return isIn(log) ? "kept" : "lost";
}

function row(
  title: string,
  settings: Partial<TopicSettings>,
  fates: readonly Fate[],
  happen: (cluster: Cluster, acks: 1 | -1) => void,
): void {
  describe(title, () => {
    for (const [place, column] of columns.entries()) {
      test(`with ${column.title}, records are ${fates[place]}`, () => {
        const cluster = Cluster.withTopic({ ...column.settings, ...settings });
        happen(cluster, column.acks);
        expect(fateIn(cluster)).toBe(fates[place]);
      });
    }
  });
}

const onlyAcks1: readonly Fate[] = ["lost", "not acknowledged", "not acknowledged", "not acknowledged"];

row("when the leader stops before a follower has fetched the record", {}, onlyAcks1, (cluster, acks) => {
  cluster.cut("a", "b", "c");
  cluster.write("a", "x", { acks });
  cluster.stop("a", (all) => all);
  cluster.until(() => cluster.roles().leader === "b");
});

row("when the leader's cable is cut, and clients on its side keep writing", {}, onlyAcks1, (cluster, acks) => {
  cluster.cut("a");
  for (let second = 0; second < 5; second += 1) {
    cluster.write("a", `x${second}`, { acks });
    cluster.run(1_000);
  }
  expect(cluster.writes.filter(({ result }) => result?.error === null)).toHaveLength(acks === 1 ? 5 : 0);
  cluster.recover();
  expect(cluster.logs()).toEqual({ a: "", b: "", c: "" });
});

row("when only the leader loses power", {}, ["lost", "kept", "kept", "kept"], (cluster, acks) => {
  cluster.write("a", "x", { acks });
  cluster.stop("a");
});

/** Writes before and after each follower leaves the ISR. */
function shrinkToLeader(cluster: Cluster, acks: 1 | -1): void {
  cluster.write("a", "three", { acks });
  cluster.cut("b");
  cluster.until(() => cluster.roles().isr === "ac");
  cluster.write("a", "two", { acks });
  cluster.cut("c");
  cluster.until(() => cluster.roles().isr === "a");
  cluster.write("a", "one", { acks });
}

function loseLastDisk(cluster: Cluster, acks: 1 | -1): void {
  shrinkToLeader(cluster, acks);
  cluster.replaceDisk("a");
}

const stranded = "kept without a leader";
row(
  "when the last in-sync replica loses its disk, without ELR",
  { eligibleLeaders: false },
  ["lost", "lost", stranded, stranded],
  loseLastDisk,
);
row("when the last in-sync replica loses its disk, with ELR", {}, ["lost", "lost", "kept", "kept"], loseLastDisk);

function loseLastPower(cluster: Cluster, acks: 1 | -1): void {
  shrinkToLeader(cluster, acks);
  cluster.stop("a");
  cluster.start("a");
  cluster.run(100);
}

row(
  "when the last in-sync replica loses power, without ELR",
  { eligibleLeaders: false },
  ["lost", "lost", "lost", "kept"],
  loseLastPower,
);
row("when the last in-sync replica loses power, with ELR", {}, ["lost", "lost", "kept", "kept"], loseLastPower);

row("when all boards lose power at once", {}, ["lost", "lost", "lost", "kept"], (cluster, acks) => {
  cluster.write("a", "x", { acks });
  for (const name of names) cluster.stop(name);
});

row(
  "when a replica that lagged wins an unclean election",
  { uncleanElections: true },
  ["lost", "lost", "lost", "lost"],
  (cluster, acks) => {
    cluster.cut("c", "a");
    cluster.until(() => cluster.roles().isr === "ab");
    cluster.write("a", "x", { acks });
    cluster.run(50);
    cluster.cut("a");
    cluster.cut("b");
    cluster.until(() => cluster.roles().leader === "c");
  },
);
