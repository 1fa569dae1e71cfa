import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { type Person, TableInTerminal } from "./person.fixture.ts";
import { netnsParts } from "./requirements.fixture.ts";

/**
 * Complete runs with a person who pulls the cables. `ADRIFT_HANDS=all` also runs every built-in experiment that a person can carry
 * out.
 */
const isSkipped = lacks(...netnsParts, "script");

const files = {
  "table.yaml": "name: table\nboards: 3\ncutter: hand\n",
  "two-switches.yaml": `
name: two-switches
switches: [switch-a, switch]
brokers: [{ name: broker-a, switch: switch-a }, { name: broker-b, switch: switch }]
boards:
  - { name: pi-1, switch: switch-a, inbox: broker-a }
  - { name: pi-2, switch: switch-a, inbox: broker-a }
  - { name: pi-3, switch: switch, inbox: broker-b }
  - { name: pi-4, switch: switch, inbox: broker-b }
  - { name: pi-5, switch: switch, inbox: broker-b }
cables: [{ name: trunk, ends: ["switch:8", "switch-a:8"] }]
controller: [switch-a, switch]
cutter: hand
`,
  "short.yaml": `
duration: 6s
faults:
  - { fault: cut, target: leader, at: 1s, for: 2s }
expect: [linearizable, exactly-once]
`,
};

let folder = "";
let table: TableInTerminal | null = null;
beforeAll(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), "hands-test-")));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
});
afterEach(() => table?.close());
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The faults that cut cables. */
const cutting: ReadonlySet<string> = new Set(["cut", "isolate"]);

/** Carries out each request immediately. */
const obey: Person = ({ to, cable }, { pull, plugIn }) => (to === "pull" ? pull(cable) : plugIn(cable));

function startRun(person: Person, experiment = "./short.yaml", bench = "./table.yaml"): TableInTerminal {
  table = new TableInTerminal(folder, [experiment, "--bench", `netns:${bench}`], person);
  return table;
}

describe.skipIf(isSkipped)("a person who pulls cables", () => {
  it("given Enter without a pull, then the wrong cable, then the right one, then the run waits for the right cable and is valid", async () => {
    const other = (cable: string) => (cable === "pi-1" ? "pi-2" : "pi-1");
    let requests = 0;
    const session = startRun((request, bench) => {
      requests += 1;
      if (requests === 1) bench.press("Enter");
      else if (requests === 2) bench.pull(other(request.cable));
      else obey(request, bench);
    });
    expect(await session.ended, session.screen).toBe(0);
    const [pull, doubt, mistake, again, plugIn, ...more] = session.requests;
    const leader = pull?.cable ?? "";
    expect(doubt?.text).toContain(`The cable ${leader} still carries data.`);
    expect(mistake?.text).toContain(`${other(leader)} was pulled; ${leader} was asked for.`);
    expect([again, plugIn]).toMatchObject([pull, { to: "plugIn", cable: leader }]);
    expect(more).toEqual([]);
    const { verdict, cuts } = JSON.parse(session.readRun(folder, "verdict.json"));
    expect(verdict).toBe("valid");
    expect(cuts).toMatchObject([
      { fault: "hand", cables: [other(leader)] },
      { fault: "cut", cables: [leader] },
    ]);
  });

  it("given Ctrl-C while a cable is out, then the run ends without another request, and is stored", async () => {
    const session = startRun((request, bench) =>
      request.to === "pull" ? obey(request, bench) : bench.press("Ctrl-C"),
    );
    expect(await session.ended, session.screen).toBe(2);
    expect(session.requests).toHaveLength(2);
    expect(JSON.parse(session.readRun(folder, "verdict.json"))).toMatchObject({
      verdict: "unknown",
      interrupted: true,
    });
  });

  it("given a run that is killed while it waits, then its records are stored, without a verdict", async () => {
    const session = startRun(() => undefined);
    await session.sees(/Pull the cable/);
    await session.recorded(folder, "history.jsonl", 40);
    session.kill();
    await session.ended;
    expect(JSON.parse(session.readRun(folder, "verdict.json"))).toMatchObject({
      verdict: "unknown",
      interrupted: true,
    });
    expect(session.readRun(folder, "events.jsonl")).toContain('"kind":"asked"');
  });

  describe.skipIf(process.env["ADRIFT_HANDS"] !== "all")(
    "with every built-in experiment that a person can carry out",
    () => {
      it.each([
        ["cut-leader", "rack-hands"],
        ["cut-follower", "./table.yaml"],
        ["double-fault-election", "./five-hands.yaml"],
        ["long-partition-snapshot", "./five-hands.yaml"],
        ["trunk-split", "./two-switches.yaml"],
        ["clock-drift-lease", "./two-switches.yaml"],
        // These cut no cable, so there must be no request, although boards and brokers fall silent.
        ["power-cut-all", "./table.yaml"],
        ["broker-loss", "./table.yaml"],
      ])("given %s on %s, then the run is valid", { timeout: 300_000 }, async (experiment, bench) => {
        writeFileSync(join(folder, "five-hands.yaml"), "name: five-hands\nboards: 5\ncutter: hand\n");
        const session = startRun(obey, experiment, bench);
        expect(await session.ended, session.screen).toBe(0);
        const cuts = Object.keys(JSON.parse(session.readRun(folder, "verdict.json")).faults).filter((kind) =>
          cutting.has(kind),
        );
        expect(session.requests.length > 0, session.screen).toBe(cuts.length > 0);
      });

      it("given flapping-cable, then it is rejected before anything starts", async () => {
        const session = startRun(obey, "flapping-cable");
        expect(await session.ended).toBe(64);
        expect(session.screen).toContain("No person can pull a cable and plug it in again every 700ms.");
      });
    },
  );
});
