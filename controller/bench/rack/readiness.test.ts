import { describe, expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import { builtInBench } from "../../base/built-in.ts";
import type { BoardRow } from "../cluster/board-table.ts";
import { type ObservedCluster, Readiness } from "./readiness.ts";

const second = 1_000_000;
const never = Number.POSITIVE_INFINITY;
const boards = ["pi-1", "pi-2", "pi-3"];
const inboxes = ["inbox-1", "inbox-2", "inbox-3"];

/** A rack in virtual time. Its trouble, such as another state of pi-3, lasts for `seconds`. */
function rack(
  seconds: number,
  third: Partial<BoardRow> = {},
  { name = "three-pis", voters = boards, interruptedAt = never, unreached = "" } = {},
) {
  let nowUs = 0;
  const sleep = (us: number) => {
    nowUs += us;
    return Promise.resolve();
  };
  const isOver = () => nowUs >= seconds * second;
  const rowOf = (board: string): BoardRow => {
    const usual = { board, presence: "online", brokers: inboxes, lastSeenMs: 0, status: null } as const;
    return board === "pi-3" && !isOver() ? { ...usual, ...third } : usual;
  };
  const cluster: ObservedCluster = {
    view: () => ({ boards, voters, leader: null }),
    boards: { rows: () => boards.map(rowOf), isReached: (name) => isOver() || name !== unreached },
  };
  const logged: string[] = [];
  const settings = {
    bench: parseBench(builtInBench(name)?.text ?? "", name),
    bootWithinUs: 300 * second,
    log: (line: string) => void logged.push(line),
    isInterrupted: () => nowUs >= interruptedAt * second,
  };
  const readiness = new Readiness(settings, { nowUs: () => nowUs, wallUs: () => nowUs, sleep });
  const attempt = () => (isOver() ? Promise.resolve() : Promise.reject(new BenchFailure("No broker.")));
  const transcriptOf = async (wait: Promise<void>) => {
    const end = await wait.then(() => "ready", String);
    return [...logged, `${nowUs / second} s: ${end}`].join("\n");
  };
  return {
    connect: () => transcriptOf(readiness.connect(attempt)),
    boot: () => transcriptOf(readiness.awaitBoot(cluster)),
    connections: () => transcriptOf(readiness.awaitConnections(cluster)),
  };
}

describe("given that no broker answers", () => {
  test("when the boards boot, then the reason is shown once, and the run starts", async () => {
    expect(await rack(200).connect()).toMatch(/^No broker.\nWaiting for the boards.*\n200 s: ready$/);
  });

  test("then the wait ends with its limit or with Ctrl-C, and a separate broker is not awaited", async () => {
    expect(await rack(never).connect()).toMatch(/\n300 s: .*No broker/);
    expect(await rack(never, {}, { interruptedAt: 7 }).connect()).toMatch(/\n7 s: .*No broker/);
    expect(await rack(never, {}, { name: "rack-hands" }).connect()).toMatch(/^0 s: .*No broker/);
  });
});

describe("given a board that no broker has seen", () => {
  const unseen = { presence: "unknown", brokers: [] } as const;

  test("then the run waits for it, and names it if it stays away", async () => {
    expect(await rack(40, unseen).boot()).toMatch(/^Waiting for pi-3.*\n40 s: ready$/);
    expect(await rack(never, unseen).boot()).toMatch(/300 s: .*pi-3 did not answer.*doctor/);
  });

  test("when it was removed from the cluster, then the run does not wait", async () => {
    expect(await rack(never, unseen, { voters: ["pi-1", "pi-2"] }).boot()).toBe("0 s: ready");
  });
});

describe("given a board that is back, but has not found one of the others", () => {
  const partly = { brokers: ["inbox-1", "inbox-3"] };

  test("then the run waits for that connection, and fails without it", async () => {
    expect(await rack(9, partly).connections()).toBe("Waiting for the connection from pi-3 to pi-2.\n9 s: ready");
    expect(await rack(never, partly).connections()).toContain("There is no connection from pi-3 to pi-2");
  });

  test("when another fault keeps it offline, then the run does not wait", async () => {
    expect(await rack(never, { presence: "offline", brokers: [] }, { unreached: "inbox-3" }).connections()).toBe(
      "0 s: ready",
    );
  });

  test("when only its broker answers so far, or only this machine lacks it, then the run waits too", async () => {
    expect(await rack(3, { presence: "offline", brokers: [] }).connections()).toBe("3 s: ready");
    expect(await rack(9, {}, { unreached: "inbox-3" }).connections()).toContain("from this machine to pi-3");
  });
});
