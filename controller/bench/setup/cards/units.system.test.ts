/** Checks the systemd units of a board with systemd-analyze, which needs no running systemd, and the script of one. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { lacks } from "../../../../test/parts.fixture.ts";

const images = fileURLToPath(new URL("../../../../hardware/image/", import.meta.url));
const units = ["adrift.service", "adrift-first-boot.service", "adrift-link.service"];

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "adrift-units-"));
  for (const unit of units) {
    // The path of Node differs on this machine, and a missing program is an error.
    const text = readFileSync(join(images, unit), "utf8").replaceAll("/opt/adrift/bin/node", process.execPath);
    writeFileSync(join(folder, unit), text);
  }
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function analyze(args: readonly string[]): { readonly status: number | null; readonly text: string } {
  const { status, stdout, stderr } = spawnSync("systemd-analyze", args, { encoding: "utf8", cwd: folder });
  return { status, text: stdout + stderr };
}

describe.skipIf(lacks("systemd-analyze"))("the units of a board", () => {
  it.each(units)("%s is valid", (unit) => {
    expect(analyze(["verify", "--man=no", join(folder, unit)])).toEqual({ status: 0, text: "" });
  });

  it("have an exposure of at most 2.0 of 10", () => {
    const { text } = analyze(["security", "--offline=true", "--no-pager", join(folder, "adrift.service")]);
    const score = Number(/exposure level for adrift\.service: ([\d.]+)/.exec(text)?.[1] ?? Number.NaN);
    console.log(`adrift.service: exposure ${score} of 10`);
    expect(score).toBeLessThanOrEqual(2);
  });
});

// The fake follows `bcmgenet_set_link_ksettings` in Linux's drivers/net/ethernet/broadcom/genet/bcmgenet.c, the Pi 4's driver.
describe("the script of the link, with a driver that rejects settings while its interface is down", () => {
  /** Runs the script, and returns the settings that the driver accepted. The interface comes up when the script waits. */
  function accepted(files: Readonly<Record<string, string>>): string {
    const root = mkdtempSync(join(folder, "system-"));
    const flags = "sys/class/net/eth0/flags";
    const tools = {
      "bin/sleep": `#!/bin/sh\necho 0x1003 >${flags}\n`,
      "bin/ethtool": `#!/bin/sh\ngrep -q 0x1003 ${flags} && ! { [ "$1" = --set-eee ] && [ -e no-eee ]; } && echo "$*"\n`,
    };
    for (const [path, text] of Object.entries({ [flags]: "0x1002\n", ...tools, ...files })) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text, { mode: 0o755 });
    }
    const env = { ADRIFT_ROOT: root, PATH: `${root}/bin:${process.env["PATH"]}` };
    return execFileSync("sh", [join(images, "adrift-link.sh")], { cwd: root, env, encoding: "utf8" });
  }

  it("switches energy-efficient Ethernet off", () => {
    expect(accepted({})).toBe("--set-eee eth0 eee off\n");
  });

  it("given a cable with relays, then it offers only 100 Mb/s, also if the driver has no energy-efficient Ethernet", () => {
    const files = { "etc/systemd/network/10-adrift-100mbps.link": "", "no-eee": "" };
    expect(accepted(files)).toBe("-s eth0 autoneg on advertise 0x008\n");
  });
});

it.skipIf(lacks("root", "ethtool", "/dev/net/tun"))("the real ethtool accepts the settings of the link", () => {
  const script = `mkdir -p sys etc/systemd/network; touch etc/systemd/network/10-adrift-100mbps.link
    mount -t sysfs sysfs sys; ip tuntap add eth0 mode tap; ip link set eth0 up
    ADRIFT_ROOT=. sh "$0"; ethtool eth0`;
  const args = ["--net", "--mount", "sh", "-ec", script, join(images, "adrift-link.sh")];
  const { stdout, stderr } = spawnSync("unshare", args, { cwd: folder, encoding: "utf8" });
  // A tap device has no energy-efficient Ethernet.
  expect(stderr).toBe("netlink error: Operation not supported\n");
  expect(stdout).toContain("Auto-negotiation: on");
});
