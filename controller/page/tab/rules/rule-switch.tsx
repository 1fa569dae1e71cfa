/** Below the run of a rule: the way from its breach to the wrong answer, and the switch between the broken and the intact rule. */

import type { PageProps } from "../props.ts";
import { ownOperations } from "../sandbox/own-operations.ts";
import type { RaftRule } from "./raft-rules.ts";
import { openRule, stopsOf } from "./rule-run.ts";

type RuleSwitchProps = Omit<PageProps, "onOpen"> & { readonly rule: RaftRule };

export function RuleSwitch({ player, branch, embedded, rule }: RuleSwitchProps) {
  const nowUs = player.nowUs.value;
  const isBroken = branch.run.mutant !== null;
  const stops = stopsOf(rule, branch.film);
  const nextUs = stops.find((atUs) => atUs > nowUs);
  const show = (atUs: number): void => {
    player.isPlaying.value = false;
    player.showView(atUs === rule.breach.atUs ? rule.breach.view : "logs");
    player.seek(atUs);
  };
  const outcome = isBroken ? rule.broken : rule.intact;
  const breach = isBroken ? `The rule is broken here: ${rule.breach.text}` : "The same moment, with the rule.";
  const text = nextUs === undefined ? outcome : nowUs === rule.breach.atUs ? breach : latestOf(branch, nowUs);
  return (
    <section class="rule-switch" aria-label="The rule">
      <div>
        <h2>{rule.text}</h2>
        <p>{withUnbrokenValues(rule.setting)}</p>
      </div>
      <p aria-live="polite">{withUnbrokenValues(text)}</p>
      <div class="rule-buttons">
        <button type="button" onClick={() => show(nextUs ?? rule.breach.atUs)}>
          {nextUs === undefined ? "Back to the cause" : "What follows?"}
        </button>
        <fieldset aria-label="The same run">
          {[true, false].map((breaks) => (
            <button
              key={breaks}
              type="button"
              aria-pressed={breaks === isBroken}
              onClick={() => openRule(player, rule, breaks, embedded, nowUs)}
            >
              {breaks ? "Rule broken" : "Rule intact"}
            </button>
          ))}
        </fieldset>
      </div>
    </section>
  );
}

/** The client's last answer, unless a board was elected since. */
function latestOf(branch: PageProps["branch"], nowUs: number): string {
  const elected = branch.film.summary.story.findLast(({ kind, atUs }) => kind === "elected" && atUs <= nowUs);
  const ends = branch.film.operations.between(0, nowUs).map(({ toUs }) => (toUs !== null && toUs <= nowUs ? toUs : 0));
  const last = ownOperations(branch, nowUs)[ends.indexOf(Math.max(elected?.atUs ?? 1, ...ends))];
  return last === undefined ? (elected?.text ?? "") : `You ${last.request} ${last.answer}`;
}

function withUnbrokenValues(text: string): string {
  return text.replaceAll(" = ", "\u00a0=\u00a0");
}
