/** Below the run of a rule: the way from its breach to the wrong answer, and the switch between the broken and the intact rule. */

import type { PageProps } from "../props.ts";
import type { RaftRule } from "./raft-rules.ts";
import { counterpartOf, openRule, outcomeAt, stopsOf } from "./rule-run.ts";

type RuleSwitchProps = Omit<PageProps, "onOpen"> & { readonly rule: RaftRule };

export function RuleSwitch({ player, branch, embedded, rule }: RuleSwitchProps) {
  const nowUs = player.nowUs.value;
  const isBroken = branch.run.mutant !== null;
  const nextUs = stopsOf(rule, branch.film).find((atUs) => atUs > nowUs);
  const show = (atUs: number): void => {
    player.isPlaying.value = false;
    player.showView(atUs === rule.breach.atUs ? rule.breach.view : "logs");
    player.seek(atUs);
  };
  const switchTo = (breaks: boolean): void => {
    if (breaks !== isBroken) openRule(player, rule, breaks, embedded, counterpartOf(rule, branch, nowUs));
  };
  return (
    <section class="rule-switch" aria-label="The rule">
      <div>
        <h2>{rule.text}</h2>
        <p>{withUnbrokenValues(rule.setting)}</p>
      </div>
      <p aria-live="polite">{withUnbrokenValues(outcomeAt(rule, branch, nowUs))}</p>
      <div class="rule-buttons">
        <button type="button" onClick={() => show(nextUs ?? rule.breach.atUs)}>
          {nextUs === undefined ? "Back to the cause" : "What follows?"}
        </button>
        <fieldset aria-label="The same run">
          {[true, false].map((breaks) => (
            <button key={breaks} type="button" aria-pressed={breaks === isBroken} onClick={() => switchTo(breaks)}>
              {breaks ? "Rule broken" : "Rule intact"}
            </button>
          ))}
        </fieldset>
      </div>
    </section>
  );
}

function withUnbrokenValues(text: string): string {
  return text.replaceAll(" = ", "\u00a0=\u00a0");
}
