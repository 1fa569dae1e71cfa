import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { forEachRow } from "../jepsen/columns.ts";
import { forEachMap } from "../jepsen/maps.ts";
import { type AnyHistory, readAnyHistory } from "./formats.ts";

const read = (text: string): Promise<AnyHistory> => readAnyHistory([Buffer.from(text)], "history");

function piecesOf(bytes: Uint8Array, pieceBytes: number): readonly Uint8Array[] {
  const length = Math.ceil(bytes.length / pieceBytes);
  return Array.from({ length }, (_, at) => bytes.subarray(at * pieceBytes, (at + 1) * pieceBytes));
}

const edn = [
  "{:process 7, :type :invoke, :f :cas, :value [1 2], :time 1750000000000000001}",
  '{:process :nemesis, :type :info, :f :start, :value [:isolated {"n1" #{"n2"}}]}',
  "{:process 7, :type :ok, :f :cas, :value [1 2], :time 1750000000000000002}",
  "{:process 8, :type :invoke, :f :read}",
];
const json = [
  '{"process":7,"type":"invoke","f":"cas","value":[1,2]}',
  '{"process":"nemesis","type":"info","f":"start"}',
  '{"process":7,"type":":ok","f":":cas","value":[1,2]}',
  '{"process":8,"type":"invoke","f":"read","value":null}',
];
const rows = [
  "7\t:invoke\t:cas\t[1 2]",
  ":nemesis\t:info\t:start\t#<Cut {",
  "7  :ok  :cas  [1 2]",
  "8\t:invoke\t:read\tnil",
];
const logged = (prefix: string): string =>
  ["[main] INFO jepsen.core - Running test", ...rows.map((row) => prefix + row), "7 :ok :cas [1 2]"].join("\n");

const samples = [
  ["EDN", "one map a line", edn.join("\n")],
  ["EDN", "a vector with comments", `; a [ "test\n[${edn.join(" ; }\n")} #_{:type :ok}]\n; the end`],
  ["EDN", "a list of records", `(${edn.map((map) => `#jepsen.history.Op${map}`).join("\n")})`],
  ["JSON", "lines", json.join("\n")],
  ["JSON", "an array in one line", `[${json.join(",")}]`],
  ["JSON", "an indented array", JSON.stringify(JSON.parse(`[${json.join(",")}]`), null, 2)],
  ["history.txt", "columns", rows.join("\n")],
  ["log", "an early layout", logged("INFO  jepsen.util - ")],
  ["log", "a file's layout", logged("2021-02-26 11:42:48,806{GMT}\tINFO\t[jepsen worker 1] jepsen.util: ")],
  ["log", "a console's layout", logged("INFO [00:02:11,247] jepsen worker 2 - \u001b[36mjepsen.print\u001b[0m ")],
] as const;

const operations = [
  { process: "7", f: "cas", value: [1, 2], outcome: "ok", invokePosition: 1, completePosition: 2 },
  { process: "8", f: "read", value: null, outcome: "info", invokePosition: 3, completePosition: null },
];

describe("Jepsen's formats", () => {
  it.each(samples)("%s as %s has the same operations in each encoding", async (format, _, text) => {
    const windows = `\ufeff${text.replaceAll("\n", "\r\n")}`;
    const files = [text, windows, text.replaceAll("\n", "\r")].map((each) => Buffer.from(each));
    for (const bytes of [...files, Buffer.from(windows, "utf16le"), Buffer.from(windows, "utf16le").swap16()]) {
      expect(await readAnyHistory(piecesOf(bytes, 1), "history")).toMatchObject({ format, history: { operations } });
    }
  });

  it.each(samples)("%s as %s may be cut into two pieces anywhere", async (format, _, text) => {
    async function eventsOf(...texts: readonly string[]): Promise<readonly unknown[]> {
      const events: unknown[] = [];
      const note = (...event: readonly unknown[]): void => void events.push(event);
      if (format === "EDN" || format === "JSON") await forEachMap(Readable.from(texts), format, "line", note);
      else await forEachRow(Readable.from(texts), "line", note);
      return events;
    }
    const whole = await eventsOf(text);
    expect(whole).toHaveLength(4);
    for (let cut = 1; cut < text.length; cut += 1) {
      expect(await eventsOf(text.slice(0, cut), text.slice(cut))).toEqual(whole);
    }
  });

  it("lines are those of the file, and nanoseconds since 1970 stay distinct", async () => {
    const { history } = await read(`; comment\n[${edn.join("\n")}]`);
    expect(history.operations[0]).toMatchObject({ invokeLine: 2, completeLine: 4, invokedAtNs: 0, completedAtNs: 1 });
  });

  it.each([
    ['{:a/b (1N -2.5M +3), 4 "\\"\\u00e9\\n"}', { "a/b": [1, -2.5, 3], 4: '"é\n' }],
    ["#{10 :b 9 :a}", [9, 10, "a", "b"]],
    ["[9007199254740993 9007199254740992N]", ["9007199254740993", "9007199254740992"]],
    ['[#inst "2020" #object[Thread 0x1f "t"] \\] ##Inf 1/2]', ["2020", ["Thread", "0x1f", "t"], "\\]", "##Inf", "1/2"]],
    ['{"__proto__" 1}', JSON.parse('{"__proto__":1}')],
  ])("the EDN %s is plain JSON", async (text, value) => {
    const { history } = await read(`{:process 0 :type :invoke :f :write :value ${text}}`);
    expect(JSON.stringify(history.operations[0]?.value)).toBe(JSON.stringify(value));
  });

  it("an error in history.txt may have several lines", async () => {
    const { history } = await read(
      "0 :invoke :write 1\n0 :info :write 1\tindeterminate: (\n  at Main\n1 :invoke :read nil",
    );
    expect(history.operations).toHaveLength(2);
  });

  it("times that go back far are noted", async () => {
    const text = "{:process 0 :type :invoke :f :read :time 5000000000}\n{:process 1 :type :invoke :f :read :time 1}";
    expect((await read(text)).history).toMatchObject({ notes: [expect.stringContaining("time in line 2")] });
  });
});

describe("a damaged history is refused with its line", () => {
  const [invoke = "", , ok = ""] = edn;
  it.each([
    [`${invoke}\n${ok.slice(0, -1)}\n${invoke}`, /line 2: the file ends within this event/],
    [`[${invoke}\n${ok}`, /line 2: the file ends without the "]"/],
    [`[${invoke}]\n[${ok}]`, /line 2: text follows the end of the history/],
    [`${invoke}\n{:process 7\n:value [1 2}}`, /line 3: "}" closes no bracket/],
    [`${invoke}\n{:process 7 :type}`, /line 2: a map has a key without a value/],
    ["{:type :ok :type :fail}", /line 1: a map has the key "type" twice/],
    [`{:value ${"[".repeat(20_000)}`, /line 1: values are nested more than 256 levels/],
    [`{:value ${"#_".repeat(20_000)} 1}`, /line 1: values are nested more than 256 levels/],
    ["{:value “a”}", /line 1: “ is a typographic character/],
    ['{"process":0,"value":None}', /line 1: "None" is not JSON/],
    [`${invoke}\n17`, /line 2: 17 is not an event/],
    [`${invoke}\n${invoke}`, /line 2: process 7 invokes while its operation of line 1 is open/],
    [ok, /line 1: process 7 has no open operation/],
    [`${invoke}\n${ok.replace(":cas", ":read")}`, /line 2: "f" is "read", but "cas" in the invocation/],
    ["{:process 0 :type :invoke :f :read}\n{:type :ok :f :read}", /line 2: "process" is missing, but earlier/],
    ['{"process":0,"type":"ok","f":"read","result":1}', /line 1: .* belongs in "value"/],
    ["0 :invoke :read nil\n0 ok read 1", /line 2: "0 ok read 1" is not an event/],
    ["0 :invoke :read nil\n:nemesis :info :start nil\n0 ok read 1", /line 3: "0 ok read 1" is not an event/],
    ["0 :invoke :read nil\n0 :ok :read", /line 2: the value is missing/],
    ["0 :invoke :read nil\n0 :done :read 1", /line 2: "type" is "done"/],
    ["0 :invoke :read nil\n0 :ok :read [1 2 ...]", /line 2: "..." stands for values that were not printed/],
    [`${logged("jepsen.util - ")}\njepsen.core - Running test`, /line 7: another test begins here/],
    ["\nDear reader,", /line 2: "Dear reader," is not an event of a history in JSON or EDN/],
  ])("%#: the message says what is wrong", async (text, message) => {
    await expect(read(text)).rejects.toThrow(message);
  });

  it.each([
    ['{:value "', "x", /line 1: the event is longer than 16 MiB/],
    ["", `${"x".repeat(1023)}\n`, /line 1: "x+… is not an event/],
  ])("endless text after %j is refused before it fills the memory", async (beginning, repeated, message) => {
    function* endless(): Generator<Uint8Array> {
      yield Buffer.from(beginning);
      for (;;) yield Buffer.alloc(1 << 20, repeated);
    }
    await expect(readAnyHistory(endless(), "history")).rejects.toThrow(message);
  });
});

describe("our own format", () => {
  const events = [
    { process: "a", type: "invoke", op: "read", key: "x", atUs: 1 },
    { process: "a", type: "ok", op: "read", key: "x", value: 5, atUs: 2 },
  ];

  it.each([events.map((event) => JSON.stringify(event)).join("\n"), JSON.stringify(events)])(
    "may be lines or an array, with the result of a read in value",
    async (text) => {
      const history = { operations: [{ op: "read", result: 5, invokeLine: 1, completeLine: 2 }] };
      expect(await read(text)).toMatchObject({ format: "history.jsonl", history });
    },
  );

  it("names nanoseconds in atUs", async () => {
    await expect(read(JSON.stringify({ ...events[0], atUs: 1.75e18 }))).rejects.toThrow(/looks like nanoseconds/);
  });
});
