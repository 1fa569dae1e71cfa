/** Converts between the rules of Raft and their runs. */

import { seconds } from "../../../base/words.ts";
import type { Film, FilmFailure } from "../../film/film.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import { usualAddress } from "../address.ts";
import type { Branch } from "../branch.ts";
import type { Embedded } from "../embedded.ts";
import { findRun } from "../found-run.ts";
import type { Player } from "../player.ts";
import { ownOperations } from "../sandbox/own-operations.ts";
import { type RaftRule, raftRules } from "./raft-rules.ts";

/** The run of a rule, with the paper's Raft. */
export function runOfRule(rule: RaftRule, isBroken: boolean, embedded: Embedded): RunDescription {
  const { experiment = "quiet", seed = 1, acts } = rule;
  const mutant = isBroken ? rule.mutant : null;
  return findRun({ ...usualAddress, bench: "boards-3", paper: true, experiment, seed, mutant, acts }, embedded).run;
}

/** The rule whose run this is, broken or intact; `null` for any other run, also after an act of the user. */
export function ruleOfRun(run: RunDescription, embedded: Embedded): RaftRule | null {
  const keyOf = ({ bench, experiment, seed, mutant, acts }: RunDescription): string =>
    JSON.stringify([bench, experiment, seed, mutant, acts]);
  const isOf = (rule: RaftRule): boolean =>
    rule.acts.length === run.acts.length && keyOf(runOfRule(rule, run.mutant !== null, embedded)) === keyOf(run);
  return raftRules.find(isOf) ?? null;
}

/** The end of both runs of a rule: soon after the last read. */
export function endUsOf({ acts }: RaftRule): number {
  return (acts.at(-1)?.atUs ?? 0) + 300_000;
}

/**
 * What the verdict says about the broken run of a rule; `null` for other runs. The simulator's first violation may be
 * an earlier and harmless effect of the same mutant, which the picture does not show.
 */
export function breachOf(run: RunDescription, embedded: Embedded): FilmFailure | null {
  const rule = run.mutant === null ? null : ruleOfRun(run, embedded);
  if (rule === null) return null;
  const { atUs, text } = rule.breach;
  return {
    atUs,
    text: `The boards ignore the rule “${rule.text}” At ${seconds(atUs)}, ${text}`,
    entries: rule.entries,
  };
}

/** Shows the run of a rule at a moment; `null` for that of its wrong answer. */
export function openRule(
  player: Player,
  rule: RaftRule,
  isBroken: boolean,
  embedded: Embedded,
  atUs: number | null,
): void {
  player.isPlaying.value = false;
  player.compare(null);
  player.showSpan(endUsOf(rule));
  player.open(runOfRule(rule, isBroken, embedded), atUs);
}

/** The way from the breach to the end of the run: each election and each answer in between. */
export function stopsOf(rule: RaftRule, { summary, operations }: Film): readonly number[] {
  const elections = summary.story.flatMap(({ kind, atUs }) => (kind === "elected" ? [atUs] : []));
  const answers = [...operations].flatMap(({ toUs, board }) => (toUs === null || board === null ? [] : [toUs]));
  const isBetween = (atUs: number): boolean => rule.breach.atUs < atUs && atUs < (rule.acts.at(-1)?.atUs ?? 0);
  return [
    rule.breach.atUs,
    ...[...elections, ...answers].filter(isBetween).sort((a, b) => a - b),
    summary.contradiction?.atUs ?? endUsOf(rule),
  ];
}

/** What has come of a rule at a moment of its run. */
export function outcomeAt(rule: RaftRule, branch: Branch, nowUs: number): string {
  const isBroken = branch.run.mutant !== null;
  if (stopsOf(rule, branch.film).every((atUs) => atUs <= nowUs)) return isBroken ? rule.broken : rule.intact;
  if (nowUs !== rule.breach.atUs) return latestOf(branch, nowUs);
  return isBroken ? `The rule is broken here: ${rule.breach.text}` : "The same moment, with the rule.";
}

/** The moment at which the switch opens the other run of a rule. The two runs end at different times. */
export function counterpartOf(rule: RaftRule, branch: Branch, nowUs: number): number | null {
  if (stopsOf(rule, branch.film).some((atUs) => atUs > nowUs)) return nowUs;
  return branch.run.mutant === null ? null : endUsOf(rule);
}

/** The latest news of the client's requests, unless a board was elected since. */
function latestOf(branch: Branch, nowUs: number): string {
  const elected = branch.film.summary.story.findLast(({ kind, atUs }) => kind === "elected" && atUs <= nowUs);
  const own = ownOperations(branch, nowUs).toSorted((one, other) => one.news.atUs - other.news.atUs);
  const last = own.findLast(({ news }) => news.atUs >= (elected?.atUs ?? 0));
  return last === undefined ? (elected?.text ?? "") : `You ${last.request} ${last.answer}`;
}
