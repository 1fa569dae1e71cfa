import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { BoardCard } from "./board-card.ts";
import { boardFiles, type CardSettings } from "./board-files.ts";
import { changeSystem } from "./first-boot.ts";
import type { StockSystem } from "./system.ts";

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
  node: { version: "v26.1.0", packing: "xz", content: Buffer.from("node") },
  bootstraps: true,
  ssh: {
    hostKey: "private",
    authorizedKeys: ["ssh-ed25519 AAAAC3Nz adrift", "ssh-ed25519 AAAAC3Ny it's $HOME `pwd` %s\r\n"],
  },
  id: "0123456789abcdef0123456789abcdef",
  now: new Date(0),
};
const cloudInit = systemOf("cloud-init", {
  "cmdline.txt": "console=serial0,115200 console=tty1 rootwait ds=nocloud;i=stock\n",
  "config.txt": "arm_64bit=1\n",
});
const firstRun = systemOf("firstrun", { "cmdline.txt": "console=tty1 init=/usr/lib/firstboot\n" });

function systemOf(kind: StockSystem["kind"], texts: Record<string, string>): StockSystem {
  const files = Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, Buffer.from(text)]));
  return { kind, files, node: null, roomBytes: 1e8 };
}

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
  it("given Raspberry Pi OS with cloud-init, then cloud-init sets name and address, and touches no account", () => {
    const texts = textsOf(cloudInit);
    expect(parse(texts.get("network-config") ?? "")).toEqual({
      network: { version: 2, ethernets: { eth0: { dhcp4: false, addresses: ["192.168.7.11/24"], optional: true } } },
    });
    expect(texts.get("user-data")).toMatch(/^#cloud-config\n/);
    expect(parse(texts.get("user-data") ?? "")).toMatchObject({
      hostname: "pi-1",
      users: [],
      ssh_deletekeys: false,
    });
    const instance = `adrift-pi-1-${settings.id}`;
    expect(parse(texts.get("meta-data") ?? "")).toEqual({ "instance-id": instance, dsmode: "local" });
    expect(texts.get("cmdline.txt")).toBe(`console=tty1 rootwait ds=nocloud;i=${instance}\n`);
  });

  it("given the stock command line and DHCP, then cloud-init still gets its instance, and NetworkManager a keyfile", () => {
    const texts = textsOf(systemOf("cloud-init", { "cmdline.txt": "rootwait resize\n" }), {
      card: { ...card, address: null },
    });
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
      bootcmd: [expect.stringContaining("stop --no-block userconfig.service"), expect.any(String)],
    });
  });

  it("given a config.txt that ends in the section of one model, then each model reads its own settings", () => {
    const stock = systemOf("cloud-init", { "config.txt": "[pi3]\nenable_uart=1" });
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
    const text = textsOf(systemOf("cloud-init", { "config.txt": configuration }), {
      card: { ...card, hasConsole: false },
    }).get("config.txt");
    expect(readBy("pi4", text ?? "")).toEqual(["arm_64bit=1", "dtoverlay=gpio-led", "dtparam=eee=off"]);
  });

  it("given an image of Adrift and a serial console, then the kernel does not write to that line", () => {
    const image = systemOf("adrift image", { "cmdline.txt": "rw console=ttyS1,115200 quiet\n" });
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

  it("only an initial member gets a vote, and only a board on a slow cable is limited to 100 Mb/s", () => {
    expect([...textsOf(cloudInit).keys()]).toEqual(
      expect.arrayContaining(["adrift/founds", "adrift/10-adrift-100mbps.link", "adrift/node.tar.xz"]),
    );
    const others = [...textsOf(cloudInit, { bootstraps: false, card: { ...card, isSlow: false } }).keys()];
    expect(others).not.toContain("adrift/founds");
    expect(others).not.toContain("adrift/10-adrift-100mbps.link");
  });
});

describe("a card with its owner's settings", () => {
  const owners = {
    "cmdline.txt": "rootwait cfg80211.ieee80211_regdom=DE ds=nocloud;i=imager\n",
    "meta-data": "instance-id: imager\npublic-keys: [ssh-ed25519 AAAA desk]\n",
    "user-data": `#cloud-config
hostname: classroom
# For room 12.
user: { name: teacher, lock_passwd: false, passwd: "$y$hash", sudo: null }
ssh_pwauth: true
runcmd:
  - [chmod, '0440', /etc/motd]
`,
    "network-config": `network:
  version: 2
  ethernets: { eth0: { addresses: [10.0.0.5/24] } }
  wifis:
    wlan0: { access-points: { school: { password: "0123" } } }
`,
  };
  const script = "#!/bin/bash\nuserconf 'teacher' '$5$&hash'\nrm -f /boot/firstrun.sh\nexit 0\n";
  const scripted = { "cmdline.txt": "rootwait systemd.run=/boot/firstrun.sh systemd.unit=x\n", "firstrun.sh": script };
  const noticesOf = (system: StockSystem) => changeSystem(system, card, "").notices.join("\n");

  it.each([
    ["Linux", (text: string) => text],
    ["Windows", (text: string) => `\uFEFF${text.replaceAll("\n", "\r\n")}`],
  ])("given cloud-init's files as %s saves them, then only name and address are replaced", (_, save) => {
    const saved = Object.entries(owners).map(([name, text]) => [name, save(text)]);
    const system = systemOf("cloud-init", Object.fromEntries(saved));
    const texts = textsOf(system);
    const before = parse(owners["user-data"]);
    expect(parse(texts.get("user-data") ?? "")).toEqual({
      ...before,
      hostname: "pi-1",
      ssh_deletekeys: false,
      bootcmd: [expect.any(String), expect.any(String)],
      runcmd: [["sh", "/boot/firmware/adrift/install-first-boot.sh", "now"], ...before.runcmd],
    });
    expect(texts.get("user-data")).toContain("# For room 12.\n");
    expect(parse(texts.get("network-config") ?? "").network.wifis).toEqual(
      parse(owners["network-config"]).network.wifis,
    );
    expect(texts.get("meta-data")).toContain("AAAA desk");
    expect(noticesOf(system)).toMatch(/classroom is replaced.*10\.0\.0\.5.* replaced.*Wi-Fi stays/s);
    for (const [name, text] of saved) expect(texts.get(`adrift-originals/1970-01-01-01234567/${name}`)).toBe(text);
  });

  it.each([
    ["user-data", "#!/bin/sh\necho hello\n"],
    ["user-data", "#cloud-config\nusers: [\n"],
    ["user-data", "#cloud-config\nusers: *missing\n"],
    ["user-data", "#cloud-config\nruncmd: reboot\n"],
    ["network-config", "version: 1\nconfig: []\n"],
    ["network-config", "network: off\n"],
  ])("given a %s that cannot be extended, then that is announced: %j", (name, text) => {
    const system = systemOf("cloud-init", { [name]: text });
    expect(noticesOf(system)).toBe(`${name} cannot be extended, so all its settings are replaced.`);
    expect(textsOf(system).get(name)).toBe(textsOf(cloudInit).get(name));
  });

  it("given values that resemble numbers, or escaped bytes, then they are written back as they were", () => {
    const text =
      'version: 2\nmac: 52:54:00:12:34:00\npassword: 0123456789012345678901\nname: "\\x9f"\nempty:\nhidden: yes\n';
    expect(textsOf(systemOf("cloud-init", { "network-config": text })).get("network-config")).toContain(text);
  });

  it("given the script of Raspberry Pi Imager, then all of it still runs", () => {
    const written = textsOf(systemOf("firstrun", scripted)).get("firstrun.sh") ?? "";
    expect(written).toContain("install-first-boot.sh later");
    expect(written.replace(/# Begin.*# End.*?\n/s, "")).toBe(script.replace("/boot/", "/boot/firmware/"));
  });

  it("given a script that the card does not start, or that of version 0.2.0, then it renames no account", () => {
    const idle = systemOf("firstrun", { ...scripted, "cmdline.txt": "rootwait systemd.run=/boot/mine.sh\n" });
    const released = "#!/bin/sh\n# Written by adrift flash. Runs once.\nuserconf pi '*'\n";
    for (const system of [idle, systemOf("firstrun", { ...scripted, "firstrun.sh": released })]) {
      expect(textsOf(system).get("firstrun.sh")).not.toContain("userconf");
    }
    expect(noticesOf(idle)).toMatch(/firstrun\.sh is replaced.*mine\.sh .* will not run/s);
  });

  it.each([
    ["cloud-init", owners],
    ["firstrun", scripted],
  ] as const)("given %s and a second writing, then nothing is added twice", (kind, texts) => {
    const first = textsOf(systemOf(kind, texts));
    const second = textsOf(systemOf(kind, Object.fromEntries(first)));
    for (const name of Object.keys(texts)) expect(second.get(name)).toBe(first.get(name));
  });
});

describe("a card with Imager's rpi-preseed.toml", () => {
  const withPreseed = (text: string) => systemOf("firstrun", { "cmdline.txt": "rootwait\n", "rpi-preseed.toml": text });
  const noticesFor = (text: string) => changeSystem(withPreseed(text), card, settings.id).notices.join(" ");

  it.each([
    ['[wlan]\nssid = "school"\n', true],
    ['[wlan]\nssid_hex = "ff01"\n', true],
    ["\ufeff [ wlan ]\r\n\t\"ssid\"='#1' # upstairs", true],
    ['wlan.ssid = "school"\n', true],
    ['[wlan]\ncountry = "GB"\n# ssid = "school"\n', false],
    ['[wlan]\nssid = ""\n', false],
  ])("given %j, then a warning about Wi-Fi is %s", (text, isWarned) => {
    expect(noticesFor(text).includes("Wi-Fi stays")).toBe(isWarned);
  });

  it("names what is replaced, and neither changes nor copies the file with its passwords", () => {
    const text = '[system]\nhostname = "classroom"\n[ethernet]\nmethod = "static"\n';
    expect(noticesFor(text)).toMatch(/classroom is replaced by pi-1.*Ethernet are replaced/);
    expect([...textsOf(withPreseed(text)).keys()].join()).not.toContain("preseed");
  });
});
