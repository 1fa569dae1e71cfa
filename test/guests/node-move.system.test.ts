/** Moves racks that the previous release has set up on Node 20 to this version and Node 26, while clients write. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { lacksHistory, type Release } from "../upgrades/release.fixture.ts";
import { type Home, homeParts } from "./home.fixture.ts";
import { buildPreviousRelease, copyToLaptop, node20Archive, previousAdrift } from "./previous-release.fixture.ts";
import { Writers } from "./running-writers.fixture.ts";
import { expectWholeCluster, slowly, useHome } from "./steps.fixture.ts";

const before = expect.stringMatching(/^v20\.19\.\d+ previous$/);
const after = `${process.version} today`;

/** Prints the version of the service's process, and which program it has. Only today's program names its Node. */
const running = `
  "/proc/$(systemctl show -P MainPID adrift)/exe" --version
  grep -q '^// adrift-node' /opt/adrift/board.mjs && echo today || echo previous`;

async function runningOn(home: Home, boards: readonly string[]): Promise<readonly string[]> {
  await expectWholeCluster(home);
  return await Promise.all(boards.map(async (name) => (await home.guest(name).sh(running)).trim().replace("\n", " ")));
}

/** Lets a board's service fail on Node 26 only, by an option that Node 23 has dropped, and expects the rollback. */
async function expectRollback(home: Home, deploy: string, board: string): Promise<void> {
  const setting = "/etc/systemd/system/adrift.service.d/owner.conf";
  const guest = home.guest(board);
  await guest.sh(`
    printf '[Service]\\nEnvironment=NODE_OPTIONS=--experimental-default-type=module\\n' >${setting}
    systemctl daemon-reload`);
  const { status, screen } = await home.attempt(`${deploy} ${board}`);
  expect([status, screen]).toEqual([1, expect.stringContaining(`${board}: back to its old program`)]);
  expect(await guest.sh("journalctl -u adrift")).toContain("is not allowed in NODE_OPTIONS");
  await guest.sh(`rm ${setting}; systemctl daemon-reload`);
}

describe.skipIf(lacks(...homeParts, "git") || lacksHistory())("racks of the previous release on Node 20", () => {
  let release: Release;
  beforeAll(async () => {
    release = await buildPreviousRelease();
  });
  afterAll(() => release?.remove());

  describe("adopted Pis, of which two has Debian's Node and lacks libatomic1", () => {
    const boards = ["one", "two", "three"];
    const home = useHome(boards);
    let writers: Writers;
    let mirror: string;
    let deploy: string;
    const files = () =>
      Promise.all(boards.map((name) => home.guest(name).sh("find /opt/adrift -printf '%p %T@ %l\\n'; dpkg -l")));

    /** Expects a failure that changes no board. */
    async function expectRefusal(line: string, reason: RegExp): Promise<void> {
      const unchanged = await files();
      const { status, screen } = await home.attempt(line);
      expect([status === 0, screen]).toEqual([false, expect.stringMatching(reason)]);
      expect(await files()).toEqual(unchanged);
    }

    beforeAll(async () => {
      mirror = home.mirrorNode();
      deploy = `NODEJS_ORG_MIRROR=${mirror} adrift deploy`;
      await copyToLaptop(release, home);
      await Promise.all(boards.map((hostname) => home.startOwned({ hostname, user: "pi", key: home.ownersKey() })));
    });

    test("the previous release adopts them, and serves the clients on Node 20", async () => {
      await home.guest("two").sh("apt-get update && apt-get install -y nodejs");
      const adopt = `NODEJS_ORG_MIRROR=${mirror} ${previousAdrift} adopt`;
      await home.type(`${adopt} pi@one.local pi@three.local --node ${node20Archive}`);
      await home.type(`${adopt} pi@two.local`);
      // In Debian 13, NetworkManager depends on it, so apt would remove that too.
      await home.guest("two").sh("dpkg --purge --force-depends libatomic1");
      writers = await Writers.start(home, "/home/ada/pis");
      await writers.expectProgress();
      expect(await runningOn(home, boards)).toEqual([before, before, before]);
    });

    test("doctor and a dry run show each board's Node", async () => {
      expect(await home.type("adrift doctor")).toContain("it has Node v20.19.0");
      const unchanged = await files();
      const screen = await home.type(`NODEJS_ORG_MIRROR=${mirror}/missing adrift deploy --dry-run`);
      expect(screen).toMatch(/one: .*its Node from v20\.19\.0 to 26 for linux-\w+\n/);
      expect(screen).toMatch(/two: .*its Node from v20\.19\.\d+ to 26 for linux-\w+, with libatomic1/);
      expect(await files()).toEqual(unchanged);
    });

    test("without the download, or with an unfit archive, no board changes", async () => {
      await expectRefusal(`NODEJS_ORG_MIRROR=${mirror}/missing adrift deploy`, /404.*--node FILE/s);
      await expectRefusal(`${deploy} --node ${node20Archive}`, /too old for a board/);
    });

    test("when one board cannot get the library, then none changes, and the message names the command", async () => {
      const two = home.guest("two");
      await two.sh("sed -i 's|/debian |/missing |' /etc/apt/sources.list");
      await expectRefusal(deploy, /two .*"sudo apt-get install libatomic1"/s);
      await two.sh("sed -i 's|/missing |/debian |' /etc/apt/sources.list");
    });

    test("when one board has too little space, then none changes", async () => {
      const three = home.guest("three");
      await three.sh(
        "mount -t tmpfs -o size=250m small /mnt; cp -a /opt/adrift /mnt/; mount --bind /mnt/adrift /opt/adrift",
      );
      await expectRefusal(deploy, /three: unchanged: .* MB are free/);
      await three.sh("umount --lazy /opt/adrift /mnt");
    });

    test("when a board does not come back, then it returns to Node 20 and the previous release", async () => {
      await expectRollback(home, deploy, "one");
      expect(await runningOn(home, boards)).toEqual([before, before, before]);
      await writers.expectProgress();
    });

    test("after a power cut while a board gets Node, it starts as before", async () => {
      const three = home.guest("three");
      const attempt = home.attempt(`${deploy} three`);
      await expect.poll(() => existsSync(join(three.root, "opt/adrift/node.new/node"))).toBe(true);
      await three.cutPower();
      await three.switchOn();
      expect(await attempt).toMatchObject({ status: 1, screen: expect.stringContaining("three: unchanged") });
      expect(await runningOn(home, boards)).toEqual([before, before, before]);
    });

    test("after Ctrl-C one board has moved, and a repeat moves the others", async () => {
      expect((await home.attempt(deploy, /: copying/)).screen).toContain("Stopped, as you asked");
      expect((await runningOn(home, boards)).toSorted()).toEqual([before, before, after]);
      expect((await home.type(deploy)).match(/: updated/g)).toHaveLength(2);
      expect(await runningOn(home, boards)).toEqual([after, after, after]);
      for (const name of boards)
        expect(await home.guest(name).sh("readlink /opt/adrift/bin/node")).toBe("../node/bin/node\n");
      expect(await home.guest("two").sh("/usr/bin/node --version")).toMatch(/^v20/);
      expect(await home.type("adrift doctor")).not.toContain("it has Node");
      await writers.expectProgress();
    });

    test("the guide's commands take a board back by hand", async () => {
      const guide = readFileSync(new URL("../../docs/guide/deploy.md", import.meta.url), "utf8");
      const commands = guide.match(/(?<=^\$ )sudo .*/gm) ?? [];
      for (const name of ["one", "two"]) {
        await home.guest(name).sh(commands.join("\n"));
        expect(await runningOn(home, [name])).toEqual([before]);
      }
    });

    test("with the previous release's bundle, the last board goes back too", async () => {
      const screen = await home.type(`${deploy} --bundle /opt/previous/package/dist/board.mjs`);
      expect(screen.match(/^\w+: (?:updated|already)/gm)?.toSorted()).toEqual([
        "one: already",
        "three: updated",
        "two: already",
      ]);
      expect(await runningOn(home, boards)).toEqual([before, before, before]);
    });

    test("a laptop without Internet moves all boards with an archive", async () => {
      await home.type(
        `curl -fso node.tar.gz ${mirror}/latest-v26.x/node-${process.version}-linux-${process.arch}.tar.gz`,
      );
      await home.type(`NODEJS_ORG_MIRROR=${mirror}/missing adrift deploy --node node.tar.gz`);
      expect(await runningOn(home, boards)).toEqual([after, after, after]);
      await writers.expectProgress();
    });

    test("no acknowledged write is lost", () => writers.expectNothingLost());
  });

  describe("Pis with flashed cards and Debian's Node", () => {
    const boards = ["pi-1", "pi-2", "pi-3"];
    const home = useHome(boards);
    let writers: Writers;
    let deploy: string;

    beforeAll(async () => {
      deploy = `NODEJS_ORG_MIRROR=${home.mirrorNode()} adrift deploy`;
      await copyToLaptop(release, home);
    });

    test("the previous release writes their cards, and serves the clients on Node 20", async () => {
      await home.type(`${previousAdrift} init --bench three-pis`);
      for (const name of boards) {
        await home.type(`${previousAdrift} flash ${name} --image raspios-lite.img.xz --out ${name}.img`);
        await home.guest(name).install(home.pathOf(`${name}.img`));
      }
      await Promise.all(boards.map((name) => home.guest(name).switchOn()));
      const isActive = (name: string) => home.guest(name).sh("systemctl is-active adrift");
      for (const name of boards) await vi.waitFor(() => isActive(name), { ...slowly, timeout: 600_000 });
      writers = await Writers.start(home, "/home/ada/pis");
      await writers.expectProgress();
      expect(await runningOn(home, boards)).toEqual([before, before, before]);
    });

    test("when a board does not come back, then it returns to Node 20 and the previous release", async () => {
      await expectRollback(home, deploy, "pi-2");
      expect(await runningOn(home, boards)).toEqual([before, before, before]);
    });

    test("all boards move, and start with Node 26 after a power cut", async () => {
      await home.type(deploy);
      await writers.expectProgress();
      const guests = boards.map((name) => home.guest(name));
      await Promise.all(guests.map((guest) => guest.cutPower()));
      await Promise.all(guests.map((guest) => guest.switchOn()));
      await writers.expectProgress();
      expect(await runningOn(home, boards)).toEqual([after, after, after]);
    });

    test("no acknowledged write is lost", () => writers.expectNothingLost());
  });
});
