import { describe, expect, test } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import { parseExperiment } from "./experiment.ts";
import { preferNames } from "./file/target.ts";
import { hasProgram } from "./programs/program-experiment.ts";

const plain = `duration: 10s
workload:
  readMode: stale
  operationsPerSecond: 2.5
raft: { leaseReads: true }
faults:
  - { fault: power-cut, target: pi-1, at: 0s, for: 1s }
  - { fault: split, groups: "pi-1, pi-2 | pi-3", at: 2s, for: 1s }
  - { fault: noise, lossPercent: 5, at: 4s, for: 1s }
  - { fault: crash, target: [pi-1, pi-2], at: 6s, for: 1s }
expect:
  - exactly-once
  - available within 3s of heal
`;

const parse = (text: string) => parseExperiment(text, "mine.yaml");
const withTarget = (target: string) =>
  parse(`duration: 9s\nfaults: [{ fault: cut, target: ${target}, at: 1s, for: 1s }]`);

describe("an experiment means the same", () => {
  test.each<[string, string]>([
    ["in capitals", plain.toUpperCase()],
    ["with other separators in words", plain.replace("readMode", "read_mode").replace(/(power|exactly)-/g, "$1 ")],
    ["with units written out", plain.replaceAll(/(\d)s\b/g, "$1 seconds")],
    ["with zero without a unit", plain.replace("at: 0s", "at: 0")],
    ["with numbers as text", plain.replace("2.5", '"2,5"').replace("Percent: 5", "Percent: 5 %")],
    ["with yes for true", plain.replace("true", "Yes")],
    ["with names in one text", plain.replace("[pi-1, pi-2]", '"pi-1, pi-2"')],
    ["with no-break spaces", plain.replaceAll(" ", "\u00a0")],
    ["with zero-width spaces", plain.replaceAll(/^|$|(?<=-)/gm, "\u200b")],
    ["with long dashes", plain.replaceAll("-", "–")],
    ["with bullets", plain.replaceAll("  - ", "  • ")],
    ["with typographic quotation marks", plain.replace(/"(.*)"/, "“$1”").replace("stale", "‘stale’")],
    ["with full-width colons", plain.replace("duration: ", "duration：")],
    ["with carriage returns alone", plain.replaceAll("\n", "\r")],
  ])("%s", (_, typed) => {
    expect(parse(typed)).toEqual(parse(plain));
  });

  test("between the fences of Markdown", () => {
    expect(parse("```yaml\r\nduration: 5s\r\n```\r\n")).toEqual(parse("duration: 5s"));
  });

  test("with a list whose entries are commented out", () => {
    expect(parse("duration: 5s\nfaults:\n#  - none\n")).toEqual(parse("duration: 5s"));
  });
});

test.each(["“Split” brain – it’s 5\u00a0s", "Zoë: “a”, “b”\u00a0", "a\u200db"])(
  "the text %j stays as it is",
  (text) => {
    const description = `${text}.`;
    expect(parse(`Duration: 5 s\ndescription: "${description}"`).description).toBe(description);
    const unquoted = description.replace(/: .*/, "");
    expect(parse(`Duration: 5 s\ndescription: ${unquoted}`).description).toBe(unquoted);
  },
);

test.each([
  ["My Experiment.yaml", "my-experiment"],
  ["C:\\labs\\Zoë_2 (copy).YML", "zoe-2-copy"],
  ["cut.yaml.txt", "cut"],
  ["3 cuts.yaml", "experiment-3-cuts"],
  ["実験.yaml", "experiment"],
])("the experiment in %s is called %s", (file, name) => {
  expect(parseExperiment("duration: 5s", file).name).toBe(name);
});

test("a bench means the same in capitals, except for the labels of its ports", () => {
  const bench = (text: string) => parseBench(text, "My Bench.yaml");
  const timing = "{ heartbeatMs: 40, electionMinMs: 200, electionMaxMs: 400 }";
  expect(
    bench(`Boards: [A, B]\nTiming: ${timing.replace("40", "40 ms")}\nCables: [{ Name: C, ends: [A, "Switch:Gi1"] }]`),
  ).toEqual(bench(`name: my-bench\nboards: [a, b]\ntiming: ${timing}\ncables: [{ name: c, ends: [a, "switch:Gi1"] }]`));
});

test("`Program` makes an experiment one of your own nodes", () => {
  expect(hasProgram("Program:\u00a0node.ts")).toBe(true);
});

describe("a target", () => {
  test.each([
    ["Leader", "leader"],
    ["the leader", "leader"],
    ["follower", "follower"],
    ["any Follower", "follower"],
    ["next board", "next"],
    ["next", "named"],
  ])("%s is of the kind %s", (target, kind) => {
    expect(withTarget(target).faults[0]?.fault).toMatchObject({ target: { kind } });
  });

  test("that is the name of a cable means the cable", () => {
    const bench = parseBench("boards: 3\ncables: [{ name: follower, ends: [pi-1, switch:1] }]", "bench.yaml");
    const faultOf = (target: string) => preferNames(withTarget(target), bench).faults[0]?.fault;
    expect(faultOf("follower")).toEqual({ kind: "cut", target: { kind: "named", names: ["follower"] } });
    expect(faultOf("a follower")).toEqual({ kind: "cut", target: { kind: "follower" } });
  });
});

describe("what has no single meaning is refused with its cause", () => {
  test.each([
    ["duration:10s\nseed: 1", /^mine.yaml:1:1: .* Put a space after the colon: "duration: 10s".$/],
    ["duration:10s", /Put a space after the colon: "duration: 10s"/],
    ["duration: 5s\nworkload: { clients:4 }", /:2:13: .* Put a space after the colon: "clients: 4"/],
    ["duration: 5s\nworkload:\n  clients:4", /:3:3: .* Put a space after the colon: "clients: 4"/],
    ["dur\u0430tion: 5s", /"\u0430" \(U\+0430\), which is not ASCII. Did you mean "duration"\?/],
    ["duration: 5s\nDuration: 6s", /:2:1: `Duration` is not a setting/],
    ["duration: 5s\nduration: 6s", /:2:1: This key occurs twice/],
    ["Duration: 5s\nWORKLOAD:\n  Clients: 1,000", /:3:12: `workload.clients` is `1,000`, but must be a whole number/],
    ["duration: 5s\nraft:\n  leaseReads: true\n\ttrailingEntries: 5", /^mine.yaml:4:1: .* indented with a tab.*$/],
    ["duration: 5s\nseed: 5 ms", /`seed` is `5 ms`/],
    ["duration: 5", /`duration` is `5`, but must be a duration/],
    ["{\\rtf1\\ansi duration: 5s}", /Save it as plain text/],
  ])("%j", (text, message) => {
    expect(() => parse(text)).toThrow(message);
  });

  test.each([
    ["nesting", "[".repeat(5_000), /nested too deeply/],
    ["nesting that fits on the stack", "[".repeat(200), /nested too deeply/],
    ["nesting with keys and spaces", "{ a: [ ".repeat(100), /nested too deeply/],
    ["aliases", `a: &a 1\nb: [${"*a,".repeat(1_001)}]`, /more than 1000 aliases/],
    ["repetition", `a: &a []\nb: &b [${"*a,".repeat(300)}]\nc: [${"*b,".repeat(300)}]`, /more than 50000 values/],
    [
      "merges",
      `%YAML 1.1\n---\n- &a { k: 1 }\n${"- &b { <<: [*a, *a] }\n- &a { <<: [*b, *b] }\n".repeat(20)}`,
      /more than 50000 values/,
    ],
    ["a list that contains itself", "faults: &f [*f]", /more than 50000 values/],
  ])("past the limit, by %s", (_, text, message) => {
    expect(() => parse(text)).toThrow(message);
  });

  test.each([`# ${"[".repeat(200)}`, `name: "${"[".repeat(200)}"`])(
    "brackets in a comment or a string do not hide another mistake (%#)",
    (line) => {
      expect(() => parse(`${line}\nfaults:\n\t- crash`)).toThrow(/indented with a tab/);
    },
  );

  test("of a file with hundreds of mistakes, the first 50 are reported", () => {
    const keys = Array.from({ length: 200 }, (_, number) => `k${number}: 1\n`).join("");
    expect(() => parse(`duration: 5s\n${keys}`)).toThrow(/^(.*\n){49}.*`k49` is not a setting.*$/);
  });
});
