import { text } from "node:stream/consumers";
import { beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { homeParts } from "./home.fixture.ts";
import { expectWholeCluster, slowly, useHome } from "./steps.fixture.ts";

const boards = ["one", "two", "three"];

describe.skipIf(lacks(...homeParts))("mistakes with one Pi, in a cluster that must keep its data", () => {
  const home = useHome(boards);
  const [one, two, three] = boards.map((name) => home.guest(name));
  let adopt: string;

  async function expectRefusal(line: string, message: string | RegExp): Promise<void> {
    const { status, screen } = await home.attempt(line);
    expect([status, screen]).toEqual([64, expect.stringMatching(message)]);
  }

  async function expectValue(value: string): Promise<void> {
    await expectWholeCluster(home);
    expect(await home.type("adrift get greeting")).toContain(value);
  }

  beforeAll(async () => {
    const key = home.ownersKey();
    await Promise.all(boards.map((hostname) => home.startOwned({ hostname, user: "pi", key })));
    adopt = `NODEJS_ORG_MIRROR=${home.mirrorNode()} adrift adopt`;
    await home.type(`${adopt} pi@one.local pi@two.local && cp bench.yaml earlier.yaml`);
    await home.type("adrift put greeting hello --timeout 20s");
  });

  test("a running copy of a card is called that, and joins as a new board when its data is set aside", async () => {
    await two.sh("systemctl stop adrift");
    const card = "etc/adrift opt/adrift var/lib/adrift var/lib/adrift-authority.pem usr/lib/sysusers.d/adrift.conf";
    const unpacking = three.spawn("tar", "-xC", "/");
    two.spawn("tar", "-cC", "/", ...card.split(" "), "etc/systemd/system/adrift.service").stdout.pipe(unpacking.stdin);
    expect(await text(unpacking.stderr)).toBe("");
    await two.sh("systemctl start adrift");
    await home.type("adrift put greeting hello --timeout 20s");
    await three.sh(`systemd-sysusers; chown -R adrift: /var/lib/adrift; chgrp -R adrift /etc/adrift
      systemctl daemon-reload; systemctl enable --now --no-block adrift`);
    await expect.poll(async () => (await home.attempt("adrift status")).screen, slowly).toContain("two copies");

    await expectRefusal(`${adopt} pi@three.local`, "copy of that of two, which is still at two.local");
    expect(await home.type(`${adopt} pi@three.local --set-aside`)).toContain("→ three, at three.local: joins");
    expect(await three.sh("cat /var/lib/adrift/set-aside/*/log/boot")).toContain('"board":"two"');
    await expectValue("hello");
  });

  test("an old bench.yaml gets its member and its port back", async () => {
    await home.type("echo 'protocols: { redis: true }' >>bench.yaml; adrift deploy --bench bench.yaml");
    const screen = await home.type(`cp earlier.yaml bench.yaml; ${adopt} pi@one.local pi@two.local`);
    expect(screen).toMatch(/lacks the member three.*lacks the protocol redis/s);
    expect(screen).toContain("Ports: 8883 (broker), 6379 (Redis clients)\n");
    await expectValue("hello");
  });

  test("a Pi that has missed new keys, and was recovered alone, is refused", async () => {
    await three.sh("systemctl stop adrift ssh");
    await home.type(`cp -a . ~/old; ${adopt} pi@one.local pi@two.local --new-keys`);
    await three.sh("systemctl start ssh adrift");
    for (const guest of [one, two]) await guest.sh("systemctl stop adrift ssh");
    await home.type("cd ~/old; adrift recover --without one --without two");
    for (const guest of [one, two]) await guest.sh("systemctl start ssh adrift");
    await home.type("adrift put greeting later --timeout 30s");
    await expectRefusal(`${adopt} pi@three.local --new-keys`, "recovered apart from the running one");
  });

  test("after its removal, it joins without that data", async () => {
    await home.type(`${adopt} --remove pi@three.local`);
    await home.type(`${adopt} pi@three.local --set-aside`);
    await expectValue("later");
  });

  test("a Pi whose data cannot be identified is refused, and joins without it", async () => {
    await three.sh(`systemctl stop adrift; cd /var/lib/adrift/log
      for file in log-*; do printf XXXX | dd of=$file bs=1 seek=40 conv=notrunc; done`);
    await expectRefusal(`${adopt} pi@three.local`, "unknown which cluster its data belongs to");
    await home.type(`${adopt} pi@three.local --set-aside`);
    await expectValue("later");
  });

  test("a Pi whose log lacks its boot record is refused", async () => {
    await three.sh("systemctl stop adrift; mv /var/lib/adrift/log/boot /root");
    await expectRefusal(`${adopt} pi@three.local`, "boot: the file is missing");
    await three.sh("mv /root/boot /var/lib/adrift/log; systemctl start adrift");
  });

  test("a Pi that was uninstalled is not said to have other keys", async () => {
    await home.type(`${adopt} --remove pi@three.local --keep-members`);
    expect((await home.attempt("adrift doctor")).screen).not.toMatch(/other\s+keys/);
    await home.type(`${adopt} pi@three.local`);
    await expectValue("later");
  });
});
