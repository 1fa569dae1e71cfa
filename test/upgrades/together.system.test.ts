/** Stops and updates racks of the releases before the previous one with `adrift deploy`, while their clients write. */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createTestShell } from "../../controller/base/shell.fixture.ts";
import { leaderOf } from "../../controller/bench/cluster/agreement.ts";
import { rackParts } from "../../controller/bench/setup/deploy/rack-of-processes.fixture.ts";
import type { ConnectedClient } from "../../device/mqtt/client.ts";
import { lacks } from "../parts.fixture.ts";
import { lacksHistory, Release } from "./release.fixture.ts";
import { boards, ReleaseRack, until } from "./release-rack.fixture.ts";
import { useServices } from "./services.fixture.ts";
import { ballast, isSince, releases } from "./stored.fixture.ts";

const outdated = releases.slice(0, -1);

// Each step builds on the one before it.
describe.skipIf(lacks(...rackParts, "git") || lacksHistory()).each(outdated)("given a rack of %s", (name) => {
  const shell = createTestShell();
  const triesFailures = name === outdated.at(-1);
  let release: Release;
  let running: ReleaseRack;
  let services: Awaited<ReturnType<typeof useServices>> | null = null;
  /** The keys whose writes were acknowledged. Each has its own name as its value. */
  const written: string[] = [];
  let writing: Promise<void>;
  let isOver = false;

  beforeAll(async () => {
    release = await Release.build(name);
    running = await ReleaseRack.start(release);
    const client = await running.connect("observer", release.library);
    for (const [key, value] of ballast) await client.write(key, value);
    if (isSince(name, "d469036")) services = await useServices(running, name);
    writing = keepWriting(await running.connect("ben", release.library, 5_000));
    await until("the boards have taken a snapshot", async () => written.length > 150 || null);
    running.rack.takeServiceCalls();
  });
  afterAll(async () => {
    isOver = true;
    await writing;
    await running?.stop();
    release?.remove();
    shell.remove();
  });

  async function keepWriting(client: ConnectedClient): Promise<void> {
    for (let number = 0; !isOver; number++) {
      const key = `key-${number}`;
      await client.write(key, key).then(
        () => written.push(key),
        () => null,
      );
    }
  }

  const deploy = (words: readonly string[], input = "") =>
    shell.adrift(["deploy", ...words, "--bench", running.rack.benchFile], { input });

  it("then deploy explains why all boards must stop, and stops none without consent", async () => {
    const dryRun = await deploy(["--dry-run", "--json"]);
    expect([dryRun.status, JSON.parse(dryRun.out).together], dryRun.out).toEqual([0, true]);
    const declined = await deploy([], "no\n");
    expect(declined).toMatchObject({
      status: 1,
      err: expect.stringMatching(/works only from .*pi-1 has 0\.\d.*all together/s),
    });
    expect(await deploy(["pi-1", "--yes"])).toMatchObject({
      status: 64,
      err: expect.stringContaining("Name no boards"),
    });
    expect(running.rack.takeServiceCalls()).toEqual([]);
  });

  it.runIf(triesFailures)("when a board cannot be reached, then none stops", async () => {
    const ended = await running.rack.whileFailing("pi-3", "sudo", "*", () => deploy(["--yes"]));
    expect(ended).toMatchObject({ status: 1, out: expect.stringMatching(/^pi-3: unchanged: .*sudo has failed/m) });
    expect(running.rack.takeServiceCalls()).toEqual([]);
  });

  it.runIf(triesFailures)("when a board cannot be stopped, then the release serves again", async () => {
    const ended = await running.rack.whileFailing("pi-3", "mv", "*held*", () => deploy(["--yes"]));
    expect(ended.out.match(/back to its old program/g), ended.out).toHaveLength(3);
    expect([ended.status, running.rack.additions]).toEqual([1, ["", "", ""]]);
    await expect.poll(() => written.length).toBeGreaterThan(written.length + 10);
  });

  it.runIf(triesFailures)("when the update breaks off while all are stopped, then they stay stopped", async () => {
    const { rack } = running;
    const attempt = boards.reduce(
      (work, board) => () => rack.whileFailing(board, "mv", "*next*", work),
      () => deploy(["--yes"]),
    );
    const ended = await attempt();
    expect(ended.out.match(/unknown: .* may stay stopped/g), ended.out).toHaveLength(3);
    // As after a power cut.
    await rack.control("pi-1", "start");
    await expect.poll(() => rack.logOf("pi-1")).toContain("This board was stopped for an update");
    rack.takeServiceCalls();
  });

  it("when the user agrees, then all boards stop before any starts with this version", async () => {
    const { status, out, err } = await deploy([], "yes\n");
    expect([status, out], err).toEqual([0, boards.map((board) => `${board}: updated\n`).join("")]);
    expect(running.rack.takeServiceCalls().slice(0, 3)).toEqual(["stop", "stop", "stop"]);
    expect((await deploy(["--yes"])).out.match(/already/g)).toHaveLength(3);
  });

  it("then no board was erased, and each has all acknowledged writes", async () => {
    isOver = true;
    await writing;
    const client = await running.connect("observer");
    for (const board of boards) {
      await running.lead(board);
      for (const [key, value] of ballast) expect(await client.read(key), key).toBe(value);
      for (let at = 0; at < written.length; at += 50) {
        const keys = written.slice(at, at + 50);
        expect(await Promise.all(keys.map((key) => client.read(key)))).toEqual(keys);
      }
    }
    expect(leaderOf(await running.cluster.statuses())?.voters).toEqual(boards);
    expect(await services?.read()).toEqual(services?.stored);
  });

  it("then no board goes back to the release", async () => {
    const refused = { status: 1, err: expect.stringContaining("can go back only to") };
    expect(await deploy(["--bundle", release.program, "--yes"])).toMatchObject(refused);
  });
});
