import { describe, expect, it } from "vitest";
import { type Bench, parseBench } from "../../../hardware/bench.ts";
import { CutterFailure } from "../cutters/cutter.ts";
import { RackBypasses } from "./bypasses.ts";

/** An interface as `ip -json -details address` of iproute2 6.1 lists it, without the fields that are not read. */
function link(ifname: string, networks: readonly string[], fields: object = {}) {
  const addr_info = networks.map((network) => {
    const [local, prefix] = network.split("/");
    return { local, prefixlen: Number(prefix) };
  });
  return { ifname, flags: ["UP", "LOWER_UP"], addr_info, ...fields };
}

const ofKind = (kind: string, fields: object = {}) => ({ linkinfo: { info_kind: kind }, ...fields });
const unplugged = { flags: ["NO-CARRIER", "UP"] };
const loopback = link("lo", ["127.0.0.1/8"], { flags: ["LOOPBACK", "UP", "LOWER_UP"] });
const cable = (number: number) => link("eth0", [`198.51.100.${number}/24`, `fe80::${number}/64`]);

function benchOf(addressOf: (number: number) => string, cutter = "hand"): Bench {
  const boards = [1, 2].map((number) => `{ name: pi-${number}, address: ${addressOf(number)} }`);
  const brokers = [1, 2].map((number) => `{ name: inbox-${number}, board: pi-${number} }`);
  return parseBench(`boards: [${boards}]\nbrokers: [${brokers}]\ncutter: ${cutter}`, "rack.yaml");
}

const byName = benchOf((number) => `pi-${number}.local`);
const byAddress = benchOf((number) => `198.51.100.${number}`);

/** @param interfacesOf Those of the board with a number; `null` if it has no login. */
function open(bench: Bench, interfacesOf: (number: number) => readonly object[] | null, bypassedUs = 0) {
  const logged: string[] = [];
  const logins: string[] = [];
  let nowUs = 0;
  const bypasses = new RackBypasses({
    bench,
    log: (sentence) => logged.push(sentence),
    hostOf: (name) => ({
      name,
      async run() {
        logins.push(name);
        const interfaces = interfacesOf(Number(name.at(-1)));
        if (interfaces === null) throw new CutterFailure(`${name}: SSH rejects this user or key.`);
        return await Promise.resolve({ status: 0, out: JSON.stringify([loopback, ...interfaces]), err: "" });
      },
    }),
    boards: {
      rows: () =>
        bench.boards.map(({ name }) => ({ board: name, presence: "online", lastSeenMs: 0, brokers: [], status: null })),
    },
    detector: { isBypassed: () => nowUs < bypassedUs },
    time: {
      nowUs: () => nowUs,
      wallUs: () => nowUs,
      sleep(us) {
        nowUs += us;
        return Promise.resolve();
      },
    },
  });
  return { bypasses, logged, logins };
}

/** The sentences before a cut of pi-1, if only that board has these interfaces. */
function predict(bench: Bench, ...interfaces: readonly object[]) {
  return open(bench, (number) => (number === 1 ? interfaces : [cable(number)])).bypasses.predict(["pi-1"]);
}

describe("before a cut", () => {
  it("given Wi-Fi on the same network, then the board, the link and the remedy are named", async () => {
    expect(await predict(byName, cable(1), link("wlan0", ["198.51.100.51/24"]))).toEqual([
      'pi-1 has Wi-Fi (wlan0), which would bypass the cable pi-1. To prevent that, switch the link off there with "sudo nmcli radio wifi off".',
    ]);
  });

  it.each([
    ["eth1", [cable(1), link("eth1", ["198.51.100.51/24"])]],
    ["enx00e04c680001", [link("enx00e04c680001", ["198.51.100.51/24"]), cable(1)]],
    ["enu1", [link("end0", ["198.51.100.1/24"]), link("enu1", ["198.51.100.51/24"])]],
    ["usb0", [link("eth0", ["198.51.100.1/24", "2001:db8::1/64"]), link("usb0", ["2001:db8::51/64"])]],
    ["lan", [cable(1), link("lan", ["198.51.100.51/24"], ofKind("veth", { link_netnsid: 0 }))]],
    [
      "eth1",
      [
        link("eth0", [], { master: "bond0" }),
        link("eth1", [], { master: "bond0" }),
        link("bond0", ["198.51.100.1/24"], ofKind("bond")),
      ],
    ],
  ])("given a second link %s to the same network, then it is named", async (name, interfaces) => {
    expect(await predict(byAddress, ...interfaces)).toEqual([
      expect.stringContaining(`"sudo ip link set ${name} down"`),
    ]);
  });

  it.each<[string, (number: number) => readonly object[]]>([
    [
      "Docker with a container",
      (number) => [
        cable(number),
        link("docker0", [`172.17.0.${number}/16`], ofKind("bridge")),
        link("veth1a2b", [], ofKind("veth", { master: "docker0", link_netnsid: 0 })),
      ],
    ],
    ["a VPN", (number) => [cable(number), link("wg0", [`10.9.0.${number}/24`], ofKind("wireguard"))]],
    [
      "a VLAN on the cable",
      (number) => [cable(number), link("eth0.9", [`10.9.0.${number}/24`], ofKind("vlan", { link: "eth0" }))],
    ],
    [
      "a bridge on the cable",
      (number) => [link("eth0", [], { master: "br0" }), link("br0", [`198.51.100.${number}/24`], ofKind("bridge"))],
    ],
    ["another name for the port", (number) => [link("end0", [`198.51.100.${number}/24`])]],
    ["an adapter without a cable", (number) => [cable(number), link("eth1", [`198.51.100.5${number}/24`], unplugged)]],
    ["Wi-Fi that has no address", (number) => [cable(number), link("wlan0", [`fe80::5${number}/64`])]],
    ["an access point on each board", (number) => [cable(number), link("wlan0", ["10.42.0.1/24"])]],
  ])("given %s, then nothing is refused", async (_, interfacesOf) => {
    expect(await open(byName, interfacesOf).bypasses.predict(["pi-1", "pi-2"])).toEqual([]);
  });

  it("given Wi-Fi on a separate network, then only names lead over it", async () => {
    const interfacesOf = (number: number) => [cable(number), link("wlan0", [`203.0.113.${number}/24`])];
    expect(await open(byAddress, interfacesOf).bypasses.predict(["pi-1"])).toEqual([]);
    expect(await open(byName, interfacesOf).bypasses.predict(["pi-1"])).toEqual([
      expect.stringMatching(/^pi-1 has Wi-Fi/),
      expect.stringMatching(/^pi-2 has Wi-Fi/),
    ]);
  });

  it("given a board that only has Wi-Fi, then the remedy begins with the cable", async () => {
    expect(await predict(byAddress, link("eth0", [], unplugged), link("wlan0", ["198.51.100.1/24"]))).toEqual([
      expect.stringContaining("Connect its cable, and then switch the link off"),
    ]);
  });

  it("given Wi-Fi on a board whose cable stays, or brokers that cut, then nothing is refused", async () => {
    const interfaces = [cable(1), link("wlan0", ["198.51.100.51/24"])];
    const { bypasses } = open(byName, (number) => (number === 1 ? interfaces : [cable(number)]));
    expect(await bypasses.predict(["pi-2"])).toEqual([]);
    expect(
      await predict(
        benchOf((number) => `pi-${number}.local`, "broker"),
        ...interfaces,
      ),
    ).toEqual([]);
  });

  it("given Wi-Fi on a board behind a trunk, then it bypasses the trunk, but not the broker's cable", async () => {
    const bench = parseBench(
      `switches: [s, t]
boards: [{ name: pi-1, address: 198.51.100.1, switch: t }, { name: pi-2, address: 198.51.100.2, switch: s }]
brokers: [{ name: broker, address: 198.51.100.9, switch: s }]
cables: [{ name: trunk, ends: ["s:8", "t:8"] }]`,
      "rack.yaml",
    );
    const { bypasses } = open(bench, (number) => [
      cable(number),
      link("wlan0", number === 1 ? ["198.51.100.51/24"] : []),
    ]);
    expect(await bypasses.predict(["trunk"])).toEqual([expect.stringContaining("bypass the cables pi-1 and trunk.")]);
    expect(await bypasses.predict(["broker"])).toEqual([]);
  });

  it("given a link whose name is a command, then it stays text", async () => {
    const [sentence] = await predict(byName, cable(1), link("$(x)\u001b", ["198.51.100.51/24"]));
    expect(sentence).toContain("sudo ip link set $'$(x)\\u001b' down");
    expect(sentence).not.toContain("\u001b");
  });

  it.each([
    ["without a login", null, "SSH rejects"],
    ["with invalid output", [link("eth0", ["nonsense/24"])], "invalid output"],
  ])("given a board %s, then that is logged and tried only once", async (_, interfaces, reason) => {
    const { bypasses, logged, logins } = open(byName, (number) => (number === 1 ? interfaces : [cable(number)]));
    expect([await bypasses.predict(["pi-1"]), await bypasses.predict(["pi-1"])]).toEqual([[], []]);
    expect(logged).toEqual([expect.stringMatching(`^Only a cut will show .* the cable of pi-1\\. .*${reason}`)]);
    expect(logins).toEqual(["pi-1", "pi-2", "pi-2"]);
  });
});

describe("after a cable has lost its carrier", () => {
  const forever = Number.POSITIVE_INFINITY;

  it("given connections that time out, then there is no bypass", async () => {
    expect(await open(byName, () => null, 3_000_000).bypasses.confirm("pi-1")).toBeNull();
  });

  it("given connections that stay, then the link is named", async () => {
    const interfacesOf = (number: number) =>
      number === 1 ? [link("eth0", [], unplugged), link("eth1", ["198.51.100.51/24"])] : [cable(number)];
    expect(await open(byName, interfacesOf, forever).bypasses.confirm("pi-1")).toMatch(
      /^The cable pi-1 has no carrier, but the boards are still connected\. pi-1 has a second link \(eth1\)/,
    );
  });

  it("given connections that stay and no login, then the board and the usual remedy are named", async () => {
    expect(await open(byName, () => null, forever).bypasses.confirm("pi-1")).toMatch(/pi-1 has another link.*wifi off/);
  });
});
