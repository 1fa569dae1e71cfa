import { describe, expect, test } from "vitest";
import type { Json } from "../../../device/json.ts";
import { judgeAny } from "../any-verdict.ts";
import { readAnyHistory } from "../history/formats.ts";
import type { HistoryEvent } from "../history/history.ts";
import { historyOf } from "../history/operations.ts";
import { type AllowedLoss, strictTerms, type Terms } from "../history/terms.ts";
import { checkHistory } from "../index.ts";
import { judgeWithLogs, tallyOf } from "./logs.ts";

type Step = Pick<HistoryEvent, "process" | "type" | "op" | "value" | "result" | "board">;

const send = (value: string, result: number | "fail" | "info", board = "a"): Step =>
  typeof result === "number"
    ? { process: `p-${value}`, op: "send", value, type: "ok", result, board }
    : { process: `p-${value}`, op: "send", value, type: result };

/** Each letter is the record at the next offset, and a space is an offset without one. */
function poll(process: string, from: number, letters: string, member: Readonly<Record<string, Json>> = {}): Step {
  const result = [...letters].flatMap((letter, at) => (letter === " " ? [] : [[from + at, letter]]));
  return { process, op: "poll", value: { from, ...member }, type: "ok", result, board: "b" };
}

const final = (letters: string, from = 0): Step => poll("reader", from, letters);
const consume = (client: string, generation: number, from: number, letters: string, more = {}): Step =>
  poll(client, from, letters, { group: "g", generation, ...more });
const commit = (client: string, generation: number, offset: number, type: Step["type"] = "ok"): Step => {
  return {
    process: `${client}.${generation}.${offset}`,
    op: "commit",
    value: { group: "g", generation, offset },
    type,
  };
};

/** One step each second. */
function eventsOf(steps: readonly Step[], terms: Partial<Terms> = {}): readonly HistoryEvent[] {
  return steps.flatMap(({ process, op, value, ...end }, at) => {
    const common = { process, op, key: "log", atUs: 1_000_000 * at };
    return [
      { ...common, type: "invoke" as const, value },
      { ...common, ...end, terms: { ...strictTerms, ...terms } },
    ];
  });
}

const check = (steps: readonly Step[], terms?: Partial<Terms>) => judgeWithLogs(historyOf(eventsOf(steps, terms)));
const allowing = (loss: Partial<AllowedLoss> = {}) => ({ losses: [{ fromUs: 0, toUs: 9e9, cause: "why", ...loss }] });

const three = [send("x", 0), send("y", 1), send("z", 2)];
const replaced = [send("x", 0), send("y", 1), send("z", 1, "b"), final("xz")];
const readAndReplaced = [send("x", 0), send("y", 1), consume("c1", 1, 0, "xy"), send("z", 1, "b"), final("xz")];

type Case = readonly [title: string, steps: readonly Step[], reason: RegExp, terms?: Partial<Terms>];

describe.each<readonly [string, readonly Case[]]>([
  [
    "valid",
    [
      ["all records are read", [...three, final("xy"), final("z", 2)], /^None of 3 acknowledged records is lost\.$/],
      ["unknown sends are stored or not", [send("x", "info"), send("y", "info"), final("y")], /None of 0/],
      ["an allowed loss", replaced, /^1 acknowledged record is gone: a acknowledged it at 1.00 s, why\./, allowing()],
      ["an allowed loss of what was read", readAndReplaced, /1 acknowledged record is gone/, allowing({ read: true })],
      ["an allowed repetition", [send("x", 1), final("xx")], /stored 1 record again/, { repeats: true }],
      [
        "only the acknowledged copy of a repeated record is lost",
        [send("x", 1), send("y", 1, "b"), final("xy")],
        /None of 2/,
        { ...allowing(), repeats: true },
      ],
      [
        "a record that was read is lost, and stored again by a retry",
        [send("x", "info"), consume("c1", 1, 0, "x"), send("y", 0, "b"), final("yx")],
        /None of 1/,
        allowing({ read: true }),
      ],
      ["retention has removed the start", [...three, final("z", 2)], /replaced by another/, { deletes: true }],
      ["compaction has left a gap", [...three, final("x z")], /replaced by another/, { deletes: true }],
      [
        "the next owner begins at the last commit",
        [
          ...three,
          consume("c1", 1, 0, "x"),
          commit("c1", 1, 1),
          consume("c1", 1, 1, "yz"),
          consume("c2", 2, 1, "yz"),
          final("xyz"),
        ],
        /received 2 records again/,
      ],
      [
        "a member that has lost its place reads on, and its commit is refused",
        [...three, consume("c2", 2, 0, "x"), consume("c1", 1, 0, "x"), commit("c1", 1, 1, "fail"), final("xyz")],
        /received 1 record again/,
      ],
      [
        "a late commit overwrites a later one",
        [...three, commit("c1", 1, 1, "info"), commit("c1", 1, 2), consume("c2", 2, 1, "y"), final("xyz")],
        /None of 3/,
      ],
    ],
  ],
  [
    "unknown",
    [
      ["no final read", three, /has not reached 3 acknowledged records/],
      ["a final read that stops early", [...three, final("xy")], /has not reached 1 acknowledged record,/],
      ["nothing happened", [send("x", "fail")], /No record was acknowledged or read/],
      ["a doubtful loss", replaced, /1 acknowledged record is gone/, allowing({ doubtful: true })],
      [
        "consumers show an allowed loss before the final read",
        [send("x", 0), send("y", 0, "b"), consume("c1", 1, 0, "y")],
        /^1 acknowledged record is gone: a .* has not reached 1 /,
        allowing(),
      ],
    ],
  ],
  [
    "invalid",
    [
      ["a record is replaced", replaced, /^1 acknowledged record is gone: a .* neither the settings nor a fault/],
      ["a record beyond the end is gone", [send("x", 5), send("y", 0), final("y")], /1 acknowledged record is gone/],
      ["the start of the log is gone", [...three, final("z", 2)], /2 acknowledged records are gone/],
      ["another board may lose records", replaced, /is gone/, allowing({ board: "b" })],
      ["records may be lost at another time", replaced, /is gone/, allowing({ fromUs: 2_000_000 })],
      ["a consumer had read the lost record", readAndReplaced, /^b had "y" at offset 1 .* but later/, allowing()],
      ["a record is replaced despite compaction", replaced, /is gone/, { deletes: true }],
      ["two records at one offset, without a final read", [send("x", 0), send("y", 0, "b")], /Offset 0 .* holds "x"/],
      ["a record is stored twice", [send("x", 1), final("xx")], /Does a retry append it again/],
      ["a failed send is read", [send("x", "fail"), final("x")], /refused it with a definite error/],
      ["a record was never sent", [final("x")], /no client sent it/],
      ["a poll omits a record", [...three, consume("c1", 1, 0, "x z"), final("xyz")], /without offset 1/],
      ["a member skips", [...three, consume("c1", 1, 0, "x"), consume("c1", 1, 2, "z")], /skips or repeats/],
      ["a member goes back", [...three, consume("c1", 1, 0, "xyz"), consume("c1", 1, 1, "y")], /skips or repeats/],
      ["a reset without a reason", [...three, consume("c1", 1, 0, "x", { reset: true })], /no longer had the offset/],
      ["a commit is lost", [...three, commit("c1", 1, 2), consume("c2", 2, 0, "x")], /had committed 2/],
      [
        "an old generation commits",
        [...three, consume("c2", 2, 0, "x"), commit("c1", 1, 1)],
        /already in generation 2/,
      ],
      ["two owners", [...three, consume("c1", 1, 0, "x"), consume("c2", 1, 0, "x")], /Both c1 and c2/],
    ],
  ],
])("a history of a log is %s", (verdict, cases) => {
  for (const [title, steps, reason, terms] of cases) {
    test(`given ${title}`, () => {
      expect(check(steps, terms)).toMatchObject({ verdict, reason: expect.stringMatching(reason) });
    });
  }
});

test("a file has the verdict of its events, with their terms", async () => {
  const verdictOf = async (events: readonly object[]): Promise<string> => {
    const bytes = new TextEncoder().encode(events.map((event) => JSON.stringify(event)).join("\n"));
    return judgeAny(await readAnyHistory([bytes], "h"), "h", {}, () => 0).verdict;
  };
  const [invocation] = eventsOf(three);
  expect(await verdictOf(eventsOf(replaced))).toBe("invalid");
  expect(await verdictOf(eventsOf(replaced, allowing()))).toBe("valid");
  await expect(verdictOf([{ ...invocation, terms: { losses: 1 } }])).rejects.toThrow('line 1: "terms" is {"losses":1}');
  await expect(verdictOf([{ ...invocation, op: "poll" }])).rejects.toThrow('a poll needs {"from":OFFSET}');
});

test("the library checks logs and keys of one history", () => {
  const read = { process: "r", op: "read", key: "x", atUs: 9e6 } as const;
  const wrongRead: HistoryEvent[] = [
    { ...read, type: "invoke" },
    { ...read, type: "ok", result: 1 },
  ];
  expect(checkHistory(eventsOf(replaced)).verdict).toBe("invalid");
  expect(checkHistory(eventsOf(replaced, allowing())).verdict).toBe("valid");
  expect(checkHistory([...eventsOf(replaced, allowing()), ...wrongRead]).verdict).toBe("invalid");
});

test("a long history needs no search", () => {
  const offsets = Array.from({ length: 2_000 }, (_, offset) => offset);
  const read = (process: string, offset: number, member = {}): Step => ({
    ...poll(process, offset, "", member),
    result: [[offset, `r${offset}`]],
  });
  const steps = [
    ...offsets.flatMap((at) => [
      send(`r${at}`, at),
      read("c1", at, { group: "g", generation: 1 }),
      commit("c1", 1, at + 1),
    ]),
    ...offsets.map((at) => read("reader", at)),
  ];
  const history = historyOf(eventsOf(steps));
  expect(judgeWithLogs(history).verdict).toBe("valid");
  expect(tallyOf(history)).toMatchObject({ acknowledged: 2_000, lost: 0, unread: 0, repeated: 0, redelivered: 0 });
});
