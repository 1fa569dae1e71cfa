import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { missOfTestRun, repeatAfterStall, validRun } from "../../controller/bench/stalls.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { boardNames, Classroom, classroomParts } from "./classroom.fixture.ts";
import { checkout } from "./machine.fixture.ts";

/** The guides' commands, by the headings above them. The laptop has no global installation, so they go through npx. */
const printed = new Map(
  ["isolated-rack.md", "README.md"]
    .map((guide) => readFileSync(join(checkout, "hardware", guide), "utf8"))
    .join("\n## ")
    .replaceAll(/^\$ (sudo )?adrift /gm, (_, sudo = "") => `$ ${sudo}npx --no-install adrift `)
    .replaceAll(/\\\n\s*/g, "")
    .split("\n## ")
    .map((section) => [section.split("\n")[0], Array.from(section.matchAll(/^\$ (.*)$/gm), ([, line]) => line)]),
);

/** The commands of the section whose heading begins so, without those that only a second machine needs. */
function commandsOf(heading: string): readonly string[] {
  const [, commands = []] = [...printed].find(([title]) => title.startsWith(heading)) ?? [];
  expect(commands, heading).not.toEqual([]);
  return commands.filter((line) => !/^(cd|ssh you|scp) /.test(line));
}

// The tests are the steps of one visit, in their order.
describe.skipIf(lacks(...classroomParts))("a teacher with an empty home folder follows isolated-rack.md", () => {
  let room: Classroom;
  beforeAll(async () => {
    room = await Classroom.create();
    // The card of pi-3 is from a drawer.
    room.board("pi-3").sh("usermod -l owner -m -d /home/owner -p hash pi; groupmod -n owner pi; systemctl enable ssh");
  });
  afterAll(() => room?.close());

  /** Types a command that must succeed, and returns what it has printed. */
  async function type(line: string): Promise<string> {
    const { status, screen } = await room.type(line);
    expect(status, `${line}\n${screen}`).toBe(0);
    return screen;
  }

  /** Types a run that must be valid, and returns its verdict. */
  function run(line: string) {
    return validRun(async () => {
      const { status, screen } = await room.type(line);
      expect(screen).toContain("Stored in runs/");
      expect(status, screen).toBe(/^UNKNOWN /m.test(screen) ? 2 : 0);
      return JSON.parse(room.laptop.sh("cat /home/teacher/my-rack/runs/latest/verdict.json"));
    });
  }

  async function switchOnAll(): Promise<void> {
    await Promise.all(boardNames.map((name) => room.switchOn(name)));
    await expect
      .poll(() => room.type("npx adrift status --bench bench.yaml"))
      .toMatchObject({
        screen: expect.stringMatching(/(.*(leader|follower).*\n){3}/),
      });
  }

  test("the bench is described, and its cards are written", async () => {
    for (const line of commandsOf("2.")) await type(line);
    await type("cp /downloads/* .");
    for (const name of boardNames) {
      room.insertCard(name);
      for (const line of commandsOf("3."))
        expect(await type(line.replace("pi-1", name))).toContain("written and verified");
    }
    expect(await type("find . ! -user teacher")).toBe("");
  });

  test("the boards start from their cards with wrong clocks, and take the time of the broker's machine", async () => {
    for (const line of commandsOf("4.")) void room.type(line);
    await switchOnAll();
    const keys = "--cafile keys/authority.pem --cert keys/controller.pem --key keys/controller.key.pem";
    const request = `-t adrift/rack-hands/board/pi-3/request/controller -m '{"v":1,"requests":[{"type":"time","request":1}]}'`;
    const reply = await type(
      `mosquitto_rr -V 311 -h 192.168.7.2 -p 8883 ${keys} -e adrift/rack-hands/reply/controller ${request}`,
    );
    expect(Math.abs(JSON.parse(reply).replies[0].outcome.value.wallUs / 1_000 - Date.now())).toBeLessThan(600_000);
  });

  test("doctor logs in on all boards, and the cluster keeps a value", async () => {
    // No board has an LED to blink.
    const [doctor = "", ...others] = commandsOf("Check the bench").filter((line) => !line.includes("identify"));
    const report = await type(doctor);
    expect(report).toMatch(/logins +ok/);
    expect(report).not.toContain("clocks");
    const screens: string[] = [];
    for (const line of others) screens.push(await type(line));
    expect(screens.at(-1)).toContain("hello");
  });

  test("the owner of a used card still logs in with a password, and a fresh card accepts only keys", () => {
    const passwords = "sshd -T | grep ^passwordauthentication";
    expect(room.board("pi-3").sh(`grep ^owner: /etc/shadow; ${passwords}`)).toMatch(/^owner:hash:.* yes\n$/s);
    expect(room.board("pi-1").sh(passwords)).toMatch(/ no\n$/);
  });

  test("the first experiment is valid, with cables that a person pulls", async () => {
    for (const line of commandsOf("Get a verdict"))
      expect(await run(line)).toMatchObject({ verdict: "valid", cuts: { length: 3 } });
  });

  test("deploy changes the settings, and then a cut leader of the cache loses its own client's writes", async () => {
    const [settings = "", deploy = "", experiment = ""] = commandsOf("Lose a write");
    await type(settings);
    await type("echo 'quotaMegabytes: 48' >>bench.yaml");
    await type(deploy);
    for (const name of boardNames)
      expect(room.board(name).sh("cat /etc/adrift/board.yaml")).toContain("quotaMegabytes: 48");
    const { verdict, caveats, services } = await run(experiment);
    expect([verdict, caveats.filter((each: string) => each.includes("clients"))]).toEqual(["valid", []]);
    expect(services.cache.lost).toBeGreaterThan(0);
  });

  const setAlarm = (value: number) => room.board("pi-2").sh(`echo ${value} >/sys/class/hwmon/hwmon1/in0_lcrit_alarm`);

  test("doctor finds a weak supply, and its report has the boards' logs, but no key and no value", async () => {
    setAlarm(1);
    const { status, screen } = await room.type("npx adrift doctor --report report.md");
    expect([status, screen.match(/\S+ it has under-voltage now/g)]).toEqual([1, ["pi-2: it has under-voltage now"]]);
    const report = await type("cat report.md");
    expect(report).toMatch(/under-voltage now.*"keysExpireAtMs".*## pi-3: log\n.*"msg":"started".*"type":"role"/s);
    expect(report).not.toMatch(/hello|greeting|BEGIN|teacher/);
  });

  test("an own node runs on the boards, and its run names the weak supply", async () => {
    await type(
      `cp ${checkout}/docs/labs/19-your-own-raft/answer/raft.py ${checkout}/device/program/libraries/adrift.py .`,
    );
    const line = "npx adrift test -w lin-kv --bench rack:bench.yaml --time-limit 5 -- python3 raft.py";
    const ended = await repeatAfterStall(
      () => room.type(line),
      ({ screen }) => missOfTestRun(screen),
    );
    expect(ended).toMatchObject({ status: 0, screen: expect.stringMatching(/^VALID .* [1-9]\d* ok/m) });
    expect(ended.screen.match(/\S+ had under-voltage/g)).toEqual(["pi-2 had under-voltage"]);
    setAlarm(0);
  });

  test("a board has its address, its login and its data after a power cut", async () => {
    await room.board("pi-2").cutPower();
    await room.switchOn("pi-2");
    await expect
      .poll(async () => (await room.type("npx adrift doctor --bench bench.yaml")).screen)
      .toMatch(/logins +ok/);
    expect(await type("npx adrift get greeting --bench bench.yaml")).toContain("hello");
  });

  test("a second class gets an empty cluster on the same cards", async () => {
    await type("npx adrift topics create grades --bench bench.yaml --timeout 1m");
    const [first = "", next = ""] = commandsOf("A second class");
    for (const name of boardNames) await room.board(name).cutPower();
    for (const name of boardNames) {
      room.insertCard(name);
      await type(name === "pi-1" ? first : next.replace("pi-2", name));
    }
    await switchOnAll();
    expect(await type("npx adrift get greeting --bench bench.yaml")).not.toContain("hello");
    expect(await type("npx adrift topics list --bench bench.yaml --timeout 1m")).not.toContain("grades");
    expect(await type("npx adrift doctor --bench bench.yaml")).toMatch(/logins +ok/);
    expect(room.laptop.sh("ls -A /home/teacher")).not.toContain(".ssh");
  });
});
