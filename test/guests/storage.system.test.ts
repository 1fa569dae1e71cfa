import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { homeParts } from "./home.fixture.ts";
import { commandsOf, expectWholeCluster, slowly, useHome } from "./steps.fixture.ts";

const boards = ["one", "two", "three"];
const [adopt = ""] = commandsOf("Pis that already run");
const guide = readFileSync(new URL("../../docs/guide/operating.md", import.meta.url), "utf8");
const ssdSteps = /# Keep the data on an SSD\n[^#]*?```sh\n([^`]*)\n```/.exec(guide)?.[1]?.split("\n") ?? [];
const overlay = "--volatile=overlay";

describe.skipIf(lacks(...homeParts))("the storage of three adopted Pis", () => {
  const home = useHome(boards);
  const drives = useTemporaryFolder();
  const three = home.guest("three");
  /** A folder of this computer stands in for a drive, which `/etc/fstab` mounts at `/mnt/ssd`. */
  const ssdOf = (name: string): string => `--bind=${join(drives, name)}:/run/ssd/drive:idmap`;
  const adoptAll = (): string => `NODEJS_ORG_MIRROR=${mirror} ${adopt}`;
  const memberOfThree = (): Promise<string> => three.sh("grep -a '^{' /var/lib/adrift/log/boot");
  let mirror: string;
  let member: string;

  beforeAll(async () => {
    const key = home.ownersKey();
    for (const name of boards) mkdirSync(join(drives, name));
    await Promise.all(boards.map((hostname) => home.startOwned({ hostname, user: "pi", key }, ssdOf(hostname))));
    await Promise.all(boards.map((name) => home.guest(name).sh(mountSsd("/mnt/ssd"))));
    mirror = home.mirrorNode();
  });

  /** Cuts the power of a Pi, and boots it with these options of systemd-nspawn. */
  async function restart(name: string, ...options: readonly string[]): Promise<void> {
    const guest = home.guest(name);
    await guest.cutPower();
    await guest.switchOn(...options);
    await expect.poll(() => home.attempt(`getent hosts ${name}.local`), slowly).toMatchObject({ status: 0 });
  }

  async function expectFailure(line: string, words: string): Promise<void> {
    const attempt = async () => {
      const { status, screen } = await home.attempt(line);
      return { hasFailed: status !== 0, screen: screen.replaceAll(/\s+/g, " ") };
    };
    await expect.poll(attempt, slowly).toEqual({ hasFailed: true, screen: expect.stringContaining(words) });
  }

  /** All three places must give the reason, and `adopt` must refuse with it. */
  async function expectRefusal(ofBoard: string, ofSystem = ofBoard): Promise<void> {
    const status = async () => (await home.attempt("adrift status")).screen.replaceAll(/\s+/g, " ");
    await expect.poll(status, slowly).toContain(ofBoard);
    expect(await three.sh("journalctl -b -u adrift")).toContain(ofBoard);
    await expectFailure("adrift doctor", ofSystem);
    await expectFailure(`${adoptAll()} --dry-run`, ofSystem);
  }

  async function expectSameMember(): Promise<void> {
    await expectWholeCluster(home);
    expect(await memberOfThree()).toBe(member);
    expect(await home.type("adrift get greeting")).toContain("hello");
  }

  test("given a link into a private home, then the first adoption puts the log on the SSD", async () => {
    await home.guest("one").sh(`
      chmod 700 /home/pi; ${mountSsd("/home/pi/ssd")}
      mkdir /home/pi/ssd/adrift; ln -s /home/pi/ssd/adrift /var/lib/adrift`);
    await home.type(adoptAll());
    await expectWholeCluster(home);
    await home.type("adrift put greeting hello");
    expect(readFileSync(join(drives, "one/adrift/log/boot"), "utf8")).toContain('"one"');
    member = await memberOfThree();
  });

  test("given an overlay, then the board stays out, and returns with its data when that is switched off", async () => {
    await restart("three", overlay, ssdOf("three"));
    await expectRefusal("/var/lib/adrift is on an overlay");
    await home.type("adrift backup early.backup --bench bench.yaml");
    await expectFailure("adrift restore early.backup --bench bench.yaml", "/var/lib/adrift is on an overlay");
    await home.type("(cat bench.yaml; echo 'quotaMegabytes: 40') >other.yaml");
    await expectFailure("adrift deploy three --bench other.yaml", "/var/lib/adrift is on an overlay");
    await restart("three", ssdOf("three"));
    await expectSameMember();
  });

  test("given only its records in memory, then the board stays out", async () => {
    await three.sh("mkdir /dev/shm/kafka; ln -s /dev/shm/kafka /var/lib/adrift/kafka; chmod 777 /dev/shm/kafka");
    await three.sh("systemctl restart adrift");
    await expectRefusal("/var/lib/adrift/kafka is in memory (tmpfs)");
    await three.sh("rm /var/lib/adrift/kafka; systemctl restart adrift");
    await expectSameMember();
  });

  test("the guide's steps move a board to its SSD", async () => {
    expect(ssdSteps.at(-1)).toBe("sudo reboot");
    await three.sh(ssdSteps.slice(0, -1).join("\n"));
    await restart("three", ssdOf("three"));
    await expectSameMember();
    expect(readFileSync(join(drives, "three/adrift/log/boot"), "utf8")).toContain(member);
  });

  test("given its data on the SSD, then the board runs under an overlay, which only adopt refuses", async () => {
    await restart("three", overlay, ssdOf("three"));
    await expectSameMember();
    expect(await home.type("adrift doctor")).toContain("Its data is on a disk");
    await expectFailure(`${adoptAll()} --dry-run`, "would lose the installation");
  });

  test("given a mount without its SSD, then the board does not start on the card, and doctor names the mount", async () => {
    await restart("three");
    await expectFailure("adrift doctor", "/mnt/ssd is in /etc/fstab but not mounted");
    expect(await three.sh("ls -A /var/lib/adrift")).toBe("");
  });

  test("given a link without its SSD, then the board waits, also if the card has such a folder", async () => {
    await three.sh(`
      sed -i '\\| /var/lib/adrift |d' /etc/fstab; systemctl daemon-reload
      rmdir /var/lib/adrift; ln -s /mnt/ssd/adrift /var/lib/adrift; systemctl restart adrift`);
    const notMounted = "/var/lib/adrift lacks its disk: /mnt/ssd is in /etc/fstab but not mounted";
    await expectRefusal("a link to a missing folder", notMounted);
    // The board looks again by itself.
    await three.sh("mkdir /mnt/ssd/adrift");
    await expectRefusal(notMounted);
    expect(await three.sh("ls -A /mnt/ssd/adrift")).toBe("");
    await restart("three", ssdOf("three"));
    await expectSameMember();
  });

  test("given a link and the unit of version 0.6.0, then doctor advises an adoption, which starts the board", async () => {
    await three.sh(`
      sed -i 's/^UMask=.*/&\\nStateDirectory=adrift/' /etc/systemd/system/adrift.service
      systemctl daemon-reload; systemctl restart --no-block adrift`);
    await expectFailure("adrift doctor", "does not start. Adopt it again");
    await home.type(adoptAll());
    await expectSameMember();
  });

  test("with a mount and with links, deploy, restore, removal and another adoption keep the data on the SSDs", async () => {
    await home.guest("two").sh(ssdSteps.slice(0, -1).join("\n"));
    await restart("two", ssdOf("two"));
    await expectWholeCluster(home);
    await home.type("echo 'quotaMegabytes: 48' >>bench.yaml; adrift deploy --bench bench.yaml");
    await home.type("adrift backup one.backup --bench bench.yaml && adrift restore one.backup --bench bench.yaml");
    await expectWholeCluster(home);
    member = await memberOfThree();
    await home.type(`${adopt} --remove`);
    await home.type(adoptAll());
    await Promise.all(boards.map((name) => restart(name, ssdOf(name))));
    await expectSameMember();
    for (const name of boards) expect(existsSync(join(drives, name, "adrift/set-aside"))).toBe(true);
    await home.type("adrift doctor");
  });

  test("when two SSDs are blank, then the cluster recovers from the one behind a link", async () => {
    const erase = "systemctl stop adrift; find /var/lib/adrift/ -mindepth 1 -delete";
    const blank = ["two", "three"].map((name) => home.guest(name));
    await Promise.all(blank.map((guest) => guest.sh(erase)));
    await Promise.all(blank.map((guest) => guest.sh("systemctl start adrift")));
    await expectFailure("adrift status", "No board leads");
    await home.type("adrift recover --bench bench.yaml");
    await expectWholeCluster(home);
    expect(await home.type("adrift get greeting")).toContain("hello");
  });
});

/** The commands that mount the drive, now and at each boot. Without the drive, its unit fails. */
function mountSsd(point: string): string {
  const options = "bind,nofail,x-systemd.requires=drive.service";
  return `
    printf '[Unit]\\nDefaultDependencies=no\\n[Service]\\nType=oneshot\\nExecStart=test -d /run/ssd/drive\\n' >/etc/systemd/system/drive.service
    echo '/run/ssd/drive ${point} none ${options} 0 0' >>/etc/fstab
    systemctl daemon-reload; mkdir -p ${point}; mount ${point}`;
}
