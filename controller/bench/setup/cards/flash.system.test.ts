/**
 * Writes an image like Raspberry Pi OS's, made by sfdisk, mkfs.vfat and mke2fs, checks it with fsck, and runs the script of the
 * first boot in a folder.
 */

import { execFileSync, spawnSync } from "node:child_process";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { lacks } from "../../../../test/parts.fixture.ts";
import { runAdriftSync, startAdrift } from "../../../base/adrift-process.fixture.ts";
import { builtCommand } from "../../../base/command.fixture.ts";
import { useNodeMirror } from "../node/mirror.fixture.ts";

const adrift = await builtCommand();
const images = fileURLToPath(new URL("../../../../hardware/image/", import.meta.url));
const isMissing = lacks("sfdisk", "mkfs.vfat", "mcopy", "mke2fs", "e2fsck", "fsck.vfat", "xz");

const megabyte = 1 << 20;
const bootAt = 4 * megabyte;
const bootBytes = 64 * megabyte;
const rootAt = bootAt + bootBytes;
const rootBytes = 16 * megabyte;

useNodeMirror();
let env: NodeJS.ProcessEnv;
let folder: string;
/** The files of pi-1's boot partition. */
let card: string;
beforeAll(() => {
  if (isMissing) return;
  env = { ...process.env, MTOOLS_SKIP_CHECK: "1" };
  folder = mkdtempSync(join(tmpdir(), "adrift-flash-"));
  makeStockImage();
  const bench = "name: lab\nboards: [pi-1, pi-2, pi-3]\nbrokers: [{ name: broker, address: 192.168.7.2 }]\n";
  writeFileSync(join(folder, "bench.yaml"), bench);
  expect(run(["init", ".", "--host", "192.168.7.2"]).status).toBe(0);
  const { status, err } = run(["flash", "pi-1", "--image", "stock.img.xz", "--out", "card.img"]);
  expect({ status, err }).toEqual({ status: 0, err: "Downloading node-v26.1.0-linux-arm64.tar.gz\n" });
  card = filesOf("card.img", "card");
});
afterAll(() => {
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
});

function sh(command: string): string {
  return execFileSync("sh", ["-ec", command], {
    cwd: folder,
    env,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  });
}

function run(args: readonly string[]): { readonly status: number | null; readonly out: string; readonly err: string } {
  const { status, stdout, stderr } = runAdriftSync(args, { cwd: folder, env });
  return { status, out: stdout, err: stderr };
}

function makeStockImage(): void {
  mkdirSync(join(folder, "boot", "overlays"), { recursive: true });
  mkdirSync(join(folder, "root", "etc"), { recursive: true });
  writeFileSync(join(folder, "root", "etc", "hostname"), "raspberrypi\n");
  const files = {
    "config.txt": "arm_64bit=1\n",
    "cmdline.txt": "console=tty1 root=PARTUUID=1234abcd-02 rootwait resize\n",
    "user-data": "#cloud-config\n",
    "meta-data": "instance-id: rpios-image\n",
    "network-config": "network: { version: 2 }\n",
    "kernel8.img": "k".repeat(3_000_000),
    "bcm2712-rpi-5-b.dtb": "d".repeat(70_000),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, "boot", name), text);
  for (let at = 0; at < 40; at += 1) writeFileSync(join(folder, "boot", "overlays", `an-overlay-${at}.dtbo`), `${at}`);
  sh(`
    truncate -s ${bootBytes} boot.fat && mkfs.vfat -F 32 -n BOOTFS boot.fat
    mcopy -s -i boot.fat boot/* ::
    mke2fs -q -t ext4 -d root root.ext4 ${rootBytes / 1024}k
    truncate -s ${rootAt + rootBytes} stock.img
    printf 'label: dos\\nstart=${bootAt / 512}, size=${bootBytes / 512}, type=c\\nstart=${rootAt / 512}, size=${rootBytes / 512}, type=83\\n' |
      sfdisk -q stock.img
    dd if=boot.fat of=stock.img bs=1M seek=${bootAt / megabyte} conv=notrunc status=none
    dd if=root.ext4 of=stock.img bs=1M seek=${rootAt / megabyte} conv=notrunc status=none
    xz -1 -k stock.img
  `);
}

/** Copies the files of an image's boot partition into a folder. */
function filesOf(image: string, into: string): string {
  sh(`dd if=${image} of=${into}.fat bs=1M skip=${bootAt / megabyte} count=${bootBytes / megabyte} status=none
      mkdir ${into} && mcopy -s -n -i ${into}.fat ::/* ${into}/`);
  return join(folder, into);
}

function allFiles(path: string, below = ""): readonly string[] {
  return readdirSync(join(path, below), { withFileTypes: true })
    .flatMap((entry) => (entry.isDirectory() ? allFiles(path, join(below, entry.name)) : [join(below, entry.name)]))
    .sort();
}

describe.skipIf(isMissing)("adrift flash --out, from an image packed by xz", () => {
  it("writes a valid card with the board's files, and leaves all others unchanged", () => {
    expect(statSync(join(folder, "card.img")).mode & 0o777).toBe(0o600);
    expect(sh("fsck.vfat -n card.fat")).toMatch(/^card\.fat: \d+ files, /m);
    sh(
      `dd if=card.img of=card.ext4 bs=1M skip=${rootAt / megabyte} status=none; e2fsck -fn card.ext4; cmp card.ext4 root.ext4`,
    );
    sh(`cmp -n ${bootAt} card.img stock.img`);

    const stock = allFiles(join(folder, "boot"));
    const changed = ["cmdline.txt", "config.txt", "meta-data", "network-config", "user-data"];
    for (const name of stock) {
      const isSame = readFileSync(join(card, name)).equals(readFileSync(join(folder, "boot", name)));
      expect({ name, isSame }).toEqual({ name, isSame: !changed.includes(name) });
    }
    const added = allFiles(card).filter((name) => !stock.includes(name));
    expect(added.every((name) => /^adrift(-originals)?\//.test(name))).toBe(true);
    expect(added.filter((name) => name.endsWith(".pem"))).toEqual(
      ["authority.pem", "pi-1.key.pem", "pi-1.pem"].map((name) => `adrift/keys/${name}`),
    );
    expect(sh("cd card/adrift && sha256sum --check --strict SHA256SUMS")).not.toContain("FAILED");
  });

  it("leaves no card when it is killed, and succeeds the next time", async () => {
    const args = ["flash", "pi-2", "--image", "stock.img.xz", "--out", "killed.img"];
    const { child, ended } = startAdrift(args, { cwd: folder, env });
    const unfinished = join(folder, "killed.img.unfinished");
    const deadline = Date.now() + 600_000;
    while (Date.now() < deadline && child.exitCode === null) {
      if (existsSync(unfinished) && statSync(unfinished).size > 8 * megabyte) break;
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    child.kill("SIGKILL");
    await ended;
    expect(existsSync(join(folder, "killed.img"))).toBe(false);
    expect(
      readFileSync(unfinished)
        .subarray(0, 512)
        .every((byte) => byte === 0),
    ).toBe(true);
    expect(run(args)).toMatchObject({ status: 0, err: "" });
    expect(existsSync(unfinished)).toBe(false);
    filesOf("killed.img", "again");
    sh("fsck.vfat -n again.fat");
  });

  it.skipIf(lacks("root"))("reports a full disk, and leaves no file (as root: mounts a small disk)", () => {
    mkdirSync(join(folder, "small"));
    const flash = `"${process.execPath}" "${adrift}" flash pi-3 --image stock.img --out small/card.img`;
    // Mounted in a namespace of its own, which ends with the command.
    const command = `mount -t tmpfs -o size=2m adrift small; ${flash} 2>&1; echo "status $?"; ls small`;
    const said = spawnSync("unshare", ["--mount", "sh", "-c", command], {
      cwd: folder,
      env,
      encoding: "utf8",
    }).stdout;
    expect(said).toMatch(
      /No room is left for small\/card\.img: the disk is full\.[^\n]*\nsmall\/card\.img was not written\.\n/,
    );
    expect(said).toMatch(/status 1\n$/);
  });

  it.skipIf(lacks("root"))("gives the image to the user of sudo, also in a folder of root", () => {
    sh(`mkdir sudo; cp -r bench.yaml keys sudo; cd sudo
        SUDO_UID=1234 SUDO_GID=1234 "${process.execPath}" "${adrift}" flash pi-3 --image ../stock.img --out card.img --join`);
    expect(statSync(join(folder, "sudo", "card.img")).uid).toBe(1234);
  });

  it("refuses an incomplete download, and a file as a drive, without changing anything", () => {
    cpSync(join(folder, "stock.img.xz"), join(folder, "short.img.xz"));
    truncateSync(join(folder, "short.img.xz"), statSync(join(folder, "short.img.xz")).size - 10_000);
    const cut = run(["flash", "pi-3", "--image", "short.img.xz", "--out", "none.img"]);
    expect(cut).toMatchObject({ status: 64, err: "short.img.xz is cut off: its end is missing. Download it again.\n" });
    expect(existsSync(join(folder, "none.img"))).toBe(false);
    const before = readFileSync(join(folder, "root.ext4"));
    const drive = run(["flash", "pi-3", "--image", "stock.img", "--drive", "root.ext4", "--yes"]);
    expect(drive.status).toBe(64);
    expect(drive.err).toMatch(/root\.ext4 is not a drive of this machine|drives of this machine cannot be listed/);
    expect(readFileSync(join(folder, "root.ext4")).equals(before)).toBe(true);
  });
});

describe.skipIf(isMissing)("the first boot", () => {
  /** A folder with the script's inputs, and a program that records its commands. */
  function makeSystem(): { readonly root: string; boot(): { readonly status: number | null; readonly out: string } } {
    const root = mkdtempSync(join(folder, "system-"));
    for (const path of ["etc", "var/lib", "boot/firmware", "opt", "usr/bin"])
      mkdirSync(join(root, path), { recursive: true });
    writeFileSync(join(root, "etc", "fstab"), "PARTUUID=1-02 / ext4 defaults,noatime 0 1\n");
    writeFileSync(join(root, "etc", "hosts"), "127.0.0.1 localhost\n127.0.1.1 raspberrypi\n");
    sh(`mcopy -s -n -i card.fat ::/adrift ${join(root, "boot", "firmware")}`);
    sh(`install -D /dev/null ${root}/usr/lib/$(uname -m)-linux-gnu/libatomic.so.1`);
    const acts = join(root, "acts");
    const note = join(root, "note");
    writeFileSync(join(root, "free"), "1000000\n");
    const answer = `case "$*" in df*) cat ${root}/free;; *--provision*) mkdir -p ${root}/var/lib/adrift/log;; esac`;
    writeFileSync(note, `#!/bin/sh\necho "$*" >>${acts}\n${answer}\n`);
    chmodSync(note, 0o755);
    return {
      root,
      boot() {
        const { status, stdout, stderr } = spawnSync("sh", [join(images, "first-boot.sh")], {
          env: { ...env, ADRIFT_ROOT: root, ADRIFT_RUN: note },
          encoding: "utf8",
        });
        return { status, out: stdout + stderr };
      },
    };
  }

  it.each(["", "\n"])("given fstab and hosts that end with %j, then their last lines stay whole", (end) => {
    const { root, boot } = makeSystem();
    const [fstab, hosts] = [join(root, "etc", "fstab"), join(root, "etc", "hosts")];
    writeFileSync(fstab, `PARTUUID=1-02 / ext4 defaults 0 1${end}`);
    writeFileSync(hosts, `127.0.1.1 raspberrypi\n10.0.0.5 printer${end}`);
    expect(boot()).toMatchObject({ status: 0 });
    expect(readFileSync(fstab, "utf8")).toMatch(/^PARTUUID=1-02 \/ ext4 defaults 0 1\n\/var\/lib\/adrift .* 0 0\n$/);
    expect(readFileSync(hosts, "utf8")).toBe("10.0.0.5 printer\n127.0.1.1 pi-1\n");
  });

  it("installs everything, bootstraps the cluster, enables the board, and removes the keys from the boot partition", () => {
    const { root, boot } = makeSystem();
    expect(boot()).toMatchObject({ status: 0 });
    expect(existsSync(join(root, "boot", "firmware", "adrift"))).toBe(false);
    expect(readdirSync(join(root, "etc", "adrift", "keys"))).toEqual(["authority.pem", "pi-1.key.pem", "pi-1.pem"]);
    expect(statSync(join(root, "etc", "adrift", "keys", "pi-1.key.pem")).mode & 0o007).toBe(0);
    expect(existsSync(join(root, "opt", "adrift", "board.mjs"))).toBe(true);
    expect(existsSync(join(root, "opt", "adrift", "lua.mjs"))).toBe(true);
    expect(sh(`${root}/opt/adrift/bin/node --version`)).toBe("v26.1.0\n");
    expect(readFileSync(join(root, "etc", "fstab"), "utf8")).toContain(
      "/var/lib/adrift none bind,nodev,nosuid,noexec,noatime,nofail",
    );
    const acts = readFileSync(join(root, "acts"), "utf8");
    expect(acts.indexOf("--provision")).toBeGreaterThan(acts.indexOf("systemctl disable adrift.service"));
    expect(acts.indexOf("systemctl enable adrift.service")).toBeGreaterThan(acts.indexOf("--provision"));
  });

  it("its name and address apply at once, cloud-init is switched off, and its clock has a floor", () => {
    const { root, boot } = makeSystem();
    const files = join(root, "boot", "firmware", "adrift");
    mkdirSync(join(root, "etc", "NetworkManager", "system-connections"), { recursive: true });
    mkdirSync(join(root, "etc", "cloud"));
    const flashedAtMs = 1_000 * Number(readFileSync(join(files, "flashed-at"), "utf8"));
    expect(boot()).toMatchObject({ status: 0 });
    expect(readFileSync(join(root, "etc", "hostname"), "utf8")).toBe("pi-1\n");
    expect(readFileSync(join(root, "acts"), "utf8")).toMatch(
      /nmcli connection reload\nnmcli --wait 0 connection up adrift\nhostname -F /,
    );
    expect(existsSync(join(root, "etc", "NetworkManager", "conf.d", "90-adrift.conf"))).toBe(true);
    expect(existsSync(join(root, "etc", "cloud", "cloud-init.disabled"))).toBe(true);
    expect(statSync(join(root, "usr", "lib", "clock-epoch")).mtimeMs).toBe(flashedAtMs);
  });

  it("given an interruption during its cleanup, then the next run only cleans up, and keeps the log", () => {
    const { root, boot } = makeSystem();
    const firmware = join(root, "boot", "firmware");
    cpSync(join(firmware, "adrift"), join(root, "kept"), { recursive: true });
    expect(boot().status).toBe(0);
    writeFileSync(join(root, "acts"), "");
    writeFileSync(join(root, "var", "lib", "adrift", "log", "votes"), "mine");
    mkdirSync(join(firmware, "adrift", "keys"), { recursive: true });
    cpSync(join(root, "kept", "card"), join(firmware, "adrift", "card"));
    expect(boot().status).toBe(0);
    expect(readFileSync(join(root, "acts"), "utf8")).toBe("");
    expect(readFileSync(join(root, "var", "lib", "adrift", "log", "votes"), "utf8")).toBe("mine");
    expect(existsSync(join(firmware, "adrift"))).toBe(false);
  });

  it.each([
    ['ID=raspbian\nVERSION_ID="12"\n', "32-bit"],
    ['ID=debian\nVERSION_ID="11"\n', "Bullseye"],
    ['ID=ubuntu\nVERSION_ID="24.04"\n', "not Raspberry Pi OS"],
  ])("given the system %j, then it installs nothing, and names the cause", (release, cause) => {
    const { root, boot } = makeSystem();
    writeFileSync(join(root, "etc", "os-release"), release);
    expect(boot().status).toBe(1);
    expect(existsSync(join(root, "etc", "adrift"))).toBe(false);
    expect(readFileSync(join(root, "boot", "firmware", "adrift-failed.txt"), "utf8")).toContain(cause);
  });

  it("given a system without libatomic, then it installs nothing until the advised package is there", () => {
    const { root, boot } = makeSystem();
    sh(`mv ${root}/usr/lib ${root}/lib`);
    expect(boot().status).toBe(1);
    expect(sh(`cat ${root}/boot/firmware/adrift-failed.txt`)).toContain('"sudo apt-get install libatomic1"');
    expect(readFileSync(join(root, "acts"), "utf8")).toContain("restart ssh.service");
    expect(readdirSync(join(root, "opt"))).toEqual([]);
    sh(`cp -rT ${root}/lib ${root}/usr/lib`);
    expect(boot().status).toBe(0);
  });

  it("given a former cluster's data and no room for a copy, then it installs nothing, and the data stays", () => {
    const { root, boot } = makeSystem();
    sh(`cd ${root}; mkdir -p var/lib/adrift/log; echo grades >var/lib/adrift/log/1; echo 8 >free`);
    expect(boot().status).toBe(1);
    expect(sh(`cat ${root}/boot/firmware/adrift-failed.txt`)).toContain("no room for a copy");
    expect(sh(`cat ${root}/var/lib/adrift/log/1`)).toBe("grades\n");
    expect(existsSync(join(root, "etc", "adrift"))).toBe(false);
  });

  it("given a used card and a power cut, then the owner's keys stay, ours are replaced, and the first copies are kept", () => {
    const { root, boot } = makeSystem();
    const ours = readFileSync(join(card, "adrift", "authorized_keys"), "utf8").split("\n")[0];
    sh(`cd ${root}; mkdir -p srv/pi/.ssh var/lib/adrift/log; echo grades >var/lib/adrift/log/1
        echo pi:x:1000:1000::/srv/pi:/bin/zsh >etc/passwd; echo classroom >etc/hostname
        printf 'ssh-ed25519 OLD adrift\\nssh-rsa GONE a (added by adrift flash)\\nssh-rsa MINE desk' >srv/pi/.ssh/authorized_keys`);
    expect(boot().status).toBe(0);
    sh(`rm ${root}/etc/adrift/card; cp -r card/adrift ${root}/boot/firmware/`);
    expect(boot().status).toBe(0);
    expect(sh(`head -n 2 ${root}/srv/pi/.ssh/authorized_keys`)).toBe(`ssh-rsa MINE desk\n${ours}\n`);
    expect(sh(`cd ${root}/var/backups/adrift/*; cat etc/hostname var/lib/adrift/log/1`)).toBe("classroom\ngrades\n");
    expect(sh(`cat ${root}/acts ${root}/etc/ssh/sshd_config.d/*`)).not.toMatch(/--shell|^PasswordAuthentication/m);
  });

  it.each([
    ["a program fails", "echo 'no such table' >&2; exit 3", /no such table\n.*status 3/],
    ["a program fails silently", "exit 1", /^The installation failed with status 1/],
    ["its time is up", "kill $PPID", /took too long/],
  ])("when %s, then SSH is set up, the card has the reason, and the next attempt succeeds", (_, fault, reason) => {
    const { root, boot } = makeSystem();
    const failed = join(root, "boot", "firmware", "adrift-failed.txt");
    const note = readFileSync(join(root, "note"), "utf8");
    writeFileSync(join(root, "note"), `${note}if [ "$1" = systemd-sysusers ]; then ${fault}; fi\n`);
    expect(boot().status).toBe(1);
    expect(readFileSync(failed, "utf8")).toMatch(reason);
    expect(readFileSync(join(root, "acts"), "utf8")).toContain("restart ssh.service");
    writeFileSync(join(root, "note"), note);
    expect([boot().status, existsSync(failed)]).toEqual([0, false]);
    expect(sh(`grep -c 'hostname -F' ${root}/acts`)).toBe("1\n");
  });

  it("when the service does not start, then the card has its log until it does", () => {
    const { root, boot } = makeSystem();
    const failed = join(root, "boot", "firmware", "adrift-failed.txt");
    const answers = `case "$*" in
      systemd-run*) shift 4; "$@" ;;
      "systemctl start adrift.service") exit 1 ;;
      journalctl*) echo port in use ;;
      *is-active*) cp ${failed} ${root}/reported; echo active ;;
    esac`;
    writeFileSync(join(root, "note"), answers, { flag: "a" });
    expect([boot().status, existsSync(failed)]).toEqual([0, false]);
    expect(sh(`cat ${root}/reported`)).toBe("The service adrift does not start: port in use\n");
  });

  it.skipIf(lacks("root"))("given a renamed user who kept the group and home of pi, then pi gets another home", () => {
    const { root, boot } = makeSystem();
    sh(`cd ${root}; mkdir -p home/pi; echo ada:x:1000:1000::/home/pi:/bin/sh >etc/passwd; echo pi:x:1000: >etc/group
        echo USERGROUPS_ENAB yes >etc/login.defs
        echo 'case $1 in id) exit 1 ;; useradd) "$@" --no-log-init --prefix ${root} ;; esac' >>note`);
    expect(boot()).toMatchObject({ status: 0 });
    expect(sh(`cd ${root}; find home -name authorized_keys`)).toBe("home/pi-adrift/.ssh/authorized_keys\n");
  });

  it("given a damaged file, then it installs nothing, and writes the reason on the boot partition", () => {
    const { root, boot } = makeSystem();
    writeFileSync(join(root, "boot", "firmware", "adrift", "board.mjs"), "torn");
    expect(boot()).toMatchObject({ status: 1 });
    expect(existsSync(join(root, "etc", "adrift"))).toBe(false);
    expect(readFileSync(join(root, "acts"), "utf8")).toContain("restart ssh.service");
    const word = readFileSync(join(root, "boot", "firmware", "adrift-failed.txt"), "utf8");
    expect(word).toBe(
      "Files on the boot partition are missing or damaged. Write the card again: " +
        '"adrift flash BOARD --drive DRIVE --join". ' +
        "If the cluster has never run, write all cards, with --found instead of --join.\n",
    );
  });
});
