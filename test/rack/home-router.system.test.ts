import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { validRun } from "../../controller/bench/stalls.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { boardNames, Classroom, classroomParts } from "./classroom.fixture.ts";
import { checkout } from "./machine.fixture.ts";

const [firstScreen = ""] = readFileSync(join(checkout, "hardware/README.md"), "utf8").split("\n## ");
const commands = Array.from(firstScreen.matchAll(/^\$ (.*)$/gm), ([, line = ""]) =>
  line.replace("adrift", "npx adrift"),
);

/** Does what NetworkManager does with a DHCP address on a Pi that has no settings of Adrift. */
const addressFollowsCable = (
  address: string,
): string => `ip -oneline monitor link | while read -r line; do case $line in
  *NO-CARRIER*) ip -4 address flush dev eth0 ;;
  *LOWER_UP*) ip address replace ${address}/24 dev eth0 ;;
esac; done`;

/** Brings a link up when the cable is pulled, and makes it take over, as Wi-Fi with NetworkManager does. */
const replacesCable = (link: string): string => `sysctl -q net.ipv4.conf.all.ignore_routes_with_linkdown=1
ip -oneline monitor link dev eth0 | while read -r line; do case $line in
  *NO-CARRIER*) ip link set ${link} up; exit ;;
esac; done`;

// The tests are the steps of one visit. They set addresses and names themselves, to choose the moment of each change.
describe.skipIf(lacks(...classroomParts, "nft"))("three boards with a broker each, known only by their names", () => {
  let room: Classroom;
  beforeAll(async () => {
    room = await Classroom.create();
  });
  afterAll(() => room?.close());

  async function type(line: string): Promise<string> {
    const { status, screen } = await room.type(line);
    expect(status, `${line}\n${screen}`).toBe(0);
    return screen;
  }

  function run(line: string) {
    return validRun(async () => {
      const { screen } = await room.type(line);
      expect(screen).toContain("Stored in runs/");
      return JSON.parse(await type("cat runs/latest/verdict.json"));
    });
  }

  function assign(board: string, address: string): void {
    room.board(board).sh(`ip -4 address flush dev eth0; ip address add ${address}/24 dev eth0`);
    for (const machine of [room.laptop, ...boardNames.map((name) => room.board(name))])
      machine.sh(`sed -i '/ ${board}.local$/d' /etc/hosts; echo '${address} ${board}.local' >>/etc/hosts`);
  }

  /** Gives a board a second link to the switch, which is still down. */
  function addLink(board: string, link: string): void {
    const number = board.at(-1);
    const ends = [`air-${number}`, "netns", `${room.laptop.pid}`, "type", "veth", "peer", link];
    execFileSync("ip", ["link", "add", ...ends, "netns", `${room.board(board).pid}`]);
    room.laptop.sh(`ip link set air-${number} master switch up`);
    room.board(board).sh(`ip address add 192.168.7.20${number}/24 dev ${link} metric 600`);
  }

  function removeLink(board: string): void {
    room.laptop.sh(`ip link delete air-${board.at(-1)}; ip neighbour flush all`);
    for (const name of boardNames) room.board(name).sh("ip neighbour flush all");
  }

  test("the guide's five commands end valid, although the run starts before the boards", async () => {
    expect(commands).toHaveLength(5);
    await type(`cp /downloads/* . && ${commands[0]}`);
    for (const [at, name] of boardNames.entries()) {
      room.insertCard(name);
      // These boards have no Internet access.
      await type(`${commands[1 + at]} --node node-v26-linux-arm64.tar.xz`);
    }
    const running = run(commands[4] ?? "");
    const { status, screen } = await room.type("npx adrift status");
    expect([status, screen]).toEqual([1, expect.stringContaining("A .local name resolves only")]);
    for (const [at, name] of boardNames.entries()) {
      await room.switchOn(name);
      assign(name, `192.168.7.10${at + 1}`);
    }
    expect(await running).toMatchObject({ verdict: "valid", cuts: { length: 3 } });
  });

  test("a board on Wi-Fi is refused before any request, but Docker's bridge is not", async () => {
    for (const name of boardNames)
      room.board(name).sh(`ip link add docker0 up type bridge; ip address add 172.17.0.1/16 dev docker0
        ip link add veth0 master docker0 up type veth peer container; ip link set container up`);
    addLink("pi-2", "wlan0");
    room.board("pi-2").sh("ip link set wlan0 up");
    await type("echo 'process.stdin.resume()' >node.cjs");
    const ended = [
      await room.type("npx adrift run cut-leader --bench rack"),
      await room.type("npx adrift test -w echo --bench rack --nemesis partition -- node node.cjs"),
    ];
    removeLink("pi-2");
    for (const { screen } of ended) {
      expect(screen.match(/pi-\d has .*?\)|Pull the cable/g), screen).toEqual(["pi-2 has Wi-Fi (wlan0)"]);
    }
    expect(ended.map(({ status }) => status)).toEqual([1, 2]);
  });

  test("a second link that takes over from a pulled cable makes the run unknown, and the cable is asked for", async () => {
    addLink("pi-3", "eth1");
    room.board("pi-3").spawn(["sh", "-c", replacesCable("eth1")]);
    await type("echo '{ duration: 20s, faults: [{ fault: cut, target: pi-3, at: 1s, for: 15s }] }' >long-cut.yaml");
    const { status, screen } = await room.type("npx adrift run ./long-cut.yaml --bench rack");
    removeLink("pi-3");
    expect(status, screen).toBe(2);
    expect(screen).toMatch(/Pull the cable pi-3.*Plug the cable pi-3/s);
    expect(screen.replaceAll(/\s+/g, " ")).toMatch(/pi-3 has no carrier, but .* a second link \(eth1\)/);
    expect(screen).not.toContain("whole again");
    expect(JSON.parse(await type("cat runs/latest/verdict.json")).faults).toEqual({});
  });

  test("two boards swap their addresses, and then the firewall cuts the cables", async () => {
    assign("pi-1", "192.168.7.102");
    assign("pi-2", "192.168.7.101");
    for (const machine of [room.laptop, room.board("pi-3")]) machine.sh("ip neighbour flush all");
    await type("sed 's/^cutter: hand/cutter: firewall/' bench.yaml >firewall.yaml");
    const verdict = await run("npx adrift run cut-leader --bench rack:firewall.yaml");
    expect(verdict).toMatchObject({ verdict: "valid", cuts: { length: 3 } });
  });

  test("cut asks the person, or uses the firewall, and heal asks for a cable that is out", async () => {
    expect(await type("npx adrift cut pi-2 --for 1s")).toMatch(
      /Pull the cable pi-2.*pi-2 is cut.*Plug the cable pi-2/s,
    );
    const cutOff = "until npx adrift status | grep -E '^pi-3 +(offline|silent)'; do :; done";
    const inBackground = "npx adrift cut pi-3 --for 10m --bench firewall.yaml </dev/null >cut.log 2>&1";
    const healed = await type(`${inBackground} & ${cutOff}; npx adrift heal --bench firewall.yaml && wait $!`);
    expect(healed).toContain("pi-3 is whole.");
    room.laptop.sh("ip link set pi-1 down");
    // A pulled cable shows only once the brokers have missed its board.
    await type("until npx adrift status | grep -E '^pi-1 +offline'; do :; done");
    expect(await type("npx adrift heal")).toMatch(/Plug the cable pi-1.*shows no cut/s);
  });

  test("a leader loses its address with its cable, and still serves the client on it", async () => {
    await type("echo 'protocols: { redis: { mode: best-effort, lagMax: 100 } }' >>bench.yaml && npx adrift deploy");
    for (const name of boardNames) {
      const [address = ""] = room.laptop.sh(`getent hosts ${name}.local`).split(" ");
      room.board(name).spawn(["sh", "-c", addressFollowsCable(address)]);
    }
    const { verdict, services } = await run("npx adrift run cache-best-effort --bench rack");
    expect(verdict).toBe("valid");
    expect(services.cache.lost).toBeGreaterThan(0);
  });
});
