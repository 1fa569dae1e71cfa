import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

/** A set that forgets nothing when it crashes, and whose gossip repairs cuts. */
const savingSet = `export default ({ id, ids, send, after, save, saved }) => {
  const all = new Set(saved ?? []);
  const add = (elements) => {
    for (const each of elements) all.add(each);
    save([...all]);
    return {};
  };
  const gossip = () => {
    for (const other of ids) if (other !== id) send(other, { type: "merge", elements: [...all] });
    after(200, gossip);
  };
  after(200, gossip);
  return {
    add: ({ element }) => add([element]),
    merge: ({ elements }) => void add(elements),
    read: () => ({ value: [...all] }),
  };
};`;

const faults = `
  - { fault: isolate, target: n1, at: 1s, for: 2s }
  - { fault: crash, target: the next board, every: 1500ms, for: 500ms }
  - { fault: clock-drift, target: n2, driftPercent: -50, at: 1s, for: 5s }
  - { fault: noise, lossPercent: 20, delayPercent: 20, at: 4s, for: 2s }
  - { fault: disk-slow, target: all, flush: 20ms, at: 3s, for: 2s }`;

beforeAll(() => {
  writeFileSync(join(folder, "saving-set.mjs"), savingSet);
  const write = (name: string, more: string) =>
    writeFileSync(
      join(folder, `${name}.yaml`),
      `program: saving-set.mjs\nduration: 8s\nworkload: { kind: g-set }\n${more}`,
    );
  write("many", `nodes: 3\nseed: 5\nfaults:${faults}`);
  write("wiped", "nodes: 1\nfaults:\n  - { fault: wipe, target: n0, at: 4s }");
  write("trunk", "bench: two-switches\nfaults:\n  - { fault: cut, target: trunk, at: 2s, for: 3s }");
  write("nowhere", "faults:\n  - { fault: crash, target: n7, at: 2s, for: 3s }");
});

test("given faults of many kinds, then own nodes have each of them, and the run can be repeated", async () => {
  const { status, out } = await adrift(["run", "many.yaml", "--json"]);
  const { verdict, seed, faults: happened, figures, difference } = JSON.parse(out);
  expect([status, verdict, seed, difference]).toEqual([0, "valid", 5, null]);
  const kinds = new Set(happened.map(({ kind }: { kind: string }) => kind));
  expect(kinds).toEqual(new Set(["isolate", "crash", "clock-drift", "noise", "disk-slow"]));
  expect(happened[0].text).toBe("n1 is separated from the other nodes.");
  expect(figures.lostAtCuts).toBeGreaterThan(0);
  expect((await adrift(["replay", "latest"])).out).toContain("THE SAME");
});

test("given Ctrl-C, then a run is undecided, and neither it nor a stopped repetition counts as different", async () => {
  await adrift(["run", "many.yaml"]);
  expect(await adrift(["replay", "latest"], { interrupted: true })).toMatchObject({
    status: 2,
    out: "Stopped before the end: the runs were not compared.\n",
  });
  expect((await adrift(["run", "many.yaml"], { interrupted: true })).status).toBe(2);
  const { status, err } = await adrift(["replay", "latest"]);
  expect([status, err]).toEqual([64, expect.stringContaining("This run was stopped early")]);
  rmSync(join(folder, "runs/latest/events.jsonl"));
  expect((await adrift(["open", "latest"])).err).toContain("it has no events.jsonl");
});

test("given a node that returns with an empty disk, then what it had saved is missing", async () => {
  const { status, out } = await adrift(["run", "wiped.yaml", "--seed", "1"]);
  expect(out).toContain("n0 restarts with an empty disk.");
  expect(status).toBe(1);
});

test("given a bench with a trunk, then its boards are the nodes, and the cut separates them", async () => {
  const { out } = await adrift(["run", "trunk.yaml", "--json"]);
  const { verdict, figures } = JSON.parse(out);
  expect([verdict, figures.lostAtCuts > 0]).toEqual(["valid", true]);
  expect((await adrift(["open", "latest", "--export", "page"])).status).toBe(0);
});

test("given a bench with switches, then adrift test cuts its cables, and repeats the run", async () => {
  const words = [
    "-w",
    "g-set",
    "--time-limit",
    "5",
    "--nemesis",
    "partition",
    "--nemesis-interval=0.4",
    "saving-set.mjs",
  ];
  const { out } = await adrift(["test", "--bench", "two-switches", "--json", ...words]);
  const { verdict, faults: happened } = JSON.parse(out);
  expect(verdict).toBe("valid");
  expect(happened.map(({ text }) => text)).toContain("Cable trunk is cut.");
  const events = readFileSync(join(folder, "runs/latest/events.jsonl"), "utf8");
  expect(events).toMatch(/"kind":"cut".*"cable":"pi-\d"/);
  expect((await adrift(["replay", "latest"])).out).toContain("THE SAME");
  const { err } = await adrift(["test", "--bench", "two-switches", "--node-count", "3", ...words]);
  expect(err).toContain(
    "two-switches.yaml has 5 boards, which are the nodes: give either a bench or a number of nodes.",
  );
});

test("given an unknown node or options for Raft's boards, then the message says what is wrong", async () => {
  expect((await adrift(["run", "nowhere.yaml"])).err).toContain('there is no board "n7" (known: n0, n1, n2, n3, n4)');
  expect((await adrift(["run", "many.yaml", "--bench", "local"])).err).toContain("needs a simulated bench");
  expect((await adrift(["run", "many.yaml", "--mutant", "x"])).err).toContain("--mutant breaks a rule of Raft");
});

test("given a broker that starts but does not answer, then there is advice, and no verdict", async () => {
  const preload = join(folder, "wrong-port.cjs");
  writeFileSync(
    preload,
    `const { prototype } = require("node:net").Server;
    const { listen } = prototype;
    if (process.argv[1]?.endsWith("broker.mjs"))
      prototype.listen = function (options, done) { return listen.call(this, { ...options, port: 0 }, done); };`,
  );
  vi.stubEnv("NODE_OPTIONS", `--require=${JSON.stringify(preload)}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { status, err } = await adrift(["test", "-w", "g-set", "--bench", "local", "saving-set.mjs"]);
  expect([status, err]).toEqual([2, expect.stringMatching(/^No broker .* ADRIFT_PATIENCE/)]);
});
