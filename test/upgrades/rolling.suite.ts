/** Updates a rack from a release with `adrift deploy`, while clients of both versions work. */

import { appendFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createTestShell } from "../../controller/base/shell.fixture.ts";
import { leaderOf } from "../../controller/bench/cluster/agreement.ts";
import { findPrograms } from "../../controller/bench/local/programs.ts";
import { WorkingClients } from "../../controller/bench/setup/deploy/history.fixture.ts";
import { rackParts } from "../../controller/bench/setup/deploy/rack-of-processes.fixture.ts";
import { checkHistory } from "../../controller/check/index.ts";
import { callOver } from "../../device/board/gateways/kafka-socket.fixture.ts";
import { type ConnectedClient, connect } from "../../device/mqtt/client.ts";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { lacksHistory, Release } from "./release.fixture.ts";
import { boards, ReleaseRack, until } from "./release-rack.fixture.ts";
import { useServices } from "./services.fixture.ts";
import { ballast, isSince, type ReleaseName } from "./stored.fixture.ts";

/** Declares the tests of an update from each of these releases. */
export function describeRollingUpdates(releases: readonly ReleaseName[]): void {
  const isSkipped = lacks(...rackParts, "git") || lacksHistory();
  describe.skipIf(isSkipped).each(releases)("given a rack with the program, keys and files of %s", declareSteps);
}

/** Each step builds on the one before it. */
function declareSteps(name: ReleaseName): void {
  const shell = createTestShell();
  let release: Release;
  let running: ReleaseRack;
  let client: ConnectedClient;
  let clients: WorkingClients;
  let today: string;
  /** The sum that the key `count` must have. */
  let count = 0;
  const lacksServices = !isSince(name, "d469036");
  const readsTodaysFormat = isSince(name, "877193d6");
  let services: Awaited<ReturnType<typeof useServices>>;

  beforeAll(async () => {
    [release, { board: today }] = await Promise.all([Release.build(name), findPrograms()]);
    running = await ReleaseRack.start(release);
    if (!lacksServices) services = await useServices(running, name);
    client = await running.connect("observer");
    for (const [key, value] of ballast) await client.write(key, value);
    clients = new WorkingClients([await running.connect("anna", release.library), await running.connect("ben")]);
  });
  afterAll(async () => {
    await running?.stop();
    await clients?.end();
    release?.remove();
    shell.remove();
  });

  /** Returns the boards in the order of their restarts. */
  async function deploy(program: string, ...named: string[]): Promise<readonly string[]> {
    const { status, out, err } = await shell.adrift([
      "deploy",
      ...named,
      "--bench",
      running.rack.benchFile,
      "--bundle",
      program,
      "--yes",
    ]);
    expect(status, err + out).toBe(0);
    return Array.from(err.matchAll(/^(\S+): restarting/gm), ([, board = ""]) => board);
  }

  async function leaveBehind(board: string, leader: string): Promise<void> {
    count += await running.leaveBehind(board, leader, client);
  }

  async function expectSnapshotAt(board: string): Promise<void> {
    await running.awaitCaughtUp();
    await expect
      .poll(async () => (await running.eventsOf(board)).map(({ type }) => type))
      .toContain("snapshotReceived");
  }

  it("then today's client sees the status of all boards", async () => {
    const online = new Set<string>();
    client.onStatus(({ from, status }) => status !== null && online.add(from));
    await expect.poll(() => [...online].sort()).toEqual(boards);
  });

  it("when one board is updated and falls behind, then it gets a snapshot from the older leader", async () => {
    await running.lead("pi-1");
    expect(await deploy(today, "pi-3")).toEqual(["pi-3"]);
    await leaveBehind("pi-3", "pi-1");
    await expectSnapshotAt("pi-3");
  });

  it.runIf(name === "6f41f11" || isSince(name, "82f5a524"))(
    "when that board has a snapshot of this version, then it can go back to the release, and be updated again",
    async () => {
      await leaveBehind("pi-2", "pi-3");
      await expectSnapshotAt("pi-2");
      for (const program of [release.program, today]) expect(await deploy(program, "pi-3")).toEqual(["pi-3"]);
    },
  );

  it.runIf(name === "d469036")(
    "when that board leads the cache, then it refuses a list, and names an old board",
    async () => {
      const ask = (line: string) => running.ask("pi-3", services.redisPort, line).catch(() => "");
      await until("pi-3 leads the cache", async () => {
        const leader = /leader:(\S+)/.exec(await ask("INFO adrift"))?.[1];
        if (leader !== undefined && leader !== "pi-3") await running.restart(leader);
        return leader === "pi-3" || null;
      });
      await expect.poll(() => ask("RPUSH jobs first")).toMatch(/^-.*pi-[12] runs an older version/);
      expect(await ask("EXISTS jobs")).toBe(":0");
    },
  );

  it.runIf(lacksServices)(
    "given the cache's port on that board, then its clients get an error that names the old boards, whichever board leads",
    async () => {
      const port = await freePort();
      const line = `redis: { host: ${running.addressOf("pi-3")}, port: ${port}, mode: best-effort }\n`;
      running.configure("pi-3", (text) => text + line);
      await running.restart("pi-3");
      for (const leader of ["pi-1", "pi-3"]) {
        await running.lead(leader);
        expect(await running.ask("pi-3", port, "SET early 1")).toMatch(
          /^-TRYAGAIN .*pi-1 runs an older version.*deploy pi-1"$/,
        );
      }
      running.configure("pi-3", (text) => text.replace(line, ""));
    },
  );

  it.runIf(lacksServices)(
    "given the event log's port on that board, then its clients find no leader, and its log names an old board",
    async () => {
      const port = await freePort();
      const line = `kafka: { host: ${running.addressOf("pi-3")}, port: ${port} }\n`;
      running.configure("pi-3", (text) => text + line);
      await running.restart("pi-3");
      for (const leader of ["pi-1", "pi-3"]) {
        await running.lead(leader);
        const response = await callOver(running.dial("pi-3", port), "metadata", 1, { topics: [{ name: "early" }] });
        expect(response).toMatchObject({ brokers: [], topics: [{ error: 5 }] });
      }
      expect(running.rack.logOf("pi-3")).toMatch(/pi-1 runs an older version.*topics/);
      running.configure("pi-3", (text) => text.replace(line, ""));
    },
  );

  if (name === "22ce4df") {
    it("when the updated board leads, then it reports what the others cannot do, and deploy starts with the one that waits", async () => {
      await leaveBehind("pi-2", "pi-3");
      const impatient = await running.connect("observer", { connect }, 3_000);
      await expect(impatient.tree.set("/early", "")).rejects.toThrow("runs an older version of Adrift");
      await impatient.close();
      await expect
        .poll(() => running.rack.logOf("pi-3"))
        .toMatch(/pi-2 runs an older version of Adrift, which cannot receive a snapshot/);
      expect((await deploy(today))[0]).toBe("pi-2");
    });
  } else {
    it("when the updated board leads, then an older one gets its snapshot, and the rest is updated", async () => {
      await leaveBehind("pi-2", "pi-3");
      await expectSnapshotAt("pi-2");
      expect((await deploy(today)).toSorted()).toEqual(["pi-1", "pi-2"]);
    });
  }

  it("then the tree works", async () => {
    await client.tree.set("/late", "kept");
    expect(await client.tree.list("/")).toContain("late");
  });

  it("then the cluster has an identity", async () => {
    const identities = async () => [...(await running.cluster.statuses()).values()].map(({ founding }) => founding);
    await expect.poll(identities).toEqual(boards.map(() => expect.any(String)));
    expect(new Set(await identities()).size).toBe(1);
  });

  it.runIf(readsTodaysFormat)("then a board can still go back to the release, and be updated again", async () => {
    for (const program of [release.program, today]) expect(await deploy(program, "pi-3")).toEqual(["pi-3"]);
  });

  it.skipIf(readsTodaysFormat)("then no board goes back to the release", async () => {
    const words = ["deploy", "--bench", running.rack.benchFile, "--bundle", release.program];
    for (const option of ["--dry-run", "--yes"]) {
      const refused = { status: 1, out: expect.stringContaining("Its data directory has format 6") };
      expect(await shell.adrift([...words, option])).toMatchObject(refused);
    }
  });

  if (name === "22ce4df") {
    it("when deploy opens the cache's port, then each board serves the same counter", async () => {
      const port = await freePort();
      for (const board of boards) {
        running.configure(board, (text) => `${text}redis: { host: ${running.addressOf(board)}, port: 0 }\n`);
      }
      appendFileSync(running.rack.benchFile, `protocols: { redis: { port: ${port} } }\n`);
      await deploy(today);
      for (const [at, board] of boards.entries()) expect(await running.ask(board, port, "INCR n")).toBe(`:${at + 1}`);
    });
  }

  if (!lacksServices) {
    it("then all services have their data", async () => {
      expect(await services.read()).toEqual(services.stored);
      // Sets are refused until the cache's leader has seen the last update. An attempt without a reply may add the member.
      await expect.poll(() => running.ask("pi-1", services.redisPort, "SADD colours red")).toMatch(/^:[01]$/);
      expect(await running.ask("pi-1", services.redisPort, "SCARD colours")).toBe(":1");
    });
  }

  it("then no board was erased, each has all writes, and the clients' history is valid", async () => {
    const { verdict, reason, statistics } = checkHistory(await clients.end());
    expect([verdict, statistics.info], reason).toEqual(["valid", 0]);
    expect(statistics.ok).toBeGreaterThan(100);
    for (const board of boards) {
      await running.lead(board);
      for (const [key, value] of [...ballast, ["count", count] as const])
        expect(await client.read(key), key).toBe(value);
    }
    expect(leaderOf(await running.cluster.statuses())?.voters).toEqual(boards);
  });
}
