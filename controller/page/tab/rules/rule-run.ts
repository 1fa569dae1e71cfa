/** Converts between the rules of Raft and their runs. */

import type { Film } from "../../film/film.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import { usualAddress } from "../address.ts";
import type { Embedded } from "../embedded.ts";
import { findRun } from "../found-run.ts";
import type { Player } from "../player.ts";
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

/** Shows the run of a rule at a moment. */
export function openRule(player: Player, rule: RaftRule, isBroken: boolean, embedded: Embedded, atUs: number): void {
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
