import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { builtInBench, builtInBenchNames, builtInExperiment, builtInExperimentNames } from "../../base/built-in.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { problems, settingsProblem } from "../../experiment/feasibility/problems.ts";

const shell = createTestShell();
const { adrift } = shell;
afterAll(() => shell.remove());

describe("adrift plan", () => {
  it("given a possible split, then it prints the cuts, and which boards can communicate afterwards", async () => {
    const { status, out } = await adrift(["plan", "pi-1,pi-2 | pi-3,pi-4,pi-5", "--bench", "rack-trunks"], {
      columns: 80,
    });
    expect(status).toBe(0);
    expect(out).toMatchInlineSnapshot(`
      "Split pi-1, pi-2 | pi-3, pi-4, pi-5, on rack-trunks

      2 steps
        relays:1  cable trunk (switch-a:7 – switch-b:7)
        relays:2  cable trunk-2 (switch-a:8 – switch-b:8)

      Boards that can communicate afterwards
        pi-1, pi-2 | pi-3, pi-4, pi-5

      The controller and all clients
        reaches pi-1, pi-2, pi-3, pi-4, pi-5, broker-a and broker-b
      "
    `);
  });

  it("given an impossible split, then it prints why and what would allow it, and the status is 1", async () => {
    const { status, out } = await adrift(["plan", "pi-1,pi-2 | pi-3,pi-4,pi-5", "--bench", "rack-relays"]);
    expect(status).toBe(1);
    expect(out).toMatch(/This bench cannot do it\.\n {2}- The broker broker is the inbox of /);
    expect(out).toMatch(/What would allow it:\n {2}- Connect pi-1 and pi-2 to a switch of their own/);
  });

  it("given one direction and a broker that withholds, then the receiving board has its own row", async () => {
    writeFileSync(join(shell.folder, "own.yaml"), "boards: 3\ncutters: [{ name: broker, driver: broker }]\n");
    const { status, out } = await adrift(["plan", "--from", "pi-1", "--to", "pi-2", "--bench", "own.yaml"]);
    expect(status).toBe(0);
    expect(out).toContain("  broker  messages from pi-1 to pi-2, withheld by broker\n");
    expect(out).toContain(
      "  pi-1 receives from all boards\n  pi-2 receives from pi-3\n  pi-3 receives from all boards\n",
    );
  });

  it("given a terminal of 80 columns, then no line is longer", async () => {
    for (const bench of builtInBenchNames()) {
      for (const wish of [["pi-1,pi-2"], ["--from", "pi-1", "--to", "pi-2"]]) {
        const { out } = await adrift(["plan", ...wish, "--bench", bench], { columns: 80 });
        expect(out.split("\n").filter((line) => line.length > 80)).toEqual([]);
      }
    }
  });

  it("given --json, then it prints one document only", async () => {
    const { out } = await adrift(["plan", "--isolate", "pi-3", "--bench", "rack-switch", "--json"]);
    expect(JSON.parse(out)).toMatchObject({
      bench: "rack-switch",
      wish: { kind: "isolate", boards: ["pi-3"] },
      kind: "possible",
      steps: [{ cutter: { name: "ports", driver: "switch" }, channel: "gi3" }],
      controller: { loses: ["pi-3"] },
    });
  });

  it.each([
    ["nothing", [], /^Choose one: /],
    ["two things", ["pi-1", "--isolate", "pi-2"], /^Choose one: /],
    ["an unknown board", ["--isolate", "pi-9"], /^There is no board "pi-9" .*Did you mean "pi-/],
    ["an unknown cable", ["--cut", "trunk"], /^There is no cable "trunk"/],
    ["only --from", ["--from", "pi-1"], /^--from needs --to/],
    ["all boards", ["--isolate", "pi-1,pi-2,pi-3,pi-4,pi-5"], /^No other board remains/],
    ["a board left out", ["pi-1 | pi-2"], /^In which group are pi-3, pi-4, pi-5\?/],
    ["an unknown bench", ["--isolate", "pi-1", "--bench", "rack-relay"], /Did you mean "rack-relays"\?/],
  ])("given %s, then the error gives the allowed values, and the status is 64", async (_, args, message) => {
    const { status, out, err } = await adrift(["plan", ...args]);
    expect({ status, out }).toEqual({ status: 64, out: "" });
    expect(err).toMatch(message);
  });

  it.each([
    [["--from", "pi-1", "--to", "pi-1"], /pi-1 sends nothing to itself over a cable/],
    [["--isolate", "pi-1,pi-2,pi-3,pi-4,pi-5"], /leave one out/],
    [["pi-1,pi-2,pi-3,pi-4,pi-5"], /leave one out/],
    [["--isolate", "pi-1", "--bench", "one.yaml"], /pi-1 is the only board/],
  ])("given boards that cannot be separated from any other (%s), then the status is 64", async (args, words) => {
    writeFileSync(join(shell.folder, "one.yaml"), "boards: 1\n");
    const { status, err } = await adrift(["plan", ...args]);
    expect(status).toBe(64);
    expect(err).toMatch(words);
  });

  it("given one direction and firewalls, then it prints why dropping packets is not enough", async () => {
    writeFileSync(join(shell.folder, "walls.yaml"), "boards: 3\ncutter: firewall\n");
    const { status, out } = await adrift(["plan", "--from", "pi-1", "--to", "pi-2", "--bench", "walls.yaml"]);
    expect(status).toBe(1);
    expect(out.replaceAll(/\s+/g, " ")).toContain(
      "Firewalls can drop packets in one direction, but this is not enough",
    );
  });
});

describe("adrift run --dry-run", () => {
  it("given a target that depends on the run, then it prints the cuts for each possible board, and stores nothing", async () => {
    const { status, out } = await adrift(["run", "cut-leader", "--bench", "rack:rack-switch", "--dry-run"]);
    expect(status).toBe(0);
    expect(out).toContain("cut-leader on rack-switch (rack): dry run, nothing is cut.\n");
    expect(out).toContain("5.00 s to 10.00 s, 14.00 s to 19.00 s, 23.00 s to 28.00 s\n");
    expect(out).toContain("  if pi-5 leads:\n    ports, port gi5  cable pi-5 (pi-5:eth0 – switch:gi5)\n");
    expect(out).not.toContain("Stored in");
  });

  it("given a simulated bench, then every cutter is virtual", async () => {
    const { out } = await adrift(["run", "cut-leader", "--bench", "rack-switch", "--dry-run"]);
    expect(out).toContain("    virtual  cable pi-5");
  });

  it("given an impossible fault, then it prints why, and the status is 1", async () => {
    const split = '{ fault: split, groups: "pi-1, pi-2 | pi-3, pi-4, pi-5", at: 1s, for: 1s }';
    writeFileSync(join(shell.folder, "split.yaml"), `duration: 3s\nfaults: [${split}]\n`);
    const { status, out } = await adrift(["run", "split.yaml", "--bench", "rack:rack-relays", "--dry-run"]);
    expect(status).toBe(1);
    expect(out).toMatch(
      /^split pi-1, pi-2 \| pi-3, pi-4, pi-5 .*line 2\n {2}1\.00 s to 2\.00 s\n {2}This bench cannot do it/m,
    );
    const json = await adrift(["run", "split.yaml", "--bench", "rack:rack-relays", "--dry-run", "--json"]);
    expect(JSON.parse(json.out).faults[0].cases[0].outcome).toMatchObject({ kind: "impossible" });
  });

  it("given a rack without cutters, then it prints the same problem as the run, and the status is 1", async () => {
    const { status, out } = await adrift(["run", "cut-leader", "--bench", "rack:five-boards", "--dry-run"]);
    expect(status).toBe(1);
    expect(out).toContain("The cable pi-1 has no cutter");
    const json = await adrift(["run", "cut-leader", "--bench", "rack:five-boards", "--dry-run", "--json"]);
    expect(JSON.parse(json.out).faults[0].complaints).toHaveLength(5);
  });

  it("given one of two trunks, then it prints that the cut has no effect", async () => {
    const { out } = await adrift(["run", "trunk-split", "--bench", "rack:rack-trunks", "--dry-run"]);
    expect(out).toContain(
      "  relays:1  cable trunk (switch-a:7 – switch-b:7)\n  Separates no boards: another path remains",
    );
    const { out: single } = await adrift(["run", "trunk-split", "--dry-run"]);
    expect(single).not.toContain("Separates no boards");
  });

  it("every built-in experiment that a built-in rack supports is possible there for all its possible targets", () => {
    const done = builtInExperimentNames().flatMap((name) => {
      const experiment = parseExperiment(builtInExperiment(name)?.text ?? "", name);
      return builtInBenchNames()
        .filter((rack) => rack.startsWith("rack-"))
        .flatMap((rack) => {
          const bench = parseBench(builtInBench(rack)?.text ?? "", rack);
          const found = problems(experiment, bench, "rack");
          if (settingsProblem(experiment, "rack") !== null || found.some(({ isWiring }) => !isWiring)) return [];
          return [`${name} on ${rack}: ${found.length > 0 ? "impossible" : "possible"}`];
        });
    });
    // No person can pull a cable fast enough, and these racks cannot switch the boards' power.
    expect(done.filter((each) => each.endsWith(" impossible"))).toEqual([
      ...["rack-hands", "rack-trunks"].map((rack) => `flapping-cable on ${rack}: impossible`),
      ...["log-last-replica", "power-cut-all"].flatMap((name) =>
        ["rack-gpio", "rack-hands", "rack-relays", "rack-trunks"].map((rack) => `${name} on ${rack}: impossible`),
      ),
    ]);
    expect(done).toContain("trunk-split on rack-trunks: possible");
    expect(done.length).toBeGreaterThan(30);
  });
});
