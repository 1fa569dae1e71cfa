import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { BoardCard } from "./board-card.ts";
import { boardFiles, type CardSettings } from "./board-files.ts";
import type { StockSystem } from "./first-boot.ts";

const card: BoardCard = {
  board: "pi-1",
  address: "192.168.7.11",
  hasConsole: true,
  isSlow: true,
  configuration: "board: pi-1\n",
  keys: [{ path: "adrift/keys/pi-1.pem", content: Buffer.from("key") }],
};
const settings: CardSettings = {
  card,
  program: Buffer.from("program"),
  lua: Buffer.from("lua"),
  node: { packing: "xz", content: Buffer.from("node") },
  founds: true,
  ssh: {
    hostKey: "private",
    authorizedKeys: ["ssh-ed25519 AAAAC3Nz adrift", "ssh-ed25519 AAAAC3Ny it's $HOME `pwd` %s\r\n"],
  },
  id: "0123456789abcdef0123456789abcdef",
  now: new Date(0),
};
const cloudInit: StockSystem = {
  kind: "cloud-init",
  commandLine: "console=serial0,115200 console=tty1 rootwait ds=nocloud;i=stock\n",
  configuration: "arm_64bit=1\n",
};
const firstRun: StockSystem = { ...cloudInit, kind: "firstrun", commandLine: "console=tty1 init=/usr/lib/firstboot\n" };

function textsOf(system: StockSystem, changes: Partial<CardSettings> = {}): Map<string, string> {
  const files = boardFiles(system, { ...settings, ...changes });
  return new Map(files.map(({ path, content }) => [path, Buffer.from(content).toString()]));
}

/** The lines of a config.txt that apply to a model: a filter such as `[pi5]` holds until the next one. */
function readBy(model: string, text: string): readonly string[] {
  return `[all]\n${text}`
    .split(/^(?=\[)/m)
    .map((section) => section.split("\n"))
    .flatMap(([filter, ...lines]) => (filter === "[all]" || filter === `[${model}]` ? lines : []))
    .filter((line) => /^\w/.test(line));
}

describe("the files of a board", () => {
  it("given Raspberry Pi OS with cloud-init, then cloud-init sets name, address and user", () => {
    const texts = textsOf(cloudInit);
    expect(parse(texts.get("network-config") ?? "")).toEqual({
      network: { version: 2, ethernets: { eth0: { dhcp4: false, addresses: ["192.168.7.11/24"], optional: true } } },
    });
    expect(texts.get("user-data")).toMatch(/^#cloud-config\n/);
    expect(parse(texts.get("user-data") ?? "")).toMatchObject({
      hostname: "pi-1",
      users: [{ name: "pi", lock_passwd: true, shell: "/bin/bash" }],
    });
    const instance = `adrift-pi-1-${settings.id}`;
    expect(parse(texts.get("meta-data") ?? "")).toEqual({ "instance-id": instance, dsmode: "local" });
    expect(texts.get("cmdline.txt")).toBe(`console=tty1 rootwait ds=nocloud;i=${instance}\n`);
  });

  it("given the stock command line and DHCP, then cloud-init still gets its instance, and NetworkManager a keyfile", () => {
    const texts = textsOf({ ...cloudInit, commandLine: "rootwait resize\n" }, { card: { ...card, address: null } });
    expect(texts.get("cmdline.txt")).toBe(`rootwait resize ds=nocloud;i=adrift-pi-1-${settings.id}\n`);
    expect(texts.get("adrift/adrift.nmconnection")).toContain("[ipv4]\nmethod=auto\n");
  });

  it.each([
    ["cloud-init", "pi"],
    ["firstrun", "pi"],
    ["adrift image", "root"],
  ] as const)("given the system %s, then all keys log in as %s, and the host key is among the keys", (kind, user) => {
    expect(Object.fromEntries(textsOf({ ...cloudInit, kind }))).toMatchObject({
      "adrift/user": `${user}\n`,
      "adrift/authorized_keys": "ssh-ed25519 AAAAC3Nz adrift\nssh-ed25519 AAAAC3Ny it's $HOME `pwd` %s\n",
      "adrift/keys/ssh-host.key": "private",
    });
  });

  it("no dialog keeps cloud-init from its commands", () => {
    expect(parse(textsOf(cloudInit).get("user-data") ?? "")).toMatchObject({
      bootcmd: [expect.stringContaining("stop --no-block userconfig.service")],
    });
  });

  it("given a config.txt that ends in the section of one model, then each model reads its own settings", () => {
    const stock = { ...cloudInit, configuration: "[pi3]\nenable_uart=1" };
    const text = textsOf(stock).get("config.txt") ?? "";
    expect(readBy("pi4", text)).toEqual(["dtparam=eee=off", "enable_uart=1"]);
    expect(readBy("pi5", text)).toEqual([
      "dtparam=eee=off",
      "enable_uart=1",
      "dtparam=act_led_activelow=off",
      "dtparam=uart0_console",
    ]);
  });

  it("given a card that is written again without a console, then only the settings of the first writing are replaced", () => {
    const configuration = `${textsOf(cloudInit).get("config.txt")}dtoverlay=gpio-led\n`;
    const text = textsOf({ ...cloudInit, configuration }, { card: { ...card, hasConsole: false } }).get("config.txt");
    expect(readBy("pi4", text ?? "")).toEqual(["arm_64bit=1", "dtoverlay=gpio-led", "dtparam=eee=off"]);
  });

  it("given an image of Adrift and a serial console, then the kernel does not write to that line", () => {
    const image: StockSystem = { ...cloudInit, kind: "adrift image", commandLine: "rw console=ttyS1,115200 quiet\n" };
    expect(textsOf(image).get("cmdline.txt")).toBe("rw quiet\n");
  });

  it("given a board named no, then cloud-init's YAML 1.1 reads a name", () => {
    const texts = textsOf(cloudInit, { card: { ...settings.card, board: "no" } });
    expect(parse(texts.get("user-data") ?? "", { version: "1.1" })).toMatchObject({ hostname: "no" });
  });

  it("given an older Raspberry Pi OS, then its command line names a script that runs once", () => {
    const texts = textsOf(firstRun);
    expect(texts.get("cmdline.txt")).toMatch(
      / init=\S+ systemd\.run=\/boot\/firmware\/firstrun\.sh .*kernel-command-line\.target\n$/,
    );
    expect(texts.get("adrift/adrift.nmconnection")).toContain("address1=192.168.7.11/24");
    expect(texts.get("adrift/hostname")).toBe("pi-1\n");
  });

  it("only a founding board gets a vote, and only a board on a slow cable is limited to 100 Mb/s", () => {
    expect([...textsOf(cloudInit).keys()]).toEqual(
      expect.arrayContaining(["adrift/founds", "adrift/10-adrift-100mbps.link", "adrift/node.tar.xz"]),
    );
    const others = [...textsOf(cloudInit, { founds: false, card: { ...card, isSlow: false } }).keys()];
    expect(others).not.toContain("adrift/founds");
    expect(others).not.toContain("adrift/10-adrift-100mbps.link");
  });

  it("a board that cannot get Node is refused", () => {
    expect(() => textsOf(cloudInit, { node: null })).toThrow(/pi-1 has the fixed address 192\.168\.7\.11.*--node FILE/);
    const byDhcp = { node: null, card: { ...card, address: null } };
    expect(() => textsOf(firstRun, byDhcp)).toThrow(/only a Node that is too old/);
    expect(textsOf(cloudInit, byDhcp).has("adrift/node.tar.xz")).toBe(false);
  });
});
