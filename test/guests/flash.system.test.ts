import { describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { homeParts } from "./home.fixture.ts";
import {
  commandsOf,
  expectValidRun,
  expectWholeCluster,
  slowly,
  testEverydayFaults,
  useHome,
} from "./steps.fixture.ts";

const boards = ["pi-1", "pi-2", "pi-3"];
const commands = commandsOf("Building a Raspberry Pi cluster");

describe.skipIf(lacks(...homeParts))("three new Pis on a home router, as in hardware/README.md", () => {
  const home = useHome(boards);

  test("init and flash write three cards with one download, and sudo leaves no file to root", async () => {
    expect(commands).toHaveLength(5);
    const sudo = `sudo NODEJS_ORG_MIRROR=${home.mirrorNode()} `;
    let screen = "";
    for (const line of commands.slice(0, -1)) {
      // The laptop has no card reader.
      screen += await home.type(line.replace("sudo ", sudo).replace(/(pi-\d)(.*)--drive \S+/, "$1$2--out $1.img"));
    }
    expect(screen.match(/Downloading node-/g)).toHaveLength(1);
    expect(await home.type("find . ! -user ada")).toBe("");
  });

  test("run waits for the first boot, and is valid with cables that a person pulls", async () => {
    for (const name of boards) await home.guest(name).install(home.pathOf(`${name}.img`));
    await Promise.all(boards.map((name) => home.guest(name).switchOn()));
    await expectValidRun(home, commands.at(-1) ?? "");
  });

  test.each(boards)("cloud-init has accepted the card of %s, on which no key is left", async (name) => {
    const guest = home.guest(name);
    const { errors, recoverable_errors: warnings } = JSON.parse(await guest.sh("cloud-init status --format json"));
    expect([errors, warnings]).toEqual([[], {}]);
    expect(await guest.sh("grep -rl 'PRIVATE KEY' /boot/firmware || true")).toBe("");
  });

  testEverydayFaults(home, boards);

  test("when Avahi renames a board, and the others restart, then it takes part", async () => {
    const renamed = home.guest("pi-3");
    await renamed.sh("busctl call org.freedesktop.Avahi / org.freedesktop.Avahi.Server SetHostName s pi-3-2");
    for (const name of ["pi-1", "pi-2"]) {
      const guest = home.guest(name);
      const lookUp = "systemctl restart avahi-daemon; getent hosts pi-3.local || echo unknown";
      await expect.poll(() => guest.sh(lookUp), slowly).toBe("unknown\n");
      await guest.sh("systemctl restart adrift");
    }
    // Without pi-2, a write needs the renamed board.
    await home.guest("pi-2").sh("systemctl stop adrift");
    await home.type("adrift put greeting renamed --timeout 2m");
    await home.guest("pi-2").sh("systemctl start adrift");
  });

  test("on a switch without DHCP, the boards take link-local addresses, and the cluster forms", async () => {
    const guests = boards.map((name) => home.guest(name));
    await Promise.all(guests.map((guest) => guest.cutPower()));
    // This word makes dnsmasq ignore a guest.
    for (const guest of guests) await guest.reserve("ignore");
    await home.guest("laptop").sh("ip address add 169.254.0.1/16 dev eth0");
    await Promise.all(guests.map((guest) => guest.switchOn()));
    await expectWholeCluster(home);
    for (const guest of guests) expect(await guest.address()).toMatch(/^169\.254\./);
    expect(await home.type("adrift get greeting")).toContain("renamed");
  });
});
