/** Below the run of a rule: what happens in it, and the switch between the broken and the intact rule. */

import type { RaftRule } from "./raft-rules.ts";

type RuleSwitchProps = { readonly rule: RaftRule; readonly isBroken: boolean; onSwitch(isBroken: boolean): void };

export function RuleSwitch({ rule, isBroken, onSwitch }: RuleSwitchProps) {
  return (
    <section class="rule-switch" aria-label="The rule">
      <div>
        <h2>{rule.text}</h2>
        <p>{withUnbrokenValues(rule.setting)}</p>
      </div>
      <fieldset aria-label="The same run">
        {[true, false].map((breaks) => (
          <button key={breaks} type="button" aria-pressed={breaks === isBroken} onClick={() => onSwitch(breaks)}>
            {breaks ? "Rule broken" : "Rule intact"}
          </button>
        ))}
      </fieldset>
      <p aria-live="polite">{withUnbrokenValues(isBroken ? rule.broken : rule.intact)}</p>
    </section>
  );
}

function withUnbrokenValues(text: string): string {
  return text.replaceAll(" = ", "\u00a0=\u00a0");
}
