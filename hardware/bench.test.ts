import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseBench, YamlFileError } from "./bench.ts";
import { benchJsonSchema } from "./schema.ts";

/** The error message for an invalid file, with one line for each problem. */
function complaintsAbout(text: string, fileName = "my-bench.yaml"): string {
  try {
    parseBench(text, fileName);
  } catch (error) {
    if (error instanceof YamlFileError) return error.message;
    throw error;
  }
  throw new Error("The loader accepted the file.");
}

describe("a short file", () => {
  it("given only a number of boards, then the bench is complete, with one switch", () => {
    const bench = parseBench("boards: 2", "small.yaml");
    expect(bench).toEqual({
      name: "small",
      cluster: "small",
      timing: { heartbeatMs: 50, electionMinMs: 300, electionMaxMs: 600 },
      boards: [
        { name: "pi-1", inbox: "broker", address: null, power: null, console: null },
        { name: "pi-2", inbox: "broker", address: null, power: null, console: null },
      ],
      brokers: [{ name: "broker", node: "broker", address: null }],
      switches: [{ name: "switch", ports: ["1", "2", "3"] }],
      cables: [
        ["pi-1", "1"],
        ["pi-2", "2"],
        ["broker", "3"],
      ].map(([name, port]) => ({
        name,
        ends: [
          { node: name, port: "eth0" },
          { node: "switch", port },
        ],
        cutter: { name: "virtual", channel: null },
        speedMbps: 100,
      })),
      cutters: [{ name: "virtual", driver: "virtual" }],
      powerSources: [],
      controller: { switches: ["switch"] },
    });
  });

  it("given listed cables, then only the other machines get generated cables, on free ports", () => {
    const bench = parseBench(
      `
      boards: [pi-1, pi-2]
      switches: [{ name: table, ports: [ge1, ge2, ge3] }]
      cables: [{ name: long, ends: ["pi-1:eth1", "table:ge2"], cutter: "relays:4", speedMbps: 10 }]
      cutters: [{ name: relays, driver: relay, serialPort: /dev/ttyACM0 }]
      cutter: hand
      `,
      "small.yaml",
    );
    expect(bench.cables.map((cable) => [cable.name, ...cable.ends.map((end) => `${end.node}:${end.port}`)])).toEqual([
      ["pi-2", "pi-2:eth0", "table:ge1"],
      ["broker", "broker:eth0", "table:ge3"],
      ["long", "pi-1:eth1", "table:ge2"],
    ]);
    expect(bench.cables.at(-1)?.cutter).toEqual({ name: "relays", channel: "4" });
    expect(bench.cables.at(-1)?.speedMbps).toBe(10);
    expect(bench.cutters.map((cutter) => cutter.driver)).toEqual(["relay", "hand"]);
  });

  it("given the timing sd-card, then election timeouts are at least a second, and no follower gets batches", () => {
    const { timing } = parseBench("boards: 3\ntiming: sd-card", "small.yaml");
    expect(timing).toEqual({ heartbeatMs: 150, electionMinMs: 1000, electionMaxMs: 2000, batchMs: 0 });
  });

  it("given brokers on boards, then each board's inbox is its own broker", () => {
    const bench = parseBench("boards: [a, b]\nbrokers: [{ name: p, board: b }, { name: q, board: a }]", "pair.yaml");
    expect(bench.boards.map((board) => board.inbox)).toEqual(["q", "p"]);
    expect(bench.cables.map((cable) => cable.name)).toEqual(["a", "b"]);
  });

  it("given an alias, then it has the value of its anchor", () => {
    const bench = parseBench("name: &name twice\ncluster: *name\nboards: 3", "alias.yaml");
    expect(bench.cluster).toBe("twice");
  });
});

describe("the built-in benches", () => {
  const folder = new URL("benches/", import.meta.url);
  const files = readdirSync(folder).filter((name) => name.endsWith(".yaml"));

  it.each(files)("%s is a valid bench with the name of its file", (file) => {
    expect(`${parseBench(readFileSync(new URL(file, folder), "utf8"), "other.yaml").name}.yaml`).toBe(file);
  });

  it("five boards on one switch fit in ten lines", () => {
    expect(readFileSync(new URL("five-boards.yaml", folder), "utf8").trimEnd().split("\n").length).toBeLessThanOrEqual(
      10,
    );
  });
});

describe("an invalid file", () => {
  it("is reported if it is empty or not a mapping", () => {
    expect(complaintsAbout("")).toMatchInlineSnapshot(`"my-bench.yaml:1:1: The file is empty."`);
    expect(complaintsAbout("# soon\n")).toMatchInlineSnapshot(`"my-bench.yaml:1:1: The file is empty."`);
    expect(complaintsAbout("- pi-1\n- pi-2")).toMatchInlineSnapshot(
      `"my-bench.yaml:1:1: The file is a list, but must be a mapping."`,
    );
    expect(complaintsAbout("five boards")).toMatchInlineSnapshot(
      `"my-bench.yaml:1:1: The file is \`five boards\`, but must be a mapping."`,
    );
  });

  it("is reported with the position of a YAML error", () => {
    expect(complaintsAbout("boards: [pi-1,\nname: x")).toMatchInlineSnapshot(
      `"my-bench.yaml:2:1: This is not valid YAML: Flow sequence in block collection must be sufficiently indented and end with a ]."`,
    );
    expect(complaintsAbout("boards: 3\n\tname: x")).toMatchInlineSnapshot(
      `"my-bench.yaml:2:1: This line is indented with a tab, which YAML does not allow. Use spaces."`,
    );
    expect(complaintsAbout("boards: 3\nboards: 4")).toMatchInlineSnapshot(
      `"my-bench.yaml:2:1: This key occurs twice. Remove one of the two."`,
    );
    expect(complaintsAbout("boards: 3\n---\nboards: 4")).toMatchInlineSnapshot(
      `"my-bench.yaml:2:1: The file may contain only one document. Remove the line "---"."`,
    );
    expect(complaintsAbout("boards: 3\nname: !!binary aGk=")).toMatchInlineSnapshot(
      `"my-bench.yaml:2:16: \`name\` is \`aGk=\`, but must be a name (lower-case letters, digits and hyphens, starting with a letter, at most 32 characters)."`,
    );
  });

  it("is reported if its aliases are unresolved or expand without limit", () => {
    expect(complaintsAbout("boards: 3\nname: *gone")).toMatchInlineSnapshot(
      `"my-bench.yaml:1:1: The aliases in the file cannot be resolved: Unresolved alias (the anchor must be set before the alias): gone."`,
    );
    const doubled = ["a: &a [x, x, x, x, x, x, x, x, x, x]"];
    for (const letter of "bcdefgh") doubled.push(`${letter}: &${letter} [${`*${doubled.at(-1)?.[0]}, `.repeat(9)}x]`);
    expect(complaintsAbout(doubled.join("\n"))).toMatchInlineSnapshot(
      `"my-bench.yaml:1:1: The file has more than 50000 values, counting those that aliases repeat."`,
    );
  });

  it("is reported if it is too long", () => {
    expect(complaintsAbout(`boards: 3\n${"# long\n".repeat(40_000)}`)).toMatchInlineSnapshot(
      `"my-bench.yaml:1:1: The file has 280010 characters; at most 262144 are read. Is it the right file?"`,
    );
  });
});

describe("a wrong setting", () => {
  it("is reported with its line, its value, the allowed values, and a suggestion", () => {
    expect(complaintsAbout("bords: 5")).toMatchInlineSnapshot(
      `"my-bench.yaml:1:1: \`bords\` is not a setting; use one of name, cluster, timing, raft, delays, quotaMegabytes, allowNetwork, protocols, boards, brokers, switches, cables, cutters, powerSources, cutter, controller, panel. Did you mean "boards"?"`,
    );
    expect(complaintsAbout("boards: 5\ntiming: lam")).toMatchInlineSnapshot(
      `"my-bench.yaml:2:9: \`timing\` is \`lam\`, but must be lan, sd-card, or a mapping with heartbeatMs, electionMinMs and electionMaxMs. Did you mean "lan"?"`,
    );
    expect(complaintsAbout("name: My Bench\nboards: [a, 7, [b]]")).toMatchInlineSnapshot(`
      "my-bench.yaml:1:7: \`name\` is \`My Bench\`, but must be a name (lower-case letters, digits and hyphens, starting with a letter, at most 32 characters).
      my-bench.yaml:2:13: \`boards[1]\` is \`7\`, but must be a name, or a mapping with a name.
      my-bench.yaml:2:16: \`boards[2]\` is a list, but must be a name, or a mapping with a name."
    `);
    expect(complaintsAbout("boards:\n  - { name: a, inbx: broker }\n  - { inbox: broker }")).toMatchInlineSnapshot(`
      "my-bench.yaml:2:16: \`boards[0].inbx\` is not a setting; use one of name, inbox, switch, address, power, console. Did you mean "inbox"?
      my-bench.yaml:3:5: \`boards[1].name\` is missing; it must be a name (lower-case letters, digits and hyphens, starting with a letter, at most 32 characters)."
    `);
  });

  it("is reported together with all others", () => {
    expect(
      complaintsAbout(`
boards: 5
timing: { heartbeatMs: 0.5, electionMinMs: "3OO" }
cutters:
  - { name: one, driver: rely }
  - { name: two, driver: relay, port: /dev/ttyACM0 }
  - { name: three, driver: virtual, address: here }
cables:
  - { name: long, ends: [pi-1], speedMbps: 54 }
  - { name: odd, ends: ["pi-1:", "switch:1"], cutter: "hand:" }
`),
    ).toMatchInlineSnapshot(`
      "my-bench.yaml:3:9: \`timing.electionMaxMs\` is missing; it must be a whole number of milliseconds, 1 to 600000.
      my-bench.yaml:3:24: \`timing.heartbeatMs\` is \`0.5\`, but must be a whole number of milliseconds, 1 to 600000.
      my-bench.yaml:3:44: \`timing.electionMinMs\` is \`"3OO"\`, but must be a whole number of milliseconds, 1 to 600000.
      my-bench.yaml:5:26: \`cutters[0].driver\` is \`rely\`, but must be one of relay, usb-relay, switch, gpio, firewall, broker, hand, virtual. Did you mean "relay"?
      my-bench.yaml:6:5: \`cutters[1].serialPort\` is missing; it must be text.
      my-bench.yaml:6:33: \`cutters[1].port\` is not a setting; use one of name, driver, serialPort, firmware.
      my-bench.yaml:7:37: \`cutters[2].address\` is not a setting; use one of name, driver.
      my-bench.yaml:9:25: \`cables[0].ends\` is a list, but must be a list of two ports, such as [pi-1, switch:1].
      my-bench.yaml:9:44: \`cables[0].speedMbps\` is \`54\`, but must be one of 10, 100, 1000, 2500.
      my-bench.yaml:10:25: \`cables[1].ends[0]\` is \`"pi-1:"\`, but must be a port, such as pi-1, pi-1:eth1 or switch:3 (the machine, ":", the label of the port).
      my-bench.yaml:10:55: \`cables[1].cutter\` is \`"hand:"\`, but must be a cutter, such as virtual, hand or relays:2 (the cutter, ":", its channel)."
    `);
  });

  it("is reported if a number is out of range", () => {
    for (const number of ["0", "-1", "33", "1e999", ".nan", "9007199254740993", "2.5"]) {
      expect(complaintsAbout(`boards: ${number}`)).toContain(
        `my-bench.yaml:1:9: \`boards\` is \`${number}\`, but must be a whole number of boards, 1 to 32`,
      );
    }
  });

  it("is reported if a key is a name of JavaScript's own", () => {
    expect(complaintsAbout("boards: 3\n__proto__: { name: x }\nconstructor: y")).toMatchInlineSnapshot(`
      "my-bench.yaml:2:1: \`__proto__\` is not a setting; use one of name, cluster, timing, raft, delays, quotaMegabytes, allowNetwork, protocols, boards, brokers, switches, cables, cutters, powerSources, cutter, controller, panel.
      my-bench.yaml:3:1: \`constructor\` is not a setting; use one of name, cluster, timing, raft, delays, quotaMegabytes, allowNetwork, protocols, boards, brokers, switches, cables, cutters, powerSources, cutter, controller, panel."
    `);
  });
});

describe("the checks of a bench", () => {
  it("report duplicate and reserved names", () => {
    expect(
      complaintsAbout(`
boards: [a, b, a, leader]
brokers: [b]
cables: [{ name: b, ends: [a, "switch:1"] }]
`),
    ).toMatchInlineSnapshot(`
      "my-bench.yaml:2:16: Two nodes are called "a"; boards, brokers and switches need different names.
      my-bench.yaml:2:19: "leader" is reserved: it has another meaning in experiments and commands.
      my-bench.yaml:3:11: Two nodes are called "b"; boards, brokers and switches need different names.
      my-bench.yaml:4:18: Two cables are called "b"; each needs its own name.
      my-bench.yaml:4:18: The cable "b" has the name of a machine that it does not connect. Choose another name."
    `);
  });

  it("report unknown names", () => {
    expect(
      complaintsAbout(`
boards: [{ name: pi-1, inbox: brokr }, { name: pi-2, switch: swich }]
brokers: [broker, { name: second, board: pi-3 }]
cables: [{ name: long, ends: [pi-4, "switch:1"], cutter: relay }]
cutters: [{ name: managed, driver: switch, switch: swtch, address: 10.0.0.1, user: u, passwordFile: p }]
controller: [swatch]
`),
    ).toMatchInlineSnapshot(`
      "my-bench.yaml:2:31: The inbox of pi-1: there is no broker "brokr" (known: broker, second). Did you mean "broker"?
      my-bench.yaml:2:40: pi-2 has no inbox. Write "inbox:" with one of broker, second.
      my-bench.yaml:2:62: pi-2: there is no switch "swich" (known: switch). Did you mean "switch"?
      my-bench.yaml:3:42: The board of second: there is no board "pi-3" (known: pi-1, pi-2). Did you mean "pi-1"?
      my-bench.yaml:4:31: The cable's end: there is no board, broker or switch "pi-4" (known: pi-1, pi-2, broker, switch). Did you mean "pi-1"?
      my-bench.yaml:4:58: The cutter of the cable long: there is no cutter "relay" (known: managed, virtual, hand, firewall, broker).
      my-bench.yaml:5:52: The cutter managed: there is no switch "swtch" (known: switch). Did you mean "switch"?
      my-bench.yaml:6:14: The controller: there is no switch "swatch" (known: switch). Did you mean "switch"?"
    `);
  });

  it("report ports with two cables and cables without a port", () => {
    expect(
      complaintsAbout(`
boards: 3
switches: [{ name: switch, ports: 4 }]
cables:
  - { name: one, ends: [pi-1, "switch:3"] }
  - { name: two, ends: [pi-2, "switch:3"] }
  - { name: three, ends: [pi-3, "switch:5"] }
  - { name: four, ends: ["pi-1:eth1", switch] }
  - { name: five, ends: ["switch:1", "switch:2"] }
`),
    ).toMatchInlineSnapshot(`
      "my-bench.yaml:6:31: The cables one and two both use the port switch:3.
      my-bench.yaml:7:33: switch has no port "5"; its ports are 1, 2, 3, 4.
      my-bench.yaml:8:39: switch has several ports. Name one, as in "switch:1".
      my-bench.yaml:9:25: Both ends of five are plugged into switch. Plug one end into another machine."
    `);
    expect(complaintsAbout("boards: 3\nswitches: [{ name: small, ports: 3 }]")).toMatchInlineSnapshot(
      `"my-bench.yaml:1:1: All ports of small (1, 2, 3) are in use: there is none for broker."`,
    );
  });

  it("report machines without a switch, or with one too many", () => {
    expect(
      complaintsAbout(`
boards: [pi-1, { name: pi-2, switch: a }]
switches: [a, b]
brokers: [{ name: inbox, board: pi-2, switch: a }]
cables: [{ name: long, ends: [pi-2, "b:1"] }, { name: inner, ends: [inbox, "b:2"] }]
`),
    ).toMatchInlineSnapshot(`
      "my-bench.yaml:2:10: pi-1 has no cable. Write "switch:" with one of a, b, or list its cable.
      my-bench.yaml:2:38: pi-2 already has the cable long. Remove "switch" or that cable.
      my-bench.yaml:4:47: inbox runs on pi-2 and has no cable of its own. Remove "switch" or "board".
      my-bench.yaml:5:69: inbox runs on pi-2 and has no port of its own. Plug the cable into pi-2."
    `);
  });

  it("report cutters that cannot open their cable", () => {
    expect(
      complaintsAbout(`
boards: 3
switches: [switch, other]
cutters:
  - { name: relays, driver: relay, serialPort: /dev/ttyACM0 }
  - { name: managed, driver: switch, switch: other, address: 10.0.0.1, user: u, passwordFile: p }
  - { name: relays, driver: gpio, chip: pinctrl-rp1 }
  - { name: hand, driver: gpio, chip: pinctrl-rp1 }
cables:
  - { name: one, ends: [pi-1, "switch:1"], cutter: "relays:1" }
  - { name: two, ends: [pi-2, "switch:2"], cutter: "relays:1" }
  - { name: three, ends: [pi-3, "switch:3"], cutter: relays }
  - { name: four, ends: [broker, "switch:4"], cutter: managed }
  - { name: five, ends: ["switch:8", "other:8"], cutter: "virtual:1" }
`),
    ).toMatchInlineSnapshot(`
      "my-bench.yaml:7:13: Two cutters are called "relays"; each needs its own name.
      my-bench.yaml:8:13: "hand" always has the driver hand. Give this cutter another name.
      my-bench.yaml:11:52: relays:1 already opens the cable one; two needs another channel.
      my-bench.yaml:12:54: The cable three needs a channel of relays. Write it, as in "cutter: relays:1".
      my-bench.yaml:13:55: managed closes ports of other, but the cable four is not plugged in there.
      my-bench.yaml:14:58: virtual (driver virtual) has no channels. For the cable five, write "cutter: virtual"."
    `);
  });

  it("report inboxes and brokers that cannot be reached", () => {
    expect(
      complaintsAbout(`
switches: [a, b]
boards: [{ name: pi-1, switch: a, inbox: near }, { name: pi-2, switch: b, inbox: near }, { name: pi-3, switch: b, inbox: far }]
brokers: [{ name: near, switch: a }, { name: far, switch: b }]
controller: [a]
`),
    ).toMatchInlineSnapshot(`
      "my-bench.yaml:3:10: No cable leads from pi-1 to the inbox of pi-3: they would not receive its messages.
      my-bench.yaml:3:50: No cable leads from pi-2 to its inbox near.
      my-bench.yaml:3:90: No cable leads from pi-3 to the inbox of pi-1, pi-2: they would not receive its messages.
      my-bench.yaml:4:38: No cable leads from the controller to far: clients could not use it."
    `);
  });

  it("report timers that cannot work", () => {
    expect(
      complaintsAbout("boards: 3\ntiming: { heartbeatMs: 150, electionMinMs: 300, electionMaxMs: 300 }"),
    ).toMatchInlineSnapshot(`
      "my-bench.yaml:2:44: The shortest election timeout, 300 ms, must be more than twice the heartbeat of 150 ms: one lost heartbeat would start an election.
      my-bench.yaml:2:64: The longest election timeout, 300 ms, must be more than the shortest, 300 ms: with equal timeouts, boards split the vote repeatedly."
    `);
  });

  it("advise a broker of its own where the other boards have one", () => {
    const brokers = "brokers: [{ name: a, board: pi-1 }, { name: b, board: pi-2 }]";
    expect(complaintsAbout(`boards: 3\n${brokers}`)).toContain(
      'Add "{ name: inbox-pi-3, board: pi-3 }" to the brokers',
    );
  });

  it("report a missing inbox", () => {
    expect(complaintsAbout("boards: 1\nbrokers: [a, b]", "My Bench.yml")).toMatchInlineSnapshot(
      `"My Bench.yml:1:9: pi-1 has no inbox. Write "inbox:" with one of a, b."`,
    );
  });
});

describe("any text", () => {
  it("gives either a bench or a list of problems with valid line numbers", async () => {
    const word = fc.constantFrom(
      "boards",
      "name",
      "switch",
      "pi-1",
      "5",
      "[",
      "]",
      "{",
      "}",
      ":",
      " ",
      "\n",
      "- ",
      "&a ",
      "*a",
      '"',
      ",",
    );
    await fc.assert(
      fc.property(fc.array(word, { maxLength: 40 }), (words) => {
        const text = words.join("");
        try {
          parseBench(text, "any.yaml");
        } catch (error) {
          if (!(error instanceof YamlFileError)) throw error;
          expect(error.problems.length).toBeGreaterThan(0);
          for (const { line } of error.problems) {
            expect(line).toBeGreaterThanOrEqual(1);
            expect(line).toBeLessThanOrEqual(text.split("\n").length);
          }
        }
      }),
      { numRuns: 500 },
    );
  });
});

describe("bench.schema.json", () => {
  it("agrees with the schema of the loader (otherwise: npm run schema)", () => {
    expect(readFileSync(new URL("bench.schema.json", import.meta.url), "utf8")).toBe(benchJsonSchema());
  });
});
