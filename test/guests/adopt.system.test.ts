import { writeFileSync } from "node:fs";
import { beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { homeParts } from "./home.fixture.ts";
import { password } from "./images.fixture.ts";
import { commandsOf, expectValidRun, expectWholeCluster, testEverydayFaults, useHome } from "./steps.fixture.ts";

const boards = ["one", "two", "three"];
const [adopt = "", run = ""] = commandsOf("Pis that already run");

/** Prints a machine's name, network, account, SSH settings and Node. */
const ownersSettings = `
  hostname; id pi; grep ^pi: /etc/passwd /etc/shadow; sudo -l -U pi
  nmcli -g NAME connection | sort; NetworkManager --print-config
  ssh-keyscan -q localhost | sort; sshd -T -C user=pi | grep -i authentication
  find /etc/hosts /etc/netplan /etc/cloud /home/pi /boot/firmware -type f ! -empty -exec sha256sum {} + | sort
  node --version 2>&1 || true`;

describe.skipIf(lacks(...homeParts))("three Pis that already run, as in hardware/README.md", () => {
  const home = useHome(boards);
  const onAll = (script: string) => Promise.all(boards.map((name) => home.guest(name).sh(script)));
  let before: readonly string[];
  let noMirror: string;

  beforeAll(async () => {
    const key = home.ownersKey();
    await Promise.all(boards.map((hostname) => home.startOwned({ hostname, user: "pi", key })));
    await home.guest("two").sh("apt-get update && apt-get install -y nodejs");
    await home.guest("three").sh("echo 'AllowUsers pi' >>/etc/ssh/sshd_config; systemctl restart ssh");
    noMirror = `NODEJS_ORG_MIRROR=${home.mirrorNode()}/missing`;
    before = await onAll(ownersSettings);
  });

  test("without libatomic, or when the download fails, then nothing is changed", async () => {
    const one = home.guest("one");
    const library = (await one.sh("ls /usr/lib/*/libatomic.so.1")).trim();
    await one.sh(`mv ${library} /root`);
    expect((await home.attempt(adopt)).screen).toMatch(/one\.local.*"sudo apt-get install libatomic1"/s);
    await one.sh(`mv /root/libatomic.so.1 ${library}`);
    const { status, screen } = await home.attempt(`${noMirror} ${adopt}`);
    expect([status, screen]).toEqual([1, expect.stringMatching(/404.*--node FILE/)]);
    expect(await onAll("ls /opt")).toEqual(["", "", ""]);
    expect(await home.type("ls")).not.toMatch(/bench|keys/);
  });

  test("adopt asks for sudo's password without showing it, and keeps the owner's settings", async () => {
    const screen = await home.type(adopt);
    expect(screen).toContain("sudo password for pi@one.local");
    expect(screen).not.toContain(password);
    expect(await onAll(ownersSettings)).toEqual(before);
    const journals = (await onAll("journalctl")).join("");
    expect([password, "PRIVATE KEY"].filter((secret) => journals.includes(secret))).toEqual([]);
  });

  test("each board runs Adrift's own Node, also beside the system's Node 20", async () => {
    const running = await onAll('readlink "/proc/$(systemctl show -P MainPID adrift)/exe"; /opt/adrift/bin/node -v');
    expect(running).toEqual(boards.map(() => `/opt/adrift/node/bin/node\n${process.version}\n`));
  });

  test("the first experiment is valid, with cables that a person pulls", () => expectValidRun(home, run));

  testEverydayFaults(home, boards);

  test("a repeat keeps the data, and needs no download", async () => {
    await home.type(`${noMirror} ${adopt}`);
    await expectWholeCluster(home);
    expect(await home.type("adrift get greeting")).toContain("hello");
  });

  test("removal leaves no process, unit or login, and keeps the owner's settings", async () => {
    await home.type(`${adopt} --remove`);
    const remains = `
      find /etc /opt /usr /home -name '*adrift*'; systemctl list-units --all --no-legend '*adrift*'
      pgrep -a -u adrift || grep adrift-admin /etc/passwd || true`;
    expect(await onAll(remains)).toEqual(["", "", ""]);
    expect(await onAll(ownersSettings)).toEqual(before);
  });

  test("when they are adopted again, then the data is back, and the experiment is valid", async () => {
    await home.type(adopt);
    await expectWholeCluster(home);
    expect(await home.type("adrift get greeting")).toContain("hello");
    await expectValidRun(home, run);
  });

  test("a user's own nodes run on Adrift's Node, also on the Pi that has Node 20", async () => {
    const program = `require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body } = JSON.parse(line);
      const reply = { ...body, type: body.type + "_ok", in_reply_to: body.msg_id };
      console.error("runs on", process.version);
      console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
    });`;
    writeFileSync(home.pathOf("echo.cjs"), program);
    const { screen } = await home.attempt("adrift test -w echo --bench rack --time-limit 3 -- node echo.cjs");
    const versions = await home.type("grep -rho 'runs on v[0-9.]*' runs/latest/ | sort -u");
    expect(versions.trim(), screen).toBe(`runs on ${process.version}`);
  });
});
