import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { builtInExperiment, builtInExperimentNames } from "../../base/built-in.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { problems, settingsProblem } from "../../experiment/feasibility/problems.ts";
import { condensedExperiment } from "../condensed.fixture.ts";
import { validRun } from "../stalls.fixture.ts";
import { type NetnsRack, netnsRackParts, startNetnsRack } from "./rack.fixture.ts";
import type { Document } from "./run.fixture.ts";

/**
 * A day with a rack: built-in experiments one after the other on the same running boards, with the delays of real hardware.
 * `ADRIFT_RACK=all` runs every one that a rack accepts, which takes about twenty minutes.
 */
const isAll = process.env["ADRIFT_RACK"] === "all";
const accepted = [
  "cut-follower",
  "power-cut-all",
  "rolling-restart",
  "cut-leader",
  "double-fault-election",
  "flapping-cable",
  "long-partition-snapshot",
  "trunk-split",
  "cache-majority",
  "log-acks-one",
  "log-acks-all",
  "log-last-replica",
  "log-consumer-cut",
  "coordination-rolling-restart",
  "lock-holder-cut",
  "lock-holder-sleeps",
  "zookeeper-follower-cut",
];
/** This one needs a rack whose cache has another mode. */
const withOtherSettings = "cache-best-effort";
/** The short boot still lasts longer than any deadline of these experiments. */
const delays = isAll ? "realistic" : { bootMs: 6_000 };
const hourUs = 3_600_000_000;

describe.skipIf(lacks(...netnsRackParts))("a rack whose boards keep running", () => {
  let rack: NetnsRack;
  let runs = 0;
  beforeAll(async () => {
    rack = await startNetnsRack(delays);
  });
  afterAll(() => rack?.close());

  /** Restarts a board whose clock was wrong, and leaves two others with clocks that are an hour ahead and a day behind. */
  async function disturb(): Promise<void> {
    const { machines } = rack.hardware;
    const [restarted = "", ahead = "", behind = ""] = [0, 1, 2].map((step) => `pi-${((runs + step) % 5) + 1}`);
    await machines.order({ kind: "jumpClock", board: restarted, byUs: hourUs });
    // A lost connection gives it records with the wrong time.
    await machines.order({ kind: "stopBroker", broker: "broker-a", loses: [] });
    await machines.order({ kind: "startBroker", broker: "broker-a" });
    await machines.kill(restarted);
    // Every second time it stays stopped, as after a run that was killed.
    if (runs % 2 === 0) await machines.start(restarted);
    await machines.order({ kind: "jumpClock", board: ahead, byUs: hourUs });
    await machines.order({ kind: "jumpClock", board: behind, byUs: -24 * hourUs });
  }

  function eventsOf(run: string) {
    const text = readFileSync(join(rack.hardware.folder, run, "events.jsonl"), "utf8").trim();
    return text.split("\n").map((line) => JSON.parse(line));
  }

  it("accepts these built-in experiments", () => {
    const isAccepted = (name: string): boolean => {
      const experiment = parseExperiment(builtInExperiment(name)?.text ?? "", name);
      return settingsProblem(experiment, "rack") === null && problems(experiment, rack.bench, "rack").length === 0;
    };
    expect(builtInExperimentNames().filter(isAccepted).toSorted()).toEqual([...accepted, withOtherSettings].toSorted());
  });

  it.each(isAll ? accepted : accepted.slice(0, 3))(
    "given a restart and wrong clocks since the last run, then %s is valid, and has only its own faults",
    { timeout: 1_200_000 },
    async (name) => {
      const { verdict, cuts, run } = await validRun(async (): Promise<Document> => {
        await disturb();
        runs += 1;
        const { status, out, err } = await rack.adrift("run", name, "--bench", "rack:./bench.yaml", "--json");
        expect(out, err).not.toBe("");
        const document = JSON.parse(out);
        expect(status === 0, `${out}${err}`).toBe(document.verdict === "valid");
        return document;
      });
      expect(verdict).toBe("valid");
      expect(cuts.filter(({ fault }) => fault === "hand")).toEqual([]);
      // Records of an earlier boot, or with a wrong time, would pile up at the start or at the end.
      const starts = eventsOf(run).filter(({ event }) => event?.type === "opened");
      expect(starts.filter(({ atUs }) => atUs === 0)).toHaveLength(5);
      expect(starts.filter(({ atUs }) => atUs > 0)).toHaveLength(restarts[name] ?? 0);
      expect(rack.hardware.deaths).toEqual([]);
    },
  );

  /** Runs an experiment that must be valid, and in which `losing` must lose writes. Its clients must have run on the boards. */
  async function runOnBoards(name: string, text: string, losing?: string) {
    writeFileSync(join(rack.hardware.folder, `${name}.yaml`), text);
    const document = await validRun(
      async () => {
        const { out, err } = await rack.adrift("run", `${name}.yaml`, "--bench", "rack:./bench.yaml", "--json");
        expect(out, err).not.toBe("");
        return JSON.parse(out);
      },
      ({ services }) => losing === undefined || services[losing].lost > 0,
    );
    const record = JSON.parse(readFileSync(join(rack.hardware.folder, document.run, "run.json"), "utf8"));
    // Raft's leader may hand over to the cache's leader, which only format 7 can store.
    const hasHandover = eventsOf(document.run).some(({ event }) => event?.type === "transfer" && "reason" in event);
    expect([document.verdict, record]).toMatchObject(["valid", { format: hasHandover ? 7 : 4, clientsOnBoards: true }]);
    return document;
  }

  // `test/rack` has `cache-best-effort`, for which a rack needs another mode.
  it.each([
    ["log-acks-one", "event-log", true],
    ["log-acks-all", "event-log", false],
    ["cache-majority", "cache", false],
  ])("given %s, then the cut leader's own client loses writes to the %s: %s", async (name, service, loses) => {
    const { services } = await runOnBoards(name, condensedExperiment(name), loses ? service : undefined);
    expect(services[service].lost > 0, JSON.stringify(services)).toBe(loses);
  });

  it.each(["lock", "election", "queue"])(
    "given the workload %s, then it runs beside the boards, and starts afresh",
    (kind) => {
      const faults = kind === "queue" ? "[]" : "[{ fault: pause, target: holder, at: 1s, for: 3s }]";
      // Only the holder works, so the run needs enough time beside the pause.
      return runOnBoards(kind, `duration: 9s\nworkload: { kind: ${kind} }\nfaults: ${faults}\nexpect: [linearizable]`);
    },
  );

  it("given that the clients on a board die with their records, then the run ends, and its verdict is unknown", async () => {
    const running = rack.adrift("run", "cache-majority", "--bench", "rack:./bench.yaml", "--json");
    const history = join(rack.hardware.folder, "runs/latest/history.jsonl");
    await vi.waitUntil(() => existsSync(history) && readFileSync(history, "utf8").includes("visits"), {
      timeout: 120_000,
    });
    const agent = execFileSync("pgrep", ["-f", `^${rack.rootOf("pi-2")}/opt/adrift/bin/node `], { encoding: "utf8" });
    process.kill(Number(agent), "SIGKILL");
    const { verdict, caveats, history: judged } = JSON.parse((await running).out);
    expect([verdict, judged.verdict === "invalid"]).toEqual(["unknown", false]);
    expect(caveats[0]).toContain("The process that runs the clients on pi-2 has ended");
  });

  it("serves adrift topics at the addresses in its file", async () => {
    const topics = (...args: readonly string[]) =>
      rack.adrift("topics", ...args, "--bench", "bench.yaml", "--as", "controller");
    expect(await topics("create", "orders", "--timeout", "1m")).toEqual({ status: 0, out: "ok\n", err: "" });
    expect(await topics("describe", "orders", "--timeout", "1m")).toMatchObject({ status: 0, err: "" });
  });
});

/** How often the experiments start a board. */
const restarts: Record<string, number> = {
  "power-cut-all": 10,
  "rolling-restart": 5,
  "double-fault-election": 2,
  "log-last-replica": 1,
  "coordination-rolling-restart": 5,
};
