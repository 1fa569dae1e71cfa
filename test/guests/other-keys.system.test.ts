import { beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { homeParts } from "./home.fixture.ts";
import { expectWholeCluster, slowly, useHome } from "./steps.fixture.ts";

const boards = ["one", "two", "three"];
const inOldFolder = "cd ~/old; adrift";
const recover = `${inOldFolder} recover --without one --without two`;

describe.skipIf(lacks(...homeParts))("a Pi and a copy of the folder that have missed a change of keys", () => {
  const home = useHome(boards);
  const onRekeyed = (script: string) => Promise.all(["one", "two"].map((name) => home.guest(name).sh(script)));
  const screenOf = async (line: string) => (await home.attempt(line)).screen;
  let adopt: string;

  beforeAll(async () => {
    const key = home.ownersKey();
    await Promise.all(boards.map((hostname) => home.startOwned({ hostname, user: "pi", key })));
    adopt = `NODEJS_ORG_MIRROR=${home.mirrorNode()} adrift adopt`;
    await home.type(`${adopt} pi@one.local pi@two.local pi@three.local`);
    await home.type("adrift put greeting hello --timeout 20s && cp -a . ~/old");
    await home.guest("three").sh("systemctl stop adrift ssh");
    await home.type(`${adopt} pi@one.local pi@two.local --new-keys`);
    await home.guest("three").sh("systemctl start ssh adrift");
  });

  async function expectRefusal(line: string): Promise<void> {
    const { status, screen } = await home.attempt(line);
    expect([status, screen]).toEqual([1, expect.stringContaining("one, two answer with other keys")]);
    expect(screen).not.toMatch(/adrift recover|--without/);
  }

  test("each folder shows the boards of the other side as having other keys", async () => {
    await expect.poll(() => screenOf("adrift status"), slowly).toMatch(/^three +other keys/m);
    await expect.poll(() => screenOf(`${inOldFolder} status`), slowly).toMatch(/^one +other keys/m);
    const { boards: rows } = JSON.parse(await screenOf(`${inOldFolder} status --json 2>/dev/null`));
    expect(rows.map(({ hasOtherKeys }) => hasOtherKeys)).toEqual([true, undefined, true]);
  });

  test("no command in the old folder advises a recovery, and neither does the board's log", async () => {
    for (const command of ["status", "members", "members remove one", "get greeting", "doctor"]) {
      const screen = await screenOf(`${inOldFolder} ${command}`);
      expect(screen).toMatch(/with\s+other\s+keys/);
      expect(screen).not.toMatch(/recover|cannot be reached/);
    }
    const journal = () => home.guest("three").sh("journalctl -u adrift");
    await expect.poll(journal, slowly).toContain("one, two answer with other keys");
    expect(await journal()).not.toContain("adrift recover");
  });

  test("recover refuses to leave them out, and does not advise that", async () => {
    await expectRefusal(`${inOldFolder} recover --yes`);
    await expectRefusal(`${recover} --yes`);
  });

  test("a folder that has lost its keys does not take the boards for dead", async () => {
    const inBareFolder = "mkdir -p ~/bare; cp bench.yaml ~/bare; cd ~/bare; adrift";
    for (const command of ["status", "recover --without one --without two --yes"]) {
      expect(await screenOf(`${inBareFolder} ${command}`)).toContain("answer with other keys");
    }
  });

  test("when only their SSH servers answer, then the keys are still noticed", async () => {
    await onRekeyed("systemctl stop adrift");
    await expectRefusal(`${inOldFolder} status`);
    await expectRefusal(`${recover} --yes`);
  });

  test("when nothing answers there, then they can be left out", async () => {
    await onRekeyed("systemctl stop ssh");
    await home.type(`${recover} --dry-run`);
    await onRekeyed("systemctl start ssh adrift");
  });

  test("the advised command brings the Pi back", async () => {
    await expect.poll(() => screenOf("adrift status"), slowly).toMatch(/ leader .*adopt USER@HOST --new-keys/s);
    await home.type(`${adopt} pi@three.local --new-keys`);
    await expectWholeCluster(home);
    expect(await home.type("adrift get greeting")).toContain("hello");
    expect(await screenOf(`${inOldFolder} status`)).toContain("accepts these keys");
  });
});
