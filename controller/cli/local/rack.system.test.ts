/** A lesson in the folder of a running rack, whose broker cuts the cables. No command names the rack. */

import { appendFileSync, copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { button, lacksBrowser, launchBrowser, visit } from "../../../test/browser.fixture.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { type StartedAdrift, startAdrift } from "../../base/adrift-process.fixture.ts";
import { reservePort } from "../../base/ports.ts";
import { RackOfProcesses, rackParts } from "../../bench/setup/deploy/rack-of-processes.fixture.ts";

const patience = { timeout: 90_000, interval: 250 };

describe.skipIf(lacks(...rackParts))("in the folder of a rack", () => {
  let rack: RackOfProcesses;
  const started: StartedAdrift[] = [];

  function start(line: string, cwd = rack.folder): StartedAdrift {
    const command = startAdrift(line.split(" "), { cwd, env: { XDG_STATE_HOME: rack.folder } });
    started.push(command);
    return command;
  }

  async function adrift(line: string, expectedStatus = 0, cwd = rack.folder): Promise<string> {
    const { ended, output } = start(line, cwd);
    expect((await ended).status, output()).toBe(expectedStatus);
    return output();
  }

  async function startUntil(line: string, sign: string, cwd = rack.folder): Promise<StartedAdrift> {
    const command = start(line, cwd);
    await vi.waitFor(() => expect(command.output()).toContain(sign), patience);
    return command;
  }

  /** Returns the leader, once all boards follow one that is not `former`. */
  function leaderOfAll(former = ""): Promise<string> {
    return vi.waitFor(async () => {
      const table = await adrift("status");
      expect(table.match(/ follower /g)).toHaveLength(2);
      const [, leader = former] = /^(\S+) +leader /m.exec(table) ?? [];
      expect(leader).not.toBe(former);
      return leader;
    }, patience);
  }

  function untilLedWithout(board: string): Promise<void> {
    const otherLeader = new RegExp(`^(?!${board})\\S+ +leader `, "m");
    return vi.waitFor(async () => expect(await adrift("status")).toMatch(otherLeader), patience);
  }

  /** A folder with the files that `init` says to give a new client. */
  async function folderOfStudent(name: string): Promise<string> {
    const folder = temporaryFolder();
    const [, files = ""] = /only these files: (.*)/.exec(await adrift(`init --client ${name}`)) ?? [];
    for (const file of files.split(", ")) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      copyFileSync(join(rack.folder, file), join(folder, file));
    }
    return folder;
  }

  beforeAll(async () => {
    rack = await RackOfProcesses.start();
    appendFileSync(rack.benchFile, "cutter: broker\n");
    await adrift("init --client client");
    await adrift("put greeting hello --timeout 1m");
  });
  afterEach(async () => {
    for (const { child } of started) child.kill("SIGINT");
    await Promise.all(started.splice(0).map(({ ended }) => ended));
  });
  afterAll(() => rack?.stop());

  test("a cut of the leader causes an election, and other terminals can add a cut and heal both", async () => {
    const leader = await leaderOfAll();
    const holder = await startUntil("cut leader --for 10m", `${leader} is cut, for 10m.`);
    await untilLedWithout(leader);
    expect(JSON.parse(await adrift("cut follower --json")).cuts).toHaveLength(2);
    expect(await adrift("cut pi-7", 64)).toContain('There is no cable "pi-7"');
    expect((await adrift("heal")).match(/ is whole\./g)).toHaveLength(2);
    expect((await holder.ended).status).toBe(0);
    await leaderOfAll();
  });

  test("a partition ends by itself, or with Ctrl-C", async () => {
    const said = await adrift("partition pi-1|pi-2,pi-3 --for 1s");
    expect(said).toMatch(/Groups now: pi-1 \| pi-2, pi-3\n.*The cut of pi-1 has ended/s);
    const leader = await leaderOfAll();
    const holder = await startUntil(`partition ${leader} --for 10m`, "Ctrl-C");
    await untilLedWithout(leader);
    holder.child.kill("SIGINT");
    expect((await holder.ended).status).toBe(0);
    await leaderOfAll();
    expect(JSON.parse(await adrift("heal --json"))).toMatchObject({ cables: [], cuts: [], leftovers: [] });
  });

  test("while the page holds the cutters, it carries out a cut and ends it", async () => {
    const leader = await leaderOfAll();
    await startUntil(`open --bench rack --port ${await reservePort()}`, "The page is at");
    expect(await adrift("cut leader --for 5s")).toBe(`${leader} is cut, for 5s.\n`);
    expect(await leaderOfAll(leader)).not.toBe(leader);
  });

  test("while a local bench runs here, commands use it and say so", async () => {
    writeFileSync(join(rack.folder, "local.yaml"), "boards: 1\n");
    const up = await startUntil(`up --bench local.yaml --port ${await reservePort()}`, "Ctrl-C");
    expect(up.output()).toContain("While this local bench runs, the commands in this folder use it.");
    const note = "Using the local bench that runs in this folder. For the rack, add --bench rack.\n";
    expect(await start("get greeting --timeout 1m").ended).toEqual({ status: 0, out: "null\n", err: note });
    expect(await start("cut pi-1").ended).toEqual({ status: 0, out: "pi-1 is cut, for 1m.\n", err: note });
    expect(await adrift("get greeting --bench rack")).toBe("hello\n");
    expect(await adrift("heal --bench rack")).toBe("The rack rack shows no cut.\n");
  });

  test("with the files that init names, a student can use the rack, but not cut its cables", async () => {
    const folder = await folderOfStudent("cleo");
    expect(await adrift("get greeting", 0, folder)).toBe("hello\n");
    expect(await adrift("cut leader", 64, folder)).toContain("has only the key of cleo");
  });

  test.skipIf(lacksBrowser)("the student's page shows the teacher's cut, and cannot act", async () => {
    const leader = await leaderOfAll();
    const folder = await folderOfStudent("dana");
    const { output } = await startUntil(`open --bench rack --port ${await reservePort()}`, "The page is at", folder);
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const errors: string[] = [];
    const page = await visit(browser, /http:\S+/.exec(output())?.[0] ?? "", errors);
    await button(page, new RegExp(`^${leader} leads`)).waitFor();
    expect(await button(page, `Cut cable ${leader}`).isDisabled()).toBe(true);
    await page.getByText("This page is read-only").first().waitFor();
    await startUntil("cut leader --for 10m", `${leader} is cut`);
    await button(page, new RegExp(`^(?!${leader})pi-\\d leads`)).waitFor();
    await adrift("heal");
    await button(page, new RegExp(`^${leader} follows pi-\\d, term`)).waitFor();
    expect(errors).toEqual([]);
  });

  test("a restore brings the rack back to its backup", async () => {
    expect(await adrift("backup monday.backup --timeout 20s")).toContain("verified");
    await adrift("put greeting later");
    expect(await adrift("restore monday.backup --yes")).toContain("The boards are starting");
    await leaderOfAll();
    expect(await adrift("get greeting --timeout 1m")).toBe("hello\n");
  });
});
