import { describe, expect, test } from "vitest";
import { ReportReader } from "../../../device/node/raft-reports.ts";
import { rules } from "../../check/raft/rules.ts";
import { wordedFor } from "../../check/raft/wording.ts";
import { findLab } from "../lab-folders.ts";

const inGo = (text: string) => wordedFor("adrift-rpc.go", text);
/** What a user of `adrift-rpc.go` neither sends nor sees. */
const foreignWords =
  /raft_[a-z]+|msg_id|"bench"|error \d|\bresults?\b|Variables|node\.(?:save|send|after)|(?<![.\w])[Rr]eport (?:each|every|it|them|the|all)\b|(?:be|and) reported/;

describe("advice for Go", () => {
  const hints = ["19", "23"]
    .map(findLab)
    .flatMap(({ checks, mistakes }) => [
      ...checks.flatMap((check) => check.hints),
      ...[mistakes, ...checks.map((check) => check.mistakes)].flatMap(Object.values).map(({ hint }) => hint),
    ]);

  test("no rule and no hint has the words of another library", () => {
    const advice = [...Object.values(rules), ...hints];
    expect(advice.filter((text) => foreignWords.test(text)).length).toBeGreaterThan(20);
    expect(advice.map(inGo).filter((text) => foreignWords.test(text))).toEqual([]);
  });

  test("a Raft of MIT's course gets no rule about reports or our library", () => {
    // Adrift's own service keeps the sessions there.
    const { once: _, ...others } = rules;
    const worded = Object.values(others).map((rule) => wordedFor("labrpc", rule));
    expect(worded.filter((text) => foreignWords.test(text) || /\bnode\.[A-Z]/.test(text))).toEqual([]);
  });

  test("rules that ask for reports name node.Report once, at their end", () => {
    expect(inGo(`${rules.countVotes} ${rules.elect}`)).toMatch(
      /each election\. Candidates: .* makes you a follower\. If your code does this, check what it gives node\.Report\.$/,
    );
    expect(inGo(rules.persist)).toMatch(/node\.Save .* node\.Load\.$/);
    expect(wordedFor(undefined, rules.persist)).toBe(rules.persist);
  });

  test.each([
    [
      { type: "raft_role", role: "precandidate", term: 1 },
      'n0 gave node.Report a wrong role. It must be "follower", "candidate" or "leader".',
    ],
    [
      { type: "raft_vote", term: 1, for: "-1" },
      'n0 gave node.Report a wrong votedFor. It must be "" or one of the nodes n0, n1.',
    ],
  ])("the malformed report %j is a wrong argument", (body, expected) => {
    expect(() => {
      try {
        new ReportReader(["n0", "n1"]).read("n0", body);
      } catch (error) {
        throw new Error(inGo(error.message));
      }
    }).toThrow(new Error(expected));
  });
});
