import { describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { homeParts } from "./home.fixture.ts";
import { commandsOf, expectValidRun, testEverydayFaults, useHome } from "./steps.fixture.ts";

const boards = ["pi-1", "pi-2", "pi-3"];
const commands = commandsOf("Building a Raspberry Pi cluster");

describe.skipIf(lacks(...homeParts))("three new Pis on a home router, as in hardware/README.md", () => {
  const home = useHome(boards);

  test("init and flash write three cards, and sudo leaves no file to root", async () => {
    expect(commands).toHaveLength(5);
    // The laptop has no card reader.
    for (const line of commands.slice(0, -1))
      await home.type(line.replace(/(pi-\d)(.*)--drive \S+/, "$1$2--out $1.img"));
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
});
