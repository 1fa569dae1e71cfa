import { describe, expect, test } from "vitest";
import { mutants } from "../../../../sim/mutants.ts";
import { readOffered } from "../../site.ts";
import { readUnlisted } from "../../stories/files.ts";
import { explainRun } from "../../worker/explain.ts";
import { formatAddress, parseAddress, usualAddress } from "../address.ts";
import { openingUs } from "../branch.ts";
import { addressOf, findRun } from "../found-run.ts";
import { logsAt } from "../log-view/state.ts";
import { filmed } from "./failing-runs.fixture.ts";
import { type RaftRule, raftRules } from "./raft-rules.ts";
import { breachOf, counterpartOf, endUsOf, outcomeAt, ruleOfRun, runOfRule, stopsOf } from "./rule-run.ts";
import { entriesIn, internals, verdictAt } from "./verdict.fixture.ts";

const embedded = { ...readOffered(), unlisted: readUnlisted(), mutants, contained: [] };

/** What the texts state: the client's answers in the broken and in the intact run, in the order of its requests. */
const answers: Readonly<Record<string, readonly [broken: string, intact: string]>> = {
  "takes-half-for-a-majority": ["pi-1 wrote 1, pi-1 wrote 2, pi-2 read 1", "pi-1 wrote 1, none, pi-2 read 1"],
  "votes-twice-in-a-term": ["pi-1 wrote 1, pi-3 wrote 2, pi-2 read 1", "pi-1 wrote 1, pi-3 refused, pi-2 read 1"],
  "votes-without-looking-at-the-log": [
    "pi-1 wrote 1, pi-1 wrote 2, pi-3 read 1",
    "pi-1 wrote 1, pi-1 wrote 2, pi-2 read 2",
  ],
  "answers-before-commit": ["pi-1 wrote 1, pi-1 wrote 2, pi-2 read 1", "pi-1 wrote 1, none, pi-2 read 1"],
  "acknowledges-before-durable": ["pi-1 wrote 1, pi-1 wrote 2, pi-2 read 1", "pi-1 wrote 1, none, pi-2 read 1"],
  "skips-the-consistency-check": [
    "pi-1 wrote 1, none, pi-1 read 2, pi-3 read 1",
    "pi-1 wrote 1, none, pi-1 read 1, pi-3 read 1",
  ],
  "commits-an-old-term-by-counting": [
    "pi-1 wrote 1, none, pi-1 read 2, pi-3 read 1",
    "pi-1 wrote 1, none, pi-1 read 1, pi-3 read 1",
  ],
  "reads-at-an-old-leader-without-asking": [
    "pi-1 wrote 1, pi-2 wrote 2, pi-1 read 1",
    "pi-1 wrote 1, pi-2 wrote 2, none",
  ],
  "applies-a-retry-twice": [
    "pi-2 wrote 1, pi-2 read 1, pi-2 wrote 2, pi-2 read 1",
    "pi-2 wrote 1, pi-2 read 1, pi-2 wrote 2, pi-2 read 2",
  ],
};

/** The answers that have arrived at the moment that the page shows. */
function answersOf(rule: RaftRule, isBroken: boolean): string {
  const { film } = filmed(runOfRule(rule, isBroken, embedded), endUsOf(rule));
  const texts = film.operations.between(0, endUsOf(rule)).map(({ board, outcome, text }) => {
    if (board === null) return "none";
    if (outcome === "failed") return `${board} refused`;
    return `${board} ${text.startsWith("read") ? "read" : "wrote"} ${/\d/.exec(text)?.[0]}`;
  });
  return texts.join(", ");
}

describe.each(raftRules)("given the run for $mutant", (rule) => {
  test("then the client gets the answers that the texts state", () => {
    expect([answersOf(rule, true), answersOf(rule, false)]).toEqual(answers[rule.mutant]);
  });

  test("when the rule is broken, then the last read is wrong, and is traced to that rule", () => {
    const run = runOfRule(rule, true, embedded);
    expect(filmed(run, endUsOf(rule)).film.summary.contradiction?.atUs).toBeGreaterThan(rule.acts.at(-1)?.atUs ?? 0);
    const work = explainRun(run, endUsOf(rule));
    let next = work.next();
    while (next.done !== true) next = work.next();
    expect(next.value).toMatchObject({ kind: "wrong answer", cause: { kind: "rule", name: rule.mutant } });
    expect(rule.breach.text.split(" ")[0]).toBe(next.value.cause.board);
    // The page opens there, at most one flush and one message later.
    expect(rule.breach.atUs - next.value.cause.atUs).toSatisfy((us) => us >= 0 && us < 2_000);
  });

  test("then the opening verdict names the rule, the board that breaks it, and entries that are marked and drawn", () => {
    const branch = filmed(runOfRule(rule, true, embedded), endUsOf(rule));
    const { atUs, view } = rule.breach;
    const breach = breachOf(branch.run, embedded);
    const { title, text } = verdictAt(branch, atUs, breach);
    expect(title).toBe("✕ Invalid");
    expect(text).toContain(rule.text);
    expect(verdictAt(branch, atUs - 1, breach).title).toBe("Before the failure");
    expect(`${text} ${branch.film.summary.story.map((line) => line.text)}`).not.toMatch(internals);
    expect(entriesIn(text).toSorted()).toEqual(view === "logs" ? rule.entries : []);
    const drawn = logsAt(branch.film, atUs).flatMap(({ entries }) => entries);
    expect(drawn.map(({ index }) => index)).toEqual(expect.arrayContaining(entriesIn(text)));
    for (const [, index, command] of text.matchAll(/entry (\d), (x = \d)/g)) {
      expect(drawn).toContainEqual(expect.objectContaining({ index: Number(index), command }));
    }
  });

  test.each([true, false])(
    "when the switch is used at any stop (broken: %s), then the text fits that stop",
    (isBroken) => {
      const [shown, other] = [isBroken, !isBroken].map((each) =>
        filmed(runOfRule(rule, each, embedded), endUsOf(rule)),
      );
      const texts = stopsOf(rule, shown.film).map((atUs) =>
        outcomeAt(rule, other, counterpartOf(rule, shown, atUs) ?? openingUs(other.film)),
      );
      expect(texts[0]).toContain(isBroken ? "The same moment" : rule.breach.text);
      expect(texts.at(-1)).toBe(isBroken ? rule.intact : rule.broken);
      const earlier = other.film.summary.story.filter(({ atUs }) => atUs < rule.breach.atUs).map(({ text }) => text);
      expect(texts.filter((text) => earlier.includes(text))).toEqual([]);
    },
  );

  test("when the rule is intact, then the whole run is valid", () => {
    expect(filmed(runOfRule(rule, false, embedded)).film.summary).toMatchObject({ contradiction: null, failure: null });
  });

  test.each([true, false])(
    "then its address leads to the rule again (broken: %s), but not with other acts",
    (isBroken) => {
      const hash = formatAddress({ ...usualAddress, ...addressOf(runOfRule(rule, isBroken, embedded), embedded) });
      const { run } = findRun(parseAddress(hash, usualAddress), embedded);
      expect(ruleOfRun(run, embedded)).toBe(rule);
      expect(ruleOfRun({ ...run, acts: run.acts.slice(0, -1) }, embedded)).toBeNull();
    },
  );
});
