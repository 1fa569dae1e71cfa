/** What the tests of both ways to three boards have in common. The tests of a file are the steps of one visit, in their order. */

import { readFileSync } from "node:fs";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { validRun } from "../../controller/bench/stalls.fixture.ts";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { Home } from "./home.fixture.ts";

/** Each poll starts processes. */
export const slowly = { interval: 1_000 } as const;

/** The commands of the section with this heading of `hardware/README.md`. */
export function commandsOf(heading: string): readonly string[] {
  const guide = readFileSync(new URL("../../hardware/README.md", import.meta.url), "utf8");
  const section = guide.split(`# ${heading}\n`)[1]?.split("\n#")[0];
  if (section === undefined) throw new Error(`hardware/README.md has no heading "${heading}".`);
  return section.match(/(?<=^\$ ).*/gm) ?? [];
}

/** Opens a home for the tests of a `describe`. After a failure, it prints the boards' journals and skips the later steps. */
export function useHome(boards: readonly string[]): Home {
  const home = new Home(useTemporaryFolder());
  let hasFailed = false;
  beforeAll(() => home.open());
  afterAll(() => home.close());
  beforeEach(({ skip, onTestFailed }) => {
    skip(hasFailed, "an earlier step has failed");
    onTestFailed(async () => {
      hasFailed = true;
      for (const name of boards) process.stderr.write(await home.guest(name).sh("journalctl -n 60").catch(String));
    });
  });
  return home;
}

/** Types a run of `cut-leader`, which must be valid. */
export async function expectValidRun(home: Home, line: string): Promise<void> {
  const verdict = await validRun(async () => {
    const { status, screen } = await home.attempt(line);
    expect(screen).toContain("Stored in runs/");
    expect(status, screen).toBe(/^UNKNOWN /m.test(screen) ? 2 : 0);
    return JSON.parse(await home.type("cat runs/latest/verdict.json"));
  });
  expect(verdict).toMatchObject({ verdict: "valid", cuts: { length: 3 } });
}

/** Waits until all three boards follow one leader, and each reaches all three brokers. */
export async function expectWholeCluster(home: Home): Promise<void> {
  const row = /^\S+ +(?:leader|follower) .* now +yes +\S+, \S+, \S+\n/.source;
  await expect.poll(() => home.type("adrift status"), slowly).toMatch(new RegExp(`(?:${row}){3}`, "m"));
}

/** Adds the tests of what happens to a running cluster at home. They leave the value `hello` under `greeting`. */
export function testEverydayFaults(home: Home, boards: readonly string[]): void {
  test("when the leader's cable is pulled, and it returns with another address, then it is found again", async () => {
    await expectWholeCluster(home);
    const [name = ""] = /^\S+(?= +leader )/m.exec(await home.type("adrift status")) ?? [];
    const leader = home.guest(name);
    await leader.setCable("down");
    await expect.poll(() => home.type("adrift status"), slowly).toMatch(new RegExp(`^${name} +offline`, "m"));
    await home.type("adrift put greeting hello");
    await leader.reserve("192.168.1.50");
    await leader.setCable("up");
    await expect.poll(() => leader.address(), slowly).toBe("192.168.1.50");
    await expectWholeCluster(home);
  });

  test("when each board reboots with a new address, which may have been another's, then it is found again", async () => {
    let free = "192.168.1.60";
    for (const guest of boards.map((name) => home.guest(name))) {
      const former = await guest.address();
      await guest.reserve(free);
      await guest.sh("systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl reboot");
      await expect.poll(() => guest.address(), slowly).toBe(free);
      await expectWholeCluster(home);
      free = String(former);
    }
  });

  test("after a power cut of all boards, the value is there, no unit has failed, and doctor is content", async () => {
    const guests = boards.map((name) => home.guest(name));
    await Promise.all(guests.map((guest) => guest.cutPower()));
    await Promise.all(guests.map((guest) => guest.switchOn()));
    await expectWholeCluster(home);
    expect(await home.type("adrift get greeting")).toContain("hello");
    for (const guest of guests)
      expect(await guest.sh("systemctl is-system-running --wait || systemctl --failed")).toBe("running\n");
    expect(await home.type("adrift doctor")).toMatch(/logins +ok/);
  });

  test("deploy brings a new setting to all boards", async () => {
    await home.type("echo 'quotaMegabytes: 48' >>bench.yaml; adrift deploy --bench bench.yaml");
    await expect.poll(() => home.type("adrift status"), slowly).toContain("of 48.0 MB");
  });

  test("with the cutter firewall, the experiment is valid without hands", async () => {
    await home.type("sed -i 's/^cutter: hand/cutter: firewall/' bench.yaml; grep '^cutter: firewall' bench.yaml");
    await expectValidRun(home, "adrift run cut-leader --bench rack");
  });
}
