import { expect, test } from "vitest";
import { stories } from "../../stories/all.ts";
import { embedded, told } from "../../stories/stories.fixture.ts";
import { formatAddress, usualAddress } from "../address.ts";
import { addressOf } from "../found-run.ts";
import exhibits from "../gallery/exhibits.json" with { type: "json" };
import { failingStarts, withExposingExperiments } from "../rules/failing-runs.ts";
import { runOf } from "../rules/failing-start.ts";
import { raftRules } from "../rules/raft-rules.ts";
import { runOfRule } from "../rules/rule-run.ts";
import { checkAddress } from "./address-mistakes.ts";

const offered = withExposingExperiments(embedded);
const mistakesOf = (hash: string) => checkAddress(hash, offered).mistakes;
const run = "#boards-3/quiet?seed=4";

test.each([
  ["#playground", '"playground" names no screen'],
  ["#boards-3/quiet/more", '"boards-3/quiet/more" names no screen'],
  ["#bords-3/quiet", 'There is no bench "bords-3". Did you mean "boards-3"?'],
  ["#boards-3/quite", 'There is no experiment "quite". Did you mean "quiet"?'],
  ["#runs/2026-03-04T05-06-07-cuts?at=1", 'does not contain the stored run "2026-03-04T05-06-07-cuts"'],
  ["#boards-3/quiet?seed=", '"seed" must be a whole number such as 4, not "".'],
  ["#boards-3/quiet?seed=-1", '"seed" must be'],
  ["#boards-3/quiet?seed=99999999999999999999", '"seed" must be'],
  ["#boards-3/quiet?sead=1", /no option "sead".*Did you mean "seed"/],
  [`${run}&mutant=votes-twice-in-term`, 'Did you mean "votes-twice-in-a-term"?'],
  [`${run}&at=soon`, '"at" must be a time in seconds'],
  [`${run}&at=1e9`, '"at" must be'],
  [`${run}&for=-1`, '"for" must be'],
  [`${run}&show=all`, '"show" must be one of bench, messages, logs, both, not "all".'],
  [`${run}&show=logs&mark=pi-4,3`, 'no board "pi-4"'],
  [`${run}&election=fast`, '"election" must be a whole number'],
  [`${run}&election=1`, '"election" must be at least'],
  [`${run}&replication=both`, '"replication" must be push or pull'],
  [`${run}&raft=mine`, '"raft" must be paper'],
  [`${run}&do=cut:pi-1`, 'The act "cut:pi-1" must begin with a time'],
  [`${run}&do=1:cutt:pi-1`, /no act "cutt".*Did you mean "cut"/],
  [`${run}&do=1:cut:trunk`, 'There is no cable "trunk" (known: pi-1, pi-2, pi-3'],
  [`${run}&do=1:kill:pi-4`, 'no board "pi-4"'],
  [`${run}&do=1:writeAt:pi-4.x=1&at=2`, 'There is no board "pi-4" (known: pi-1, pi-2, pi-3).'],
  [`${run}&do=1:writeAt:x=1`, 'needs a target such as "pi-1.x=1"'],
  [`${run}&do=1:write:x`, 'needs a target such as "x=1"'],
  [`${run}&do=1:read:`, 'needs a target such as "x"'],
  [`${run}&do=1:healAll:pi-1`, "takes no target"],
  [`${run}&do=1:split:pi-1.pi-7`, 'no board "pi-7"'],
  [`${run}&do=1:split:pi-1.pi-2.pi-3`, "a board on each side"],
  [`${run}&do=1:drop:pi-1`, 'needs a target such as "pi-1.pi-2"'],
  [`${run}&do=1:drop:pi-1.pi-1`, 'needs a target such as "pi-1.pi-2"'],
  [`${run}&do=1:delay:pi-1.pi-2.apend`, 'Did you mean "append"?'],
  ["#boards-3/free?do=1:write:number0=1", "The other clients count on number0"],
  [`${run}&beside=nothing`, '"nothing" names no screen'],
  [`${run}&beside=boards-3/quiet?do=1:off:pi-5`, 'no board "pi-5"'],
])("%s has one mistake, and the address that is offered instead has none", (hash, mistake) => {
  const { mistakes, repaired } = checkAddress(hash, offered);
  expect(mistakes).toHaveLength(1);
  expect(mistakes[0]).toMatch(mistake);
  expect(mistakesOf(formatAddress(repaired))).toEqual([]);
});

test("the address that is offered keeps all parts that are right", () => {
  const { repaired } = checkAddress(`${run}&do=1:writeAt:pi-4.x=1,1.5:cut:pi-2&at=2&show=logs&mark=pi-4,3`, offered);
  expect(formatAddress(repaired)).toBe(`${run}&do=1.5:cut:pi-2&at=2&show=logs&mark=3`);
});

test("no address that the page itself writes has a mistake", async () => {
  const steps = await Array.fromAsync(Object.values(stories), told);
  const runs = [
    ...steps.flat().map(({ branch }) => branch.run),
    ...raftRules.map((rule) => runOfRule(rule, true, embedded)),
    ...failingStarts.map((start) => runOf(start, embedded)),
  ];
  const hashes = runs.map((each) => formatAddress({ ...usualAddress, ...addressOf(each, offered) }));
  expect([...hashes, ...exhibits.map(({ link }) => link)].flatMap(mistakesOf)).toEqual([]);
});
