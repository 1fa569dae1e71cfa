import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const programs = {
  "fan.mjs": `export default ({ id, ids, send }) => {
    const all = [];
    return {
      topology: () => ({}),
      broadcast: ({ message }) => {
        if (!all.includes(message)) all.push(message);
        for (const other of ids) if (other !== id) send(other, { type: "copy", message });
        return {};
      },
      copy: ({ message }) => void (all.includes(message) || all.push(message)),
      read: () => ({ messages: [...all] }),
    };
  };`,
  "stored.mjs": `export default ({ send }) => ({
    echo: ({ echo }) => (send("lin-kv", { type: "write", key: "last", value: echo }), { echo }),
    write_ok: () => undefined,
  });`,
  "slow.mjs": `export default ({ after, reply }) => ({
    echo: ({ echo }, request) => void after(50, () => reply(request, { type: "echo_ok", echo })),
  });`,
} as const;

const { folder, adrift, remove } = createTestShell();
const run = (line: string) => adrift(["test", "--time-limit", "4", ...line.split(" ")]);
const documentOf = async (line: string) => JSON.parse((await run(`--json ${line}`)).out);
const stored = (file: string) => readFileSync(join(folder, "runs/latest", file), "utf8");

beforeAll(() => {
  for (const [file, text] of Object.entries(programs)) writeFileSync(join(folder, file), text);
});
afterAll(remove);

describe("the figures of adrift test", () => {
  test("a value that travels one hop of 100 ms is stable after nearly that time", async () => {
    const { figures } = await documentOf("-w broadcast --rate 200 --latency 100 fan.mjs");
    expect(figures.stableLatencyMs.median).toBeGreaterThan(70);
    expect(figures.stableLatencyMs.max).toBeLessThanOrEqual(101);
    // Every second request is a broadcast to four nodes.
    expect(figures.messagesPerOperation).toBeCloseTo(2, 0);
  });

  test("messages to and from services are counted", async () => {
    const { out } = await run("-w echo --node-count 1 stored.mjs");
    expect(out).toMatch(/msgs-per-op +2 for each request, among nodes and services; 4 with those of clients/);
    expect(out).not.toMatch(/stable latency|Only/);
  });

  test("a slow node lets few requests through, and the output says so", async () => {
    const { caveats } = await documentOf("-w echo --node-count 1 --rate 1000 slow.mjs");
    expect(caveats.join()).toMatch(/Only 80 of the [34],\d{3} requests .* \(2 %\).* took 50 ms/);
  });

  test("the report plots latencies and rate, each with the faults", async () => {
    await run("-w broadcast --nemesis partition fan.mjs");
    const plots = stored("report.html").match(/<svg class="timeline".*?<\/svg>/gs) ?? [];
    expect(plots).toHaveLength(3);
    for (const plot of plots) {
      expect(plot).toContain(">partition</text>");
      expect(plot).toMatch(/<path class="\w+ ok" d="M\d/);
      expect(plot).not.toMatch(/NaN|Infinity/);
    }
  });
});

describe("Maelstrom's options", () => {
  test("nodes have the given names, also when the run is repeated without their file", async () => {
    writeFileSync(join(folder, "nodes.txt"), "ant\r\n\r\nbee\r\n");
    const { status, err } = await run("-w echo -n fly --nodes cat,dog --nodes-file nodes.txt --no-ssh stored.mjs");
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(stored("events.jsonl").match(/(?<="starts".*"node":")\w+/g)).toEqual(["ant", "bee", "cat", "dog", "fly"]);
    writeFileSync(join(folder, "nodes.txt"), "");
    expect((await adrift(["replay", "latest"])).out).toContain("THE SAME");
  });

  test("a run that was stored when --nodes gave only a number is repeated with n0, n1, …", async () => {
    await run("-w echo --node-count 2 stored.mjs");
    const record = JSON.parse(stored("run.json"));
    const options = { ...record.options, nodeCount: undefined, nodes: ["a", "b"] };
    writeFileSync(join(folder, "runs/latest/run.json"), JSON.stringify({ ...record, options }, null, 2));
    expect((await adrift(["replay", "latest"])).out).toContain("THE SAME");
  });

  test("--test-count runs several seeds", async () => {
    expect(await documentOf("-w echo --test-count 3 stored.mjs")).toMatchObject({ runs: 3, seed: 3 });
  });

  test("each message is logged once when it is sent, and once more unless it is lost", async () => {
    const { err, out } = await run("-w broadcast --nemesis partition --log-net-send --log-net-recv --json fan.mjs");
    const copies = (step: string) => err.split("\n").filter((line) => line.includes(step) && line.includes('"copy"'));
    const { messagesBetweenNodes, lostAtCuts } = JSON.parse(out).figures;
    expect(lostAtCuts).toBeGreaterThan(0);
    expect(copies(" send ")).toHaveLength(messagesBetweenNodes);
    expect(copies(" recv ")).toHaveLength(messagesBetweenNodes - lostAtCuts);
    expect((await run("-w echo --log-net-recv stored.mjs")).err).not.toContain(" send ");
  });
});
