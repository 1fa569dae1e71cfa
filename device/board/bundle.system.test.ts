import { type ChildProcess, execFileSync, fork, type StdioOptions, spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { closeSync, openSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { useTemporaryFolder } from "../../test/folders.fixture.ts";
import { freePort } from "../mqtt/free-port.fixture.ts";
import { bootLabels } from "../storage/sealed-text.ts";
import type { BrokerOrder } from "./broker-orders.ts";
import { provision } from "./disk/data-folder.ts";

/** Catches a dependency that is bundled by mistake. A card's boot partition and a board's memory hold far more. */
const bytesMax = 1_560_000;

// Outside of this checkout, so that the programs cannot import its packages.
const folder = useTemporaryFolder();
const children: ChildProcess[] = [];
const programs = { board: join(folder, "board.mjs"), lua: join(folder, "lua.mjs"), broker: join(folder, "broker.mjs") };

beforeAll(() => {
  execFileSync(process.execPath, [fileURLToPath(new URL("../../bundle.mjs", import.meta.url)), folder]);
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill("SIGKILL");
});

describe("given the bundled programs in a separate folder", () => {
  test("then the board's first line has the highest label that it opens", () => {
    expect(readFileSync(programs.board, "utf8").split("\n", 1)).toEqual([`// adrift-label-max ${bootLabels.at(-1)}`]);
  });

  test("then the board names the hash of lua.mjs", () => {
    const lua = readFileSync(programs.lua, "utf8");
    const [, line] = readFileSync(programs.board, "utf8").split("\n", 2);
    expect(line).toBe(`// adrift-needs ${createHash("sha256").update(lua).digest("hex")}  lua.mjs`);
  });

  test.each([
    ["board", ["mqtt", "aedes", "zod", "yaml"]],
    ["broker", ["aedes", "ws"]],
    ["lua", ["wasmoon-lua5.1"]],
  ] as const)("then %s.mjs contains the licences of its packages", (program, packages) => {
    const text = readFileSync(programs[program], "utf8");
    const licences = new Map(text.split("\n== ").map((part) => [part.split(" ", 1)[0], part]));
    for (const name of packages) expect(licences.get(name), name).toMatch(/Copyright.*Permission/s);
    expect(text.includes("has no licence text")).toBe(false);
    expect(text.includes("PUC-Rio")).toBe(program === "lua");
  });

  test("then each is one JavaScript file of limited size, without native modules", () => {
    expect(readdirSync(folder).toSorted()).toEqual(["board.mjs", "broker.mjs", "lua.mjs"]);
    for (const file of Object.values(programs)) {
      expect(statSync(file).size).toBeLessThanOrEqual(bytesMax);
      expect(readFileSync(file, "utf8")).not.toMatch(/process\.dlopen|\.node["'`]/);
    }
  });

  test("when the board is started with --version, then it prints the package's version", () => {
    const { version } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8"));
    expect(runBoard("--version")).toEqual({ status: 0, out: `${version}\n`, err: "" });
  });

  test("then the board does not load Node's client for `fetch`", () => {
    const listing = "data:text/javascript,process.on('exit',()=>console.log(process.moduleLoadList.join()))";
    const loaded = execFileSync(process.execPath, ["--import", listing, programs.board, "--version"], {
      encoding: "utf8",
    });
    expect(loaded).toContain("NativeModule http,");
    expect(loaded).not.toContain("undici");
  });

  test("when its configuration is invalid, then it prints all problems and does not start", () => {
    const config = write("invalid.yaml", "board: Pi 1\nboards: []\nbrokers: 3\n");
    const { status, err } = runBoard("--config", config);
    expect(status).toBe(64);
    expect(err.trimEnd().split("\n")).toEqual([
      expect.stringContaining(`${config}:1:8: \`board\` is "Pi 1", but must be a name`),
      expect.stringContaining(`${config}:2:9: \`boards\` is a list of 0, but must be a list of 1 to 32 boards`),
      expect.stringContaining(`${config}:3:10: \`brokers\` is 3, but must be a list of 1 to 32 brokers`),
    ]);
  });

  test("when there is no configuration, then the error names the missing file", () => {
    expect(runBoard("--config", "/nowhere/board.yaml")).toMatchObject({
      status: 64,
      err: expect.stringContaining("/nowhere/board.yaml"),
    });
  });
});

describe("given a board with its own broker", () => {
  test("when it receives SIGTERM as the leader, then it exits with status 0", async () => {
    const board = await startBoard("alone", "pipe");
    await outputOf(board, /"role":"leader"/);
    board.kill("SIGTERM");
    expect(await once(board, "exit")).toEqual([0, null]);
  });

  test("when its metrics are read, then they show that it leads", async () => {
    const board = await startBoard("measured", "pipe");
    const [[, port]] = await Promise.all([outputOf(board, /"metricsPort":(\d+)/), outputOf(board, /"role":"leader"/)]);
    const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    expect(text).toContain('\nadrift_role{role="leader"} 1\n');
    expect(text).toMatch(/\nadrift_flush_seconds_count [1-9]/);
  });

  test("when its log output is on a full disk, then it runs without a log", async () => {
    const full = openSync("/dev/full", "w");
    const board = await startBoard("logless", full);
    closeSync(full);
    expect(await once(board, "message")).toEqual([{ type: "started", brokerPort: expect.any(Number) }, undefined]);
    board.kill("SIGTERM");
    expect(await once(board, "exit")).toEqual([0, null]);
  });
});

describe("given a broker's process", () => {
  test("when its parent sends settings, then the broker accepts connections, and exits when the channel closes", async () => {
    const broker = startBroker("127.0.0.1");
    const [report] = await once(broker, "message");
    expect(report).toEqual({ type: "started", port: expect.any(Number), webSocketPort: null });
    const socket = connect(report.port, "127.0.0.1");
    await once(socket, "connect");
    socket.on("error", () => {});
    broker.disconnect();
    expect(await once(broker, "exit")).toEqual([0, null]);
  });

  test("when it cannot start with these settings, then it reports the reason and exits", async () => {
    const broker = startBroker("0.0.0.0");
    const exit = once(broker, "exit");
    const [report] = await once(broker, "message");
    expect(report).toEqual({ type: "failed", message: expect.stringContaining("0.0.0.0") });
    expect(await exit).toEqual([1, null]);
  });

  test("when it is started without a parent's channel, then the error names the right command", () => {
    const { status, stderr } = spawnSync(process.execPath, [programs.broker], { encoding: "utf8" });
    expect(status).toBe(64);
    expect(stderr).toContain("adrift broker");
  });
});

function runBoard(...options: readonly string[]) {
  const environment = { PATH: process.env["PATH"] };
  const ended = spawnSync(process.execPath, [programs.board, ...options], { encoding: "utf8", env: environment });
  return { status: ended.status, out: ended.stdout, err: ended.stderr };
}

/** Starts a cluster of one board, whose log goes to `stdout`. */
async function startBoard(name: string, stdout: "pipe" | number): Promise<ChildProcess> {
  const port = await freePort();
  const config = write(
    `${name}.yaml`,
    `board: pi-1
data: ${name}
boards: [{ name: pi-1, inbox: broker }]
brokers: [{ name: broker, url: "mqtt://127.0.0.1:${port}" }]
serves: { broker: broker, host: 127.0.0.1, port: ${port} }
metricsPort: 0
logLevel: debug
`,
  );
  await provision(join(folder, name), { cluster: "adrift", board: "pi-1" });
  const stdio: StdioOptions = ["ignore", stdout, "inherit", "ipc"];
  const board = spawn(process.execPath, [programs.board, "--config", config, "--orders"], { stdio });
  children.push(board);
  return board;
}

function startBroker(host: string): ChildProcess {
  const broker = fork(programs.broker);
  children.push(broker);
  const settings = { name: "broker", host, port: 0, webSocketPort: null, keys: null, cluster: "lab", boards: ["pi-1"] };
  broker.send({ type: "start", settings } satisfies BrokerOrder);
  return broker;
}

/** Waits until a program's output matches a pattern. */
function outputOf(program: ChildProcess, pattern: RegExp): Promise<RegExpExecArray> {
  return new Promise((resolve) => {
    let text = "";
    program.stdout?.setEncoding("utf8").on("data", (part) => {
      text += part;
      const found = pattern.exec(text);
      if (found !== null) resolve(found);
    });
  });
}

function write(file: string, text: string): string {
  const path = join(folder, file);
  writeFileSync(path, text);
  return path;
}
