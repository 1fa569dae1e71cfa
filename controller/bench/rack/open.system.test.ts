import { afterEach, describe, expect, test } from "vitest";
import { connect } from "../../../device/mqtt/client.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { concludeFromEvents } from "../../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { leaderOf } from "../cluster/agreement.ts";
import { askStatus } from "../cluster/questions.ts";
import type { Person } from "../cutters/cutter-context.ts";
import { absentPerson } from "../cutters/person.ts";
import { type LocalBench, startLocalBench } from "../local/local-bench.ts";
import { runInRealTime } from "../run.ts";
import { realTime } from "../time.ts";
import { openBench } from "./open.ts";

/**
 * A local bench takes the place of the rack: its boards already run, and only the broker's address is known. Cuts are made by the
 * broker, which withholds messages.
 */
const boards = 3;
let running: LocalBench | null = null;
let folder = "";
afterEach(async () => {
  await running?.close();
  running = null;
});

async function startBoards() {
  folder = temporaryFolder();
  const bench = parseBench(`boards: ${boards}`, "table.yaml");
  running = await startLocalBench({ bench, folder: null, forwarders: true });
  const [broker] = running.brokers;
  if (broker === undefined) throw new Error("There is no broker.");
  const address = broker.url.replace("mqtt://", "");
  return {
    url: broker.url,
    text: `boards: ${boards}\nbrokers: [{ name: broker, address: "${address}" }]\ncutter: broker`,
  };
}

/** Waits until the broker reports that a board is connected to it, or no longer connected. */
async function awaitPresence(board: string, url: string, isOnline: boolean): Promise<void> {
  const observer = await connect({ cluster: "table", brokers: [url] });
  const reported = new Promise<void>((resolve) =>
    observer.onStatus(({ from, online }) => {
      if (from === board && online === isOnline) resolve();
    }),
  );
  await reported;
  await observer.close();
}

const cutLeader = `
duration: 8s
workload: { clients: 3, operationsPerSecond: 30 }
faults:
  - { fault: cut, target: leader, at: 2s, for: 3s }
  - { fault: transfer-leadership, at: 7s }
expect: [linearizable, exactly-once, leader within 5s of fault]
`;

describe("a rack", () => {
  test("given running boards, then an experiment can cut them, and keeps their other data", async () => {
    const { url, text } = await startBoards();
    const user = await connect({ cluster: "table", brokers: [url] });
    await user.write("kept", "ours");
    const experiment = parseExperiment(cutLeader, "cut-leader.yaml");
    const bench = parseBench(text, "table.yaml");
    const rack = await openBench({
      bench,
      folder,
      person: absentPerson,
      run: "tried",
      log: () => undefined,
    });

    const { run, events } = await runInRealTime(experiment, rack, {
      seed: 7,
      time: realTime,
      isInterrupted: () => false,
    });
    const closing = await rack.close();

    const { judgement, cuts } = concludeFromEvents(experiment, bench, run, events);
    expect({ verdict: judgement.verdict, ...closing }).toEqual({ verdict: "valid", leftovers: [] });
    const [cut] = cuts;
    expect(cut?.seenUs).toBeGreaterThanOrEqual(cut?.commandedUs ?? Number.POSITIVE_INFINITY);
    expect(cut?.ledAgainUs).toBeGreaterThan(cut?.commandedUs ?? 0);
    // The boards' clocks were synchronized with the run to less than an election timeout.
    const placed = events.filter((event) => event.kind === "board" && event.atUs > 0);
    expect(placed.length).toBeGreaterThan(0);
    for (const event of placed) expect("uncertaintyUs" in event && event.uncertaintyUs).toBeLessThan(300_000);
    // The run's keys are deleted, and all others are kept.
    expect(await user.read("kept")).toBe("ours");
    for (const key of new Set(run.history.map(({ key }) => key)))
      expect(await user.read(`run-tried/${key}`)).toBeNull();
    await user.close();
  });

  test("given cables that a person pulls, then there is one request for each, and the run waits for it", async () => {
    const { url, text } = await startBoards();
    const bench = parseBench(text.replace("cutter: broker", "cutter: hand"), "table.yaml");
    const requests: string[] = [];
    const person: Person = {
      ask(request, signal) {
        requests.push(request);
        const [, verb, cable = ""] = /^(Pull|Plug) the cable (pi-\d)/.exec(request) ?? [];
        if (verb === "Pull") running?.cabling.cut(cable, "both", null);
        else running?.cabling.heal(cable);
        return new Promise((resolve) => signal.addEventListener("abort", () => resolve("outdated"), { once: true }));
      },
    };
    const settings = { folder, run: "hands", log: (sentence: string) => requests.push(sentence) };
    // An earlier run left this cable unplugged, and the broker has detected it. It can only miss a board that it knows.
    await awaitPresence("pi-2", url, true);
    running?.cabling.cut("pi-2", "both", null);
    await awaitPresence("pi-2", url, false);
    const rack = await openBench({ ...settings, bench, person });
    const experiment = parseExperiment(
      cutLeader.replace("duration: 8s", "duration: 5s").replace(/^.*transfer.*$/m, ""),
      "x.yaml",
    );
    const { run, failure } = await runInRealTime(experiment, rack, {
      seed: 7,
      time: realTime,
      isInterrupted: () => false,
    });
    expect({ failure, liveness: run.liveness, ...(await rack.close()) }).toEqual({
      failure: null,
      liveness: null,
      leftovers: [],
    });
    expect(requests).toEqual([
      expect.stringContaining("Plug the cable pi-2"),
      expect.stringMatching(/^Pull the cable pi-\d /),
      expect.stringMatching(/^Plug the cable pi-\d /),
    ]);
  });

  test("given a run that removes one voter and demotes another, then both vote again afterwards", async () => {
    const { url, text } = await startBoards();
    const faults =
      "[{ fault: remove-member, target: pi-2, at: 100ms }, { fault: demote-member, target: pi-3, at: 2s }]";
    const experiment = parseExperiment(`duration: 3s\nfaults: ${faults}`, "members.yaml");
    const settings = { folder, person: absentPerson, run: "members", log: () => undefined };
    const rack = await openBench({ ...settings, bench: parseBench(text, "table.yaml") });
    await runInRealTime(experiment, rack, { seed: 7, time: realTime, isInterrupted: () => false });
    expect(leaderOf(await rack.statuses())?.voters).toEqual(["pi-1"]);
    expect(await rack.close()).toEqual({ leftovers: [] });
    const user = await connect({ cluster: "table", brokers: [url] });
    await expect.poll(async () => (await askStatus(user, "pi-1"))?.voters).toEqual(["pi-1", "pi-2", "pi-3"]);
    await user.close();
  });

  test("given a broker that stalls at the first cut, then the run is unknown, and names the broker", async () => {
    const { text } = await startBoards();
    const bench = parseBench(text, "table.yaml");
    const experiment = parseExperiment(cutLeader, "cut-leader.yaml");
    const rack = await openBench({ bench, folder, person: absentPerson, run: "stalled", log: () => undefined });
    const pid = running?.machines.brokers[0]?.pid ?? expect.unreachable();
    const onEvent = () => void process.kill(pid, "SIGSTOP");
    const settings = { seed: 7, time: realTime, isInterrupted: () => false, onEvent };
    const { run, events } = await runInRealTime(experiment, rack, settings);
    process.kill(pid, "SIGCONT");
    await rack.close();
    const { judgement } = concludeFromEvents(experiment, bench, run, events);
    expect(judgement).toMatchObject({ verdict: "unknown", findings: [], hardwareFailure: { device: "broker" } });
  });

  test("given brokers that do not answer, then the error says so", async () => {
    folder = temporaryFolder();
    const bench = parseBench('boards: 3\nbrokers: [{ name: broker, address: "127.0.0.1:1" }]', "table.yaml");
    const settings = { bench, folder, person: absentPerson, run: "tried", log: () => undefined };
    await expect(openBench(settings)).rejects.toThrow(/^The rack table does not answer: .*adrift doctor/s);
  });
});
