/** Runs the storage check of the installer and of `doctor` on real mounts, each case in a mount namespace of its own. */

import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { readStorageCheck } from "./board-files.ts";

/** The folder of the tests may itself be in memory, so the card and the SSD are images. */
const system = `
  for disk in card ssd; do truncate -s 8M $disk.img; mkfs.ext4 -q $disk.img; done
  mkdir card; mount card.img card; cd card; mkdir -p etc var/lib mnt/ssd boot/firmware
  root=$PWD; data=$root/var/lib/adrift; run() { "$@"; }
  entry() { printf '%s\\n' "$*" >>etc/fstab; }`;
const ssdEntry = "entry LABEL=ssd /mnt/ssd ext4 nofail";
const ssd = `${ssdEntry}; mount ../ssd.img mnt/ssd; mkdir mnt/ssd/adrift`;
const link = "ln -s ../../mnt/ssd/adrift $data";
const flashed = "mkdir $data; entry /var/lib/adrift /var/lib/adrift none bind; mount --bind $data $data";

function check(name: "storage_problem" | "storage_risk" | "link_problem", setup: string): string {
  const script = [system, setup, readStorageCheck(), `${name} "$data"`].join("\n");
  return execFileSync("unshare", ["--mount", "sh", "-euc", script], { cwd: temporaryFolder(), encoding: "utf8" });
}

describe.skipIf(lacks("root", "unshare", "mkfs.ext4", "/dev/loop-control"))(
  "the installer's check of the storage",
  () => {
    test.each([
      ["no data directory yet", ""],
      ["a flashed card", flashed],
      ["an absent disk for something else", ssdEntry],
      ["a link to an SSD", `${ssd}; ${link}`],
      ["an SSD over a folder in memory", `mount -t tmpfs none mnt/ssd; ${ssd}; ${link}`],
      ["only the flight recorder in memory", "mkdir -p $data/flight; mount -t tmpfs none $data/flight"],
    ])("accepts %s", (_, setup) => {
      expect(check("storage_problem", setup)).toBe("");
    });

    test.each([
      ["mount -t tmpfs none var", "adrift is in memory (tmpfs)"],
      ["mkdir -p $data/log; mount -t ramfs none $data/log", "log is in memory (ramfs)"],
      ["mkdir $data; mount -t tmpfs none mnt; ln -s $root/mnt $data/kafka", "kafka is in memory"],
      ["mkdir up work; mount -t overlay -o lowerdir=var,upperdir=up,workdir=work none var", "on an overlay"],
      [link, "a link to the missing folder"],
      [`${ssdEntry}; ${link}`, "/mnt/ssd is in /etc/fstab but not mounted"],
      [`${ssdEntry}; mkdir mnt/ssd/adrift; ${link}`, "/mnt/ssd is in /etc/fstab but not mounted"],
      [`${flashed}; entry LABEL=ssd /var/lib/adrift/ ext4 nofail`, "/var/lib/adrift is in /etc/fstab"],
      ["entry 'LABEL=ssd /my\\040ssd ext4'; mkdir 'my ssd'; ln -s \"$root/my ssd\" $data", "/my ssd is in"],
      [
        `${ssdEntry}; entry $root/mnt/ssd /var/lib/adrift none bind; mkdir $data; mount --bind mnt/ssd $data`,
        "/mnt/ssd is in /etc/fstab",
      ],
    ])("rejects: %s", (setup, words) => {
      expect(check("storage_problem", setup)).toContain(words);
    });

    test("rejects a link to a folder with other files, which the installer would take over or delete", () => {
      const used = "mkdir $data/log $data/kafka $data/staged-7; touch $data/boot $data/boot~";
      expect(check("link_problem", `${ssd}; ${link}`)).toBe("");
      expect(check("link_problem", `${ssd}; ${link}; ${used}`)).toBe("");
      expect(check("link_problem", `${ssd}; ${link}; ${used}; mkdir $data/photos`)).toContain("not a board's");
      expect(check("link_problem", `${flashed}; touch $data/notes`)).toBe("");
    });

    test("warns of an SSD that was mounted by hand, but not of one in fstab", () => {
      expect(check("storage_risk", `${ssd}; ${link}; rm etc/fstab`)).toContain("/mnt/ssd is not in /etc/fstab");
      expect(check("storage_risk", `${ssd}; ${link}`)).toBe("");
    });

    test("warns of an overlay that begins with the next boot", () => {
      const overlay = "echo 'overlayroot=tmpfs rootwait' >boot/firmware/cmdline.txt";
      expect(check("storage_risk", `${flashed}; ${overlay}`)).toContain("after its next reboot");
      expect(check("storage_risk", flashed)).toBe("");
    });
  },
);
