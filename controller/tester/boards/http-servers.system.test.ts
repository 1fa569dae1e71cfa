import { spawnSync } from "node:child_process";
import { chmodSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { startAdrift } from "../../base/adrift-process.fixture.ts";
import { builtCommand } from "../../base/command.fixture.ts";
import { netnsRackParts, startNetnsRack } from "../../bench/netns/rack.fixture.ts";
import { missOfTestRun, repeatAfterStall } from "../../bench/stalls.fixture.ts";
import { writeProject } from "../programs/project.fixture.ts";
import { gatewayProject } from "./gateway.fixture.ts";
import { counterProject, pythonCounter } from "./http-servers.fixture.ts";

const withModel = "test --model model.mjs --node-count 2 --rate 30 --time-limit 4";

const experiment = (program: string, ...faults: readonly string[]): string =>
  `program: ${program}\nmodel: model.mjs\nduration: ${3 * faults.length + 2}s\nworkload: { operationsPerSecond: 30 }\nfaults:\n` +
  faults.map((fault, at) => `  - { ${fault}, at: ${3 * at + 1}s, for: 2s }\n`).join("");

function project(files: { readonly [path: string]: string } = {}): string {
  const folder = temporaryFolder();
  writeProject(folder, { ...counterProject, ...files });
  return folder;
}

/** Runs a command, and again if a stall of the machine has left its verdict open. */
function adrift(line: string, folder: string): Promise<{ readonly status: number | null; readonly text: string }> {
  return repeatAfterStall(
    async () => {
      const { status, out, err } = await startAdrift(line.split(" "), { cwd: folder }).ended;
      return { status, text: (out + err).replaceAll(/\s+/g, " ") };
    },
    ({ text }) => {
      const miss = missOfTestRun(text);
      return miss?.stall === undefined ? null : miss;
    },
  );
}

function stored(folder: string, name: string): string {
  return readFileSync(join(folder, "runs/latest", name), "utf8");
}

describe.skipIf(lacks(...netnsRackParts))("HTTP servers on boards", () => {
  it("given a correct server on a netns bench, then the nodes have their names, and partitions leave it valid", async () => {
    const folder = project();
    const { status, text } = await adrift(`${withModel} --bench netns --nemesis partition -- node server.js`, folder);
    expect(status, text).toBe(0);
    expect(stored(folder, "n1.log")).toBe("address n1:8080 peers n0:8080\n");
  });

  it("given a server that loses writes at a cut, then it is invalid, and its faults.yaml repeats that", async () => {
    const folder = project();
    const invalid = { status: 1, text: expect.stringContaining("✗ linearizable") };
    const line = `${withModel} --bench netns --nemesis partition --nemesis-interval 2 -- node server.js loses-writes`;
    const first = await adrift(line, folder);
    expect(first).toEqual(invalid);
    const repeat = /run \S+faults\.yaml --bench netns/.exec(first.text)?.[0] ?? "";
    expect(await adrift(repeat, folder)).toEqual(invalid);
  });

  it("given a local bench, then the nodes reach each other, and a partition is reported as not having reached them", async () => {
    const folder = project();
    const { status, text } = await adrift(`${withModel} --bench local --nemesis partition -- node server.js`, folder);
    expect([status, text]).toEqual([2, expect.stringContaining('The fault "partition" did not reach the program')]);
    expect(stored(folder, "n1.log")).toMatch(/^address 127\.0\.0\.1:\d+ peers 127\.0\.0\.1:\d+\n$/);
    expect(stored(folder, "events.jsonl")).toMatch(/"src":"n1".*"status":200/);
  });

  it("given a server that does not flush, then a power cut on a local bench loses its writes in ADRIFT_DATA", async () => {
    const folder = project();
    const line = `${withModel} --bench local --nemesis power-cut -- node server.js no-flush`;
    expect(await adrift(line, folder)).toEqual({ status: 1, text: expect.stringContaining("✗ linearizable") });
    expect(stored(folder, "n0.log")).toContain('Power cut: "data/log" had');
  });

  it("given an ordinary user and an experiment on a local bench, then ADRIFT_DATA survives a pause and a crash", async () => {
    const faults = ["fault: pause, target: n0", "fault: crash, target: n0"];
    const folder = project({ "faults.yaml": `nodes: 2\n${experiment("node server.js", ...faults)}` });
    chmodSync(folder, 0o777);
    const asUser = ["--reuid=nobody", "--regid=nogroup", "--clear-groups", process.execPath, await builtCommand()];
    const options = { cwd: folder, env: { ...process.env, HOME: folder }, encoding: "utf8" } as const;
    const { status, stdout, stderr } = await repeatAfterStall(
      async () => spawnSync("setpriv", [...asUser, "run", "faults.yaml", "--bench", "local"], options),
      (run) => missOfTestRun(run.stdout),
    );
    expect(status, stdout + stderr).toBe(0);
    expect(stdout).toContain("1 process killed, 1 process paused");
  });

  it.each([
    ["netns", ".venv/bin/python -m framework"],
    ["netns", "sh start.sh"],
    ["local", ".venv/bin/serve"],
  ])("given a %s bench, then `%s` has the packages of the project's virtual environment", async (bench, command) => {
    const folder = project({ "start.sh": ". .venv/bin/activate; exec serve" });
    spawnSync("/usr/bin/python3", ["-m", "venv", "--without-pip", ".venv"], { cwd: folder });
    const [library] = readdirSync(join(folder, ".venv/lib"));
    writeProject(join(folder, ".venv"), {
      [`lib/${library}/site-packages/framework.py`]: pythonCounter,
      "bin/serve": `#!${folder}/.venv/bin/python\nimport framework`,
    });
    chmodSync(join(folder, ".venv/bin/serve"), 0o755);
    const line = `test --model model.mjs --node-count 1 --time-limit 1 --bench ${bench} -- ${command}`;
    const { status, text } = await adrift(line, folder);
    expect(status, text).toBe(0);
  });

  it("given a gateway with a warm-up, cookies and a stream, then only it gets requests, and only when it is ready", async () => {
    const crash = `nodes: 2\n${experiment("node gateway.mjs", "fault: crash, target: n1")}`;
    const folder = project({
      ...gatewayProject,
      "model.mjs": gatewayProject["gateway-model.mjs"],
      "crash.yaml": crash,
    });
    const { status, text } = await adrift("run crash.yaml --bench netns", folder);
    expect([status, text]).toEqual([0, expect.stringContaining("1 process killed")]);
    expect(stored(folder, "history.jsonl")).not.toMatch(/"node":"n0"|health/);
  });

  it("given a gateway that never becomes ready, then the verdict is unknown, with its last answer", async () => {
    const line =
      "test --model gateway-model.mjs --node-count 2 --bench local --start-limit 5 -- node gateway.mjs never-ready";
    expect(await adrift(line, project(gatewayProject))).toEqual({
      status: 2,
      text: expect.stringContaining("n1 listens, but has not become ready"),
    });
  });

  it.each([
    ["never listens", "setInterval(() => {}, 1000);", 1, "n0 did not listen on the port in its variable PORT"],
    ["lacks a module", 'require("./missing.js");', 60, "Error: Cannot find module './missing.js'"],
  ])("given a server that %s, then the verdict is unknown, with the cause", async (_, source, seconds, cause) => {
    const line = `test --model model.mjs --node-count 1 --bench local --start-limit ${seconds} -- node server.js`;
    expect(await adrift(line, project({ "server.js": source }))).toEqual({
      status: 2,
      text: expect.stringContaining(cause),
    });
  });

  it("given a board that is cut off from a rack, then its own client reaches its server", async () => {
    const rack = await startNetnsRack({ linkMs: 500, bootMs: 500, switchingMs: 0, timeoutPercent: 0 });
    try {
      const { folder } = rack.hardware;
      const file = join(folder, "bench.yaml");
      writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), allowNetwork: true }));
      const cut = experiment("node server.js", "fault: cut, target: pi-1").replace("for: 2s", "for: 4s");
      writeProject(folder, { ...counterProject, "cut.yaml": cut });
      const { status, out, err } = await repeatAfterStall(
        () => rack.adrift("run", "./cut.yaml", "--bench", "rack:bench.yaml"),
        (run) => missOfTestRun(run.out),
      );
      expect(status, out + err).toBe(0);
      expect(stored(folder, "events.jsonl")).toMatch(/"src":"pi-1","dest":"c\d{7}".*"status":200/);
    } finally {
      await rack.close();
    }
  });
});
