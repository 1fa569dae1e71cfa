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

  test("the guide's five commands end valid, although the run starts before the boards", async () => {
    expect(commands).toHaveLength(5);
    await type(`cp /downloads/* . && ${commands[0]}`);
    for (const [at, name] of boardNames.entries()) {
      room.insertCard(name);
      // These boards have no Internet access.
      await type(`${commands[1 + at]} --node node-v24-linux-arm64.tar.xz`);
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

  test("two boards swap their addresses, and then the firewall cuts the cables", async () => {
    assign("pi-1", "192.168.7.102");
    assign("pi-2", "192.168.7.101");
    for (const machine of [room.laptop, room.board("pi-3")]) machine.sh("ip neighbour flush all");
    await type("sed 's/^cutter: hand/cutter: firewall/' bench.yaml >firewall.yaml");
    const verdict = await run("npx adrift run cut-leader --bench rack:firewall.yaml");
    expect(verdict).toMatchObject({ verdict: "valid", cuts: { length: 3 } });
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
