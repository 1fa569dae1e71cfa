import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { type ConnectedClient, connect } from "../../../../device/mqtt/client.ts";
import { freePort } from "../../../../device/mqtt/free-port.fixture.ts";
import { readKeys } from "../../../../device/mqtt/read-keys.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { createTestShell, type Ended, runInShell } from "../../../base/shell.fixture.ts";
import { checkHistory } from "../../../check/index.ts";
import { type DeployOptions, deployToRack } from "../../../cli/rack/deploy.ts";
import { absentPerson } from "../../cutters/person.ts";
import { openBench } from "../../rack/open.ts";
import { WorkingClients } from "./history.fixture.ts";
import { RackOfProcesses, rackParts } from "./rack-of-processes.fixture.ts";

const names = ["pi-1", "pi-2", "pi-3"];

/** Runs `adrift deploy`. */
function run(options: DeployOptions, followMsMax?: number): Promise<Ended> {
  const place = { folder: "/", commandLine: "adrift deploy" };
  return runInShell((shell) => deployToRack(shell, [], options, followMsMax), place);
}

describe.skipIf(lacks(...rackParts))("given three boards that are updated over SSH, under load", () => {
  let rack: RackOfProcesses;
  let clients: WorkingClients;
  const connected: ConnectedClient[] = [];
  /** The boards that are offline, each with the absences that lasted when its own began. */
  const away = new Map<string, { readonly boot: number; readonly others: Set<object> }>();
  /** The absences that ended with a new boot. On a busy machine, boards also lose their connection without one. */
  const restarts: { readonly others: Set<object> }[] = [];
  const overlapping = () => restarts.filter(({ others }) => restarts.some((other) => others.has(other)));
  const leaders = new Map<string, string | null>();

  beforeAll(async () => {
    rack = await RackOfProcesses.start();
    for (const name of ["anna", "ben", "observer"]) connected.push(await connectAs(name));
    const observer = connected.at(-1);
    observer?.onStatus(({ from, online, boot, status }) => {
      const absence = away.get(from);
      if (online && absence !== undefined && absence.boot !== boot) restarts.push(absence);
      if (online) away.delete(from);
      else if (absence === undefined) away.set(from, { boot, others: new Set(away.values()) });
      if (status !== null) leaders.set(from, status.leader);
    });
    await observer?.write("founded", true);
    await vi.waitUntil(() => away.size === 0 && leaders.size === names.length, { timeout: 60_000 });
    clients = new WorkingClients(connected.slice(0, 2));
  });
  afterAll(async () => {
    await Promise.all(connected.map((client) => client.close()));
    await rack?.stop();
  });

  function connectAs(name: string): Promise<ConnectedClient> {
    const { brokers } = rack.access;
    const keys = readKeys(join(rack.folder, "keys"), name);
    return connect({ cluster: rack.bench.cluster, brokers: brokers.map(({ url }) => url), keys, deadlineMs: 120_000 });
  }

  const deploy = (bundle: string, followMsMax?: number) =>
    run({ bench: rack.benchFile, bundle, yes: true, json: true }, followMsMax);
  const configurationOf = (board: string) => join(rack.folder, board, "etc/adrift/board.yaml");
  const setPort = (port: number) => {
    const text = readFileSync(rack.benchFile, "utf8").replace(/^protocols:.*\n/m, "");
    writeFileSync(rack.benchFile, `${text}protocols: { zookeeper: { port: ${port} } }\n`);
  };
  const outcomesOf = ({ out }: { readonly out: string }): readonly { outcome: string; detail: string }[] =>
    JSON.parse(out).boards;

  it("given --dry-run, then nothing changes, and the leader comes last", async () => {
    const bundle = rack.bundle("next.mjs", (text) => `${text}// next\n`);
    const { status, out } = await run({ bench: rack.benchFile, bundle, dryRun: true });
    expect(out).toMatch(
      /^rack: .*\n {2}pi-. *: changes from.*\n {2}pi-.: changes.*\n {2}pi-.: hands over, then changes/,
    );
    expect([status, rack.additions]).toEqual([0, ["", "", ""]]);
  });

  it("when they change to another program, then all run it, and at most one was offline at any moment", async () => {
    const ended = await deploy(join(rack.folder, "next.mjs"));
    expect(outcomesOf(ended)).toEqual(names.map((board) => ({ board, outcome: "updated", detail: "" })));
    expect([ended.status, rack.additions]).toEqual([0, ["// next\n", "// next\n", "// next\n"]]);
    expect(ended.err).toMatch(/hands over to/);
    expect([restarts.length, overlapping()]).toEqual([3, []]);
  });

  it("when they already run the program, then nothing changes", async () => {
    const ended = await deploy(join(rack.folder, "next.mjs"));
    expect(outcomesOf(ended).map(({ outcome }) => outcome)).toEqual(["already", "already", "already"]);
    expect(ended.err).toBe("");
  });

  it("when a board has another lua.mjs than its program needs, then only that board is updated", async () => {
    const luaOf = (board: string) => join(rack.folder, board, "opt/adrift/lua.mjs");
    writeFileSync(luaOf("pi-2"), "other");
    const ended = await deploy(join(rack.folder, "next.mjs"));
    expect(outcomesOf(ended).map(({ outcome }) => outcome)).toEqual(["already", "updated", "already"]);
    const lua = readFileSync(join(rack.folder, "lua.mjs"));
    expect(names.map((board) => readFileSync(luaOf(board)).equals(lua))).toEqual([true, true, true]);
  });

  it("when the bench's file changes a port, then the boards serve it, at the addresses that the open rack returns", async () => {
    // The boards share this machine, so each must keep its own host.
    for (const { name, address } of rack.bench.boards) {
      const file = configurationOf(name);
      writeFileSync(
        file,
        readFileSync(file, "utf8").replace("zookeeper: null", `zookeeper: { host: ${address}, port: 0 }`),
      );
    }
    setPort(await freePort());
    const bundle = join(rack.folder, "next.mjs");
    expect((await run({ bench: rack.benchFile, bundle, dryRun: true })).out).toMatch(/pi-.: changes its ports\n/);
    expect(outcomesOf(await deploy(bundle)).map(({ outcome }) => outcome)).toEqual(["updated", "updated", "updated"]);
    expect(outcomesOf(await deploy(bundle)).map(({ outcome }) => outcome)).toEqual(["already", "already", "already"]);

    const settings = {
      bench: rack.bench,
      folder: rack.folder,
      person: absentPerson,
      run: "ports",
      log: () => undefined,
    };
    const opened = await openBench({ ...settings, protocols: { zookeeper: {} } });
    const { addresses, keys } = await opened.accessTo("zookeeper").finally(() => opened.close());
    const answers = addresses.map(async ({ host, port }) => {
      const socket = connectTls({ host, port, ca: keys?.authority, cert: keys?.certificate, key: keys?.privateKey });
      socket.write("ruok");
      return String(await once(socket, "data").finally(() => socket.destroy()));
    });
    expect(await Promise.all(answers)).toEqual(["imok", "imok", "imok"]);
  });

  const bad = [
    ["ends as soon as it starts", "throw new Error('bad')"],
    ["starts and never joins", "await new Promise((resolve) => setTimeout(resolve, 3_600_000))"],
  ] as const;
  it.each(bad)(
    "when a program %s, then its board gets the old one and its old ports back, and the others keep theirs",
    async (_name, code) => {
      const early = `if (!process.argv.includes("--version")) { ${code}; }\n`;
      const configurations = () => names.map((name) => readFileSync(configurationOf(name), "utf8"));
      const before = configurations();
      setPort(await freePort());
      const ended = await deploy(
        rack.bundle("bad.mjs", (text) => `${early}${text}`),
        25_000,
      );
      const outcomes = outcomesOf(ended);
      expect(outcomes.map(({ outcome }) => outcome).sort()).toEqual(["left", "left", "undone"]);
      expect(outcomes.find(({ outcome }) => outcome === "undone")?.detail).toMatch(/did not follow a leader/);
      expect([ended.status, rack.additions]).toEqual([1, ["// next\n", "// next\n", "// next\n"]]);
      expect(configurations()).toEqual(before);
      expect(overlapping()).toEqual([]);
      await expect.poll(() => away.size).toBe(0);
    },
  );

  it("when a file is not a board's program, then no board changes", async () => {
    const { status, out } = await deploy(rack.bundle("text.mjs", () => "hello\n"));
    expect([status, JSON.parse(out).error]).toEqual([1, expect.stringContaining("is no board's program")]);
  });

  it("when a program needs another lua.mjs than the one beside it, then no board changes", async () => {
    const other = (text: string) => text.replace(/adrift-needs \w+/, `adrift-needs ${"0".repeat(64)}`);
    const { status, out } = await deploy(rack.bundle("other.mjs", other));
    expect([status, JSON.parse(out).error]).toEqual([1, expect.stringContaining("lua.mjs does not belong to")]);
  });

  it("when a program is older than the previous release, then no board changes", async () => {
    const { status, out } = await deploy(rack.bundle("old.mjs", () => 'console.log("0.6.0");'));
    expect([status, JSON.parse(out).error]).toEqual([1, expect.stringContaining("can go back only to")]);
  });

  it("when a program cannot open the data of the boards, then none changes", async () => {
    const bundle = rack.bundle("narrow.mjs", (text) => text.replace(/label-max \d+/, "label-max 2"));
    const refusal = { outcome: "left", detail: expect.stringContaining("opens only formats up to 2") };
    expect(outcomesOf(await deploy(bundle))).toMatchObject([refusal, refusal, refusal]);
  });

  it("when the last board in turn cannot be reached, then no board changes", async () => {
    const leader = await vi.waitUntil(() => leaders.get("pi-1"), { timeout: 60_000 });
    const bundle = rack.bundle("later.mjs", (text) => `${text}// later\n`);
    const ended = await rack.whileFailing(leader, "sudo", "*", () => deploy(bundle));
    expect([ended.status, rack.additions]).toEqual([1, ["// next\n", "// next\n", "// next\n"]]);
  });

  it("given only two voters, then the command announces pauses, and updates both", async () => {
    const shell = createTestShell();
    onTestFinished(() => shell.remove());
    const removal = await shell.adrift(["members", "remove", "pi-3", "--bench", rack.benchFile, "--yes"]);
    expect(removal.status, removal.err).toBe(0);
    const ended = await deploy(join(rack.folder, "later.mjs"));
    expect(ended.err).toContain("serves no client while one of them restarts");
    expect([ended.status, rack.additions]).toEqual([0, ["// later\n", "// later\n", "// next\n"]]);
  });

  it("then the clients' history is valid, and each operation got its answer", async () => {
    await expect.poll(() => clients.answered).toBeGreaterThan(1_000);
    const events = await clients.end();
    const { verdict, reason, statistics } = checkHistory(events);
    console.log(`operations: ${statistics.ok} ok, ${statistics.fail} failed, ${statistics.info} unknown`);
    expect([verdict, statistics.info], reason).toEqual(["valid", 0]);
    expect(statistics.ok).toBeGreaterThan(1_000);
  });
});
