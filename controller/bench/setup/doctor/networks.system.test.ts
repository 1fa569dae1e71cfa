import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { lacks } from "../../../../test/parts.fixture.ts";

const urlOf = (path: string) => JSON.stringify(new URL(path, import.meta.url));
const probe = `
  import { openHost } from ${urlOf("../../cutters/hosts/command-host.ts")};
  import { isReachable } from ${urlOf("./logins.ts")};
  import { checkNetworks } from ${urlOf("./networks.ts")};
  const overSsh = (host) => isReachable(openHost(host, { kind: "ssh", host, user: null }));
  const boards = ["192.168.7.11", "192.168.7.12", "pi-3.local"].map((address) => ({ name: address, address }));
  for (const { condition, what } of await checkNetworks({ boards }, overSsh)) console.log(condition + ": " + what);`;

/** `has` adds an interface, and `board` lets the kernel answer for a board. */
const functions = `
  has() { ip link add $1 type veth peer name $1-peer; ip link set $1 up; ip link set $1-peer up; ip address add $2 dev $1; }
  board() { ip address add 192.168.7.12/32 dev lo; }
  ip link set lo up`;

test.skipIf(lacks("root", "unshare", "ip", "ssh")).each([
  ["has eth0 192.168.7.1/24; board", /^$/],
  ["has eth0 10.0.0.1/24; board", /^$/],
  ["has eth0 10.0.0.1/24", /^wrong: .* no address in 192.168.7.0\/24$/],
  ["has usb0 192.168.7.1/30", /^warning: .*usb0 \(192.168.7.1\/30\)\nwrong: .* no address/],
  ["has usb0 192.168.7.1/24", /^warning: no board answers on usb0/],
  ["has eth0 192.168.7.1/24; has tap0 192.168.7.1/32; board", /^warning: .*eth0 .* and tap0 \S+$/],
  ["has eth0 192.168.7.11/24; board", /^warning: eth0 .* has a board's address$/],
  ["has eth0 192.168.7.1/24; has vpn 10.0.0.1/24; ip route add 192.168.7.0/25 dev vpn", /^wrong: .* bypasses eth0/],
])("given a machine with `%s`, then the findings are %s", async (setup, expected) => {
  const node = [process.execPath, "--input-type", "module", "--eval", probe];
  const script = `${functions}; ${setup}; exec "$@"`;
  const { stdout } = await promisify(execFile)("unshare", ["--net", "sh", "-ec", script, "sh", ...node]);
  expect(stdout.trim()).toMatch(expected);
});
