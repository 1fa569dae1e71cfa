/** Gives a card's settings to the programs that read them on a board. `.ci/install.sh` unpacks those, without their services. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { changeSystem } from "./first-boot.ts";
import type { StockSystem } from "./system.ts";

const programs = fileURLToPath(new URL("../../../../node_modules/.cache/stock-programs", import.meta.url));

function textsFor(kind: StockSystem["kind"], stock: Record<string, string | Buffer>, address: string | null = null) {
  const files = Object.fromEntries(Object.entries(stock).map(([name, text]) => [name, Buffer.from(text)]));
  const board = { board: "pi-1", address, hasConsole: false, isSlow: false, configuration: "", keys: [] };
  return changeSystem({ kind, files, node: null, roomBytes: 1e8 }, board, "0123456789abcdef".repeat(2)).texts;
}

/** Runs a script with a folder as its boot partition. Programs that would change this machine only print their arguments. */
function callsOf(script: string, boot = temporaryFolder()): string {
  for (const name of ["sh", "sync", "systemctl", "systemd-run"]) {
    writeFileSync(join(boot, name), `#!/bin/sh\necho ${name} "$@"\n`, { mode: 0o755 });
  }
  const env = { PATH: `${boot}:${process.env["PATH"]}` };
  return spawnSync("/bin/sh", ["-c", script.replaceAll("/boot/firmware", boot)], { env, encoding: "utf8" }).stdout;
}

const scriptsOfCloudInit = `
import json, sys
from cloudinit import util
from cloudinit.config import schema
config = util.load_yaml(sys.stdin.read())
# Debian 12's schema rejects an empty list, which the code supports: canonical/cloud-init#2124.
assert config.pop("users") == []
schema.validate_cloudconfig_schema(config, schema.get_schema(), strict=True)
print(json.dumps({key: util.shellify(config[key]) for key in ["bootcmd", "runcmd"]}))
`;

describe.skipIf(lacks(programs))("with Debian's programs", () => {
  test.each(["", "[set -e, test -e missing]", "[kill -9 $$]", "[echo a: b]", "[true]"])(
    "given the owner's commands %j, then cloud-init accepts user-data, and starts the first boot",
    (list) => {
      const stock = { "user-data": `#cloud-config\nbootcmd: ${list}\nruncmd: ${list}\n` };
      const input = textsFor("cloud-init", stock)["user-data"];
      const env = { PYTHONPATH: join(programs, "usr/lib/python3/dist-packages") };
      const scripts = JSON.parse(String(execFileSync("/usr/bin/python3", ["-c", scriptsOfCloudInit], { input, env })));
      expect(callsOf(scripts.bootcmd)).toMatch(/userconfig\.service\nsystemd-run .*install-first-boot\.sh now\n/);
      expect(callsOf(scripts.runcmd)).toMatch(/^sh .*install-first-boot\.sh now\n/);
    },
  );

  test.each([
    [null, /\[ipv4\][^[]*method=auto/],
    ["192.168.7.11", /\[ipv4\][^[]*address1=192\.168\.7\.11\/24/],
  ])("given the address %s, then netplan and NetworkManager read it", (address, setting) => {
    const texts = textsFor("cloud-init", {}, address);
    const root = temporaryFolder();
    mkdirSync(join(root, "etc/netplan"), { recursive: true });
    writeFileSync(join(root, "etc/netplan/00.yaml"), "network: { renderer: NetworkManager }", { mode: 0o600 });
    writeFileSync(join(root, "etc/netplan/50.yaml"), texts["network-config"], { mode: 0o600 });
    execFileSync(join(programs, "usr/libexec/netplan/generate"), ["--root-dir", root]);
    const generated = readFileSync(join(root, "run/NetworkManager/system-connections/netplan-eth0.nmconnection"));
    for (const input of [generated, texts["adrift/adrift.nmconnection"]]) {
      const args = ["--offline", "connection", "modify", "connection.autoconnect", "yes"];
      expect(String(execFileSync(join(programs, "usr/bin/nmcli"), args, { input }))).toMatch(setting);
    }
  });
});

const generator = "/lib/systemd/system-generators/systemd-run-generator";

describe.skipIf(lacks(generator))("a card without cloud-init", () => {
  test.each(["utf8", "utf16le"] as const)(
    "given a cmdline.txt of two lines in %s, then systemd runs the script, and reboots",
    (encoding) => {
      const texts = textsFor("firstrun", { "cmdline.txt": Buffer.from("\uFEFFrootwait\r\nquiet\r\n", encoding) });
      expect(texts["cmdline.txt"]).toMatch(/^rootwait systemd[ -~]+\n$/);
      const units = temporaryFolder();
      execFileSync(generator, [units, units, units], { env: { SYSTEMD_PROC_CMDLINE: texts["cmdline.txt"] } });
      expect(readFileSync(join(units, "kernel-command-line.service"), "utf8").split("\n")).toEqual(
        expect.arrayContaining([
          "ExecStart=/boot/firmware/firstrun.sh",
          "SuccessAction=reboot",
          "FailureAction=reboot",
        ]),
      );
    },
  );

  test.each(["exit 1", "exec true", "trap : EXIT", "kill -9 $$"])(
    "given %j in the owner's script, then the next boot is an ordinary one",
    (line) => {
      const stock = {
        "cmdline.txt": "rootwait systemd.run=/boot/firstrun.sh\n",
        "firstrun.sh": `#!/bin/sh\n${line}\n`,
      };
      const texts = textsFor("firstrun", stock);
      const boot = temporaryFolder();
      writeFileSync(join(boot, "cmdline.txt"), texts["cmdline.txt"]);
      expect(callsOf(texts["firstrun.sh"], boot)).toMatch(/install-first-boot\.sh later\n.*systemd-run .* reboot\n/s);
      expect(readFileSync(join(boot, "cmdline.txt"), "utf8")).toBe("rootwait\n");
    },
  );
});
