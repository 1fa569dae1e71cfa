/** Advice about cards and logins. The card is a file, its root partition a folder, and its board has a fixed address. */

import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { dataProblems } from "../../controller/bench/cluster/misplaced-data.ts";
import { rackHosts } from "../../controller/bench/cutters/hosts/command-host.ts";
import {
  bootStartBytes,
  cloudInitFiles,
  imageBytes,
  makeStockImage,
} from "../../controller/bench/setup/cards/stock-card.fixture.ts";
import { judgeExpiry } from "../../controller/bench/setup/doctor/expiry.ts";
import { checkKeys } from "../../controller/bench/setup/doctor/keys.ts";
import { useNodeMirror } from "../../controller/bench/setup/node/mirror.fixture.ts";
import { nodeArchive } from "../../controller/bench/setup/node/node-archive.fixture.ts";
import { expiryMsOf } from "../../device/mqtt/expiry.ts";
import { parseBench } from "../../hardware/bench.ts";
import { lacks } from "../parts.fixture.ts";
import { reportOf } from "./stand-ins.fixture.ts";
import { failureOf, User } from "./user.fixture.ts";

const benchText = `boards: [{ name: pi-1, address: 192.0.2.11 }, { name: pi-2, address: 192.0.2.12 }]
brokers: [{ name: hub, address: 192.0.2.1 }]
`;
const bench = parseBench(benchText, "bench.yaml");
const blanks = { BOARD: "pi-1", FILE: "stock.img", ARCHIVE: "node.tar.gz", DRIVE: "card" };
const files = "root/boot/firmware/adrift";
const data = "root/var/lib/adrift/entries";
const node = "node-v26.1.0-linux-arm64";
const { signal } = new AbortController();

useNodeMirror();
let user: User;

/** Follows the advice, and puts the card into its board. A mark on the card shows whether its root partition has survived. */
async function flash(message: string, board = "pi-1"): Promise<void> {
  await user.follow(message, "flash", { ...blanks, BOARD: board });
  user.sh(`if [ "$(tail -c 4 card)" != used ]; then rm -rf root; fi
    printf used | dd of=card bs=1 seek=${imageBytes - 4} conv=notrunc
    rm -rf ${files}; mkdir -p root/boot/firmware root/etc; touch root/etc/fstab root/etc/hosts
    install -D /dev/null root/usr/lib/$(uname -m)-linux-gnu/libatomic.so.1
    mcopy -s -i card@@${bootStartBytes} ::/adrift root/boot/firmware`);
}

/** Returns what the first boot leaves for the user; empty if it succeeds. */
function boot(): string {
  const env = { ADRIFT_ROOT: user.path("root"), ADRIFT_RUN: user.path("bin/on-board") };
  const { status } = spawnSync("/bin/sh", ["hardware/image/first-boot.sh"], { env });
  return status === 0 ? "" : user.read("root/boot/firmware/adrift-failed.txt");
}

describe.skipIf(lacks("mcopy"))("given a card that was written as init advises", () => {
  beforeEach(async () => {
    user = new User();
    user.write("bench.yaml", benchText);
    makeStockImage(user.path("stock.img"), cloudInitFiles);
    user.write("node.tar.gz", nodeArchive(node));
    user.write("card", "");
    // The fields of the real lsblk, which controller/bench/setup/cards/drives.system.test.ts runs with the same parser.
    const reader = { type: "disk", model: null, vendor: null, rm: true, hotplug: true, ro: false, tran: "usb" };
    const drive = { ...reader, path: user.path("card"), size: imageBytes, label: null, mountpoints: [] };
    user.standIn("lsblk", `echo '${JSON.stringify({ blockdevices: [drive] })}'`);
    user.standIn("on-board", `echo "$*" >>${user.path("acts")}`);
    await flash(await user.type("init", 0));
  });
  afterEach(() => user.leave());

  const system = (release: string) => () => user.write("root/etc/os-release", release);
  const otherNode = (change: (archive: string) => void) => () => {
    change(`${files}/node.tar.gz`);
    user.edit(`${files}/SHA256SUMS`, /.*node\.tar\.gz\n/, "");
  };

  test.each([
    ["missing or damaged", () => user.remove(`${files}/board.mjs`)],
    ["not Raspberry Pi OS", system("ID=ubuntu\n")],
    ["32-bit system", system("ID=raspbian\n")],
    ["Bullseye", system("VERSION_ID=11\n")],
    ["cannot be unpacked", otherNode((archive) => user.write(archive, "garbage"))],
    ["has no Node 26", otherNode((archive) => user.remove(archive))],
    ["Node does not run", otherNode((archive) => user.write(archive, nodeArchive(node, "exit 1")))],
    ["Node is v24", otherNode((archive) => user.write(archive, nodeArchive(node, "echo v24.0.0")))],
  ])("when its first boot reports '%s', then it boots after the advised flash", async (fault, harm) => {
    harm();
    const message = boot();
    expect(message).toContain(fault);
    await flash(message);
    expect(boot()).toBe("");
  });

  test("when a used card cannot unpack Node, then its board stays, and the advice keeps its data", async () => {
    expect(boot()).toBe("");
    user.write(data, "entries");
    await flash(judgeExpiry("pi-1", "board", 0)[0]?.advice ?? "");
    otherNode((archive) => user.write(archive, "garbage"))();
    user.remove("acts");
    const message = boot();
    expect(message).toContain("cannot be unpacked");
    expect(user.read("acts")).not.toContain("adrift.service");
    user.sh("root/opt/adrift/bin/node && test ! -e root/opt/adrift/node.new");
    await flash(message);
    expect([boot(), user.read(data)]).toEqual(["", "entries"]);
  });

  test("when its first boot fails before the cluster has run, then the advised option makes it an initial member", async () => {
    user.remove(`${files}/board.mjs`);
    const message = boot();
    const [, option = "", replaced = ""] = /(--\w+) instead of (--\w+)/.exec(message) ?? [];
    await flash(message.replace(replaced, option));
    expect(user.read(`${files}/founds`)).toBe("pi-1\n");
    expect(boot()).toBe("");
  });

  test.each([
    ["is of another founding [cluster/misplaced-data.ts]", reportOf("pi-1", { strangers: ["pi-2"] }), "pi-1"],
    ["is a copy [cluster/misplaced-data.ts]", reportOf("pi-1", { copies: ["one", "another"] }), "pi-2"],
  ])("when it %s, then the advised flash lets it join without its data", async (_, report, board) => {
    boot();
    user.write(data, "foreign");
    await flash(dataProblems([report, reportOf("pi-2")])[0]?.cure ?? "", board);
    expect(existsSync(user.path(`${files}/founds`))).toBe(false);
    expect(boot()).toBe("");
    expect(user.read("root/etc/adrift/name")).toBe(`${board}\n`);
    expect(existsSync(user.path(data))).toBe(false);
  });

  test("when its certificate has expired, then the advice renews it and keeps the data [setup/doctor/expiry.ts]", async () => {
    boot();
    user.write(data, "kept");
    const installed = "root/etc/adrift/keys/pi-1.pem";
    await user.expireIn("keys", "pi-1", -2);
    user.write(installed, user.read("keys/pi-1.pem"));
    const judge = () => judgeExpiry("pi-1", "board", expiryMsOf(user.read(installed)));
    await user.follow(checkKeys(bench, user.path("keys"), { now: new Date(), isOpenToOthers: true })[0]?.what ?? "");
    await flash(judge()[0]?.advice ?? "");
    expect([boot(), judge(), user.read(data)]).toEqual(["", [], "kept"]);
  });

  describe.skipIf(lacks("root", "sshd"))("and an SSH server with its keys", () => {
    const hostKey = "root/etc/ssh/adrift-host.key";
    const logIn = () => failureOf(() => rackHosts(bench, user.shell.folder).hostOf("pi-1").run(["true"], "", signal));

    beforeEach(() => {
      boot();
      user.write(data, "kept");
      mkdirSync("/run/sshd", { recursive: true, mode: 0o755 });
      user.write(
        "sshd_config",
        `HostKey ${user.path(hostKey)}
        AuthorizedKeysFile ${user.path("root/home/pi/.ssh/authorized_keys")}
        SetEnv HOME=${user.shell.folder}
        StrictModes no
        PasswordAuthentication no\n`,
      );
      // The client starts the server on a pipe, so no packet goes to the board's address.
      // Adrift reads a host's route only once, so the route must not name this test's folder.
      user.standIn("board-sshd", `exec /usr/sbin/sshd -i -f ${user.path("sshd_config")}`);
      user.write(
        "ssh_config",
        `Host 192.0.2.*
        ProxyCommand board-sshd
        UserKnownHostsFile ${user.path("known_hosts")}
        IdentityFile ${user.path("own.key")}
        IdentityAgent none\n`,
      );
      user.standIn("ssh", `exec /usr/bin/ssh -F ${user.path("ssh_config")} -o ControlPath=none -l root $ANSWER "$@"`);
      user.standIn("ssh-keygen", `exec /usr/bin/ssh-keygen -f ${user.path("known_hosts")} "$@"`);
    });

    const changeHostKey = () => user.sh(`cp keys/ssh/controller.key ${hostKey}`);

    test.each([
      ["latest card", "[cutters/hosts/ssh.ts]", changeHostKey],
      ["does not accept", "", () => user.remove("keys/ssh/controller.key")],
      [
        "Is it a board?",
        "",
        () => user.sh("sed s/^pi-1/192.0.2.11/ keys/ssh/pi-1.known_hosts >known_hosts; rm -r keys/ssh"),
      ],
    ])(
      "when a login fails with '%s', then the advised flash cures it and keeps the data %s",
      async (fault, _, harm) => {
        harm();
        const message = await logIn();
        expect(message).toContain(fault);
        await flash(message);
        expect([boot(), await logIn(), user.read(data)]).toEqual(["", "", "kept"]);
      },
    );

    test("when others can read the controller's key, then the advised chmod cures the login", async () => {
      chmodSync(user.path("keys/ssh/controller.key"), 0o644);
      user.followInShell(await logIn(), "chmod");
      expect(await logIn()).toBe("");
    });

    test("when the user's own login meets an unknown or a changed host key, then the advised commands cure it", async () => {
      user.sh("cp -p keys/ssh/controller.key own.key; rm -r keys/ssh/pi-1.known_hosts");
      const accept = (message: string) =>
        user.sh(`ANSWER=-oStrictHostKeyChecking=accept-new ${/"(ssh .*?)"/.exec(message)?.[1]}`);
      accept(await logIn());
      expect(await logIn()).toBe("");
      changeHostKey();
      const message = await logIn();
      user.followInShell(message, "ssh-keygen");
      accept(message);
      expect(await logIn()).toBe("");
    });
  });
});
