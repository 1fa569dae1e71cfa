import { spawnSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { nodeArchive } from "./node-archive.fixture.ts";
import { nodeMajor } from "./node-archive.ts";
import { readNodeScript } from "./node-script.ts";

const folder = useTemporaryFolder();
const install = "unpack_node node.tar.gz; install_node";
const files = "find opt/adrift ! -type d -printf '%P %m\\n' | sort";
let root: string;

beforeEach(() => {
  root = mkdtempSync(join(folder, "board-"));
});

function sh(script: string) {
  return spawnSync("sh", ["-euc", `root=$PWD\n${readNodeScript()}\n${script}`], { cwd: root, encoding: "utf8" });
}

function give(archive: Uint8Array): void {
  writeFileSync(join(root, "node.tar.gz"), archive);
}

test("the board and the laptop require the same Node", () => {
  expect(sh("echo $node_major").stdout).toBe(`${nodeMajor}\n`);
});

test("given a board on the system's Node, then it gets a Node of its own, and the system's stays", () => {
  sh(`mkdir -p opt/adrift/bin; echo "echo v26.0.0" >system; chmod +x system; ln -s "$root/system" opt/adrift/bin/node`);
  expect(sh("own_node_version").status).toBe(1);
  give(nodeArchive("node-v26.1.0-linux-arm64"));
  expect(sh(`umask 077; ${install}; own_node_version; ./system; ${files}`).stdout).toBe(
    "v26.1.0\nv26.1.0\nv26.0.0\nbin/node 777\nnode/bin/node 755\n",
  );
});

test("given Node 20 and npm from an earlier release, then only the new Node remains", () => {
  sh(`mkdir -p opt/adrift; cd opt/adrift; mkdir -p bin node/bin node/lib; touch node/lib/npm node/bin/npm
      echo "echo v20.19.0" >node/bin/node; chmod +x node/bin/node; ln -s ../node/bin/node bin/node`);
  expect(sh("own_node_version").status).toBe(1);
  give(nodeArchive("node-v26.1.0-linux-arm64"));
  expect(sh(`${install}; ${files}`).stdout).toBe("v26.1.0\nbin/node 777\nnode/bin/node 755\n");
});

test.each([
  ["cannot be unpacked", nodeArchive("node-v26.2.0-linux-arm64").subarray(0, 60)],
  ["does not run here (no libc)", nodeArchive("node-v26.2.0-linux-arm64", "echo no libc >&2; exit 127")],
  ["is v24.1.0 here, and a board needs 26", nodeArchive("node-v24.1.0-linux-arm64")],
])("when a new Node %s, then the installed one stays, and nothing else", (reason, archive) => {
  give(nodeArchive("node-v26.1.0-linux-arm64"));
  sh(install);
  give(archive);
  expect(sh(install)).toMatchObject({ status: 1, stdout: "", stderr: expect.stringContaining(reason) });
  expect(sh("own_node_version; ls opt/adrift").stdout).toBe("v26.1.0\nbin\nnode\n");
});

test("an early image of Adrift, which has neither libatomic nor apt, must be replaced", () => {
  expect(sh("install -D /dev/null boot/firmware/adrift.image; node_problem").stdout).toContain("--image FILE");
});

test("a system without libatomic gets the command that installs it", () => {
  expect(sh("node_problem").stdout).toContain('"sudo apt-get install libatomic1"');
  expect(sh('install -D /dev/null "usr/lib/$(uname -m)-linux-gnu/libatomic.so.1"; node_problem').stdout).toBe("");
});
