import { expect, test } from "vitest";
import { parseBench } from "../../../../../hardware/bench.ts";
import { type BenchText, withAddress, withBoard, withoutBoard } from "./bench-edits.ts";

const text = `# Room 12.
name: lab

boards:
  # By the window.
  - { name: one, address: 192.0.2.1 }   # red case
  - name: two # blue case
    address: "192.0.2.2" # reserved
brokers:
  - {name: inbox-1, board: one}
  - { name: inbox-2, board: two, address: "192.0.2.2:8884" } # beside Mosquitto
switches: [router]    # under the desk
`;

function fileOf(text: string): BenchText {
  return { name: "bench.yaml", text, bench: parseBench(text, "bench.yaml") };
}

test.each(["\n", "\r\n"])("a new address changes only the lines that have it, with the line end %j", (end) => {
  const before = text.replaceAll("\n", end);
  expect(withAddress(fileOf(before), "two", "192.0.2.9").text).toBe(before.replaceAll("192.0.2.2", "192.0.2.9"));
});

test.each([
  ["keys in capitals", text.replaceAll(/\b(boards|brokers|name|address):/g, (key) => key.toUpperCase())],
  ["the line ends of old Macs", text.replaceAll("\n", "\r")],
  ["no-break spaces", text.replaceAll(": ", ":\u00a0")],
  ["a Markdown fence", `\`\`\`yaml\n${text}\`\`\`\n`],
])("a file with %s is edited like a plain one", (_form, written) => {
  const edit = (file: BenchText) =>
    withoutBoard(withBoard(withAddress(file, "two", "192.0.2.9"), { name: "three", address: "three.local" }), "one")
      .bench;
  expect(edit(fileOf(written))).toEqual(edit(fileOf(text)));
});

test("a new board gets a broker, and taking it out restores the file", () => {
  const grown = withBoard(fileOf(text), { name: "three", address: "three.local" });
  expect(grown.bench.boards[2]).toMatchObject({ name: "three", address: "three.local", inbox: "inbox-3" });
  expect(withoutBoard(grown, "three").text).toBe(text);
});

test.each(["one", "two"])("when %s is taken out, then all comments stay", (board) => {
  const { text: after, bench } = withoutBoard(fileOf(text), board);
  expect(after.match(/#.*/g)).toEqual(text.match(/#.*/g));
  expect([bench.boards.length, bench.brokers.length]).toEqual([1, 1]);
});

test("the short form of the boards is written out, and a shared broker stays the only one", () => {
  const short = fileOf("boards: 2 # for now\nbrokers: [{ name: hub, address: 192.0.2.7 }]\n");
  const { text: after, bench } = withBoard(withAddress(short, "pi-2", "b.local"), { name: "true", address: "c.local" });
  expect(bench.boards.map(({ name, address, inbox }) => [name, address, inbox])).toEqual([
    ["pi-1", null, "hub"],
    ["pi-2", "b.local", "hub"],
    ["true", "c.local", "hub"],
  ]);
  expect(after).toContain("# for now");
});

test("a board takes its listed cable along", () => {
  const cabled = fileOf(`${text}cables:\n  - { name: long, ends: [two, "router:7"] }\n`);
  expect(withoutBoard(cabled, "two").bench.cables.map(({ name }) => name)).toEqual(["one"]);
});

test("a board for which the switch has no port is refused", () => {
  const full = fileOf(text.replace("[router]", "[{ name: router, ports: 2 }]"));
  expect(() => withBoard(full, { name: "three", address: "three.local" })).toThrow(
    /Adding the board three.*All ports of router/s,
  );
});
