/** The verdict in a sentence, and the wrong answer beside the expected ones. */

import type { Finding, Side, Step, Walkthrough } from "../../tester/report/walkthrough/model.ts";
import { sentenceTexts } from "../../tester/report/walkthrough/words.ts";
import { Diagnosis } from "../run/diagnosis.tsx";
import { ScrollPane } from "./scroll-pane.tsx";

type FindingProps = Pick<Walkthrough, "verdict"> & {
  readonly finding: Finding;
  readonly steps: readonly Step[];
  go(to: number): void;
};

const kinds = { invalid: "fails", unknown: "stops", valid: "passes" } as const;

export function FindingView({ finding, verdict, steps, go }: FindingProps) {
  const { headline, contrast } = finding;
  const remarks = [...sentenceTexts(finding.causes, steps), ...finding.remarks];
  const reasons = sentenceTexts(finding.reasons, steps);
  const wrongAt = steps.findIndex(({ role }) => role === "wrong");
  const link = wrongAt !== -1 && (
    <button type="button" class="quiet" onClick={() => go(wrongAt)}>
      Step {wrongAt + 1}
    </button>
  );
  return (
    <>
      <Diagnosis kind={kinds[verdict]} more={link} advice={reasons.map((reason) => <p>{reason}</p>)}>
        {headline} {remarks.length > 0 && <span class="remarks">{remarks.join(" ")}</span>}
      </Diagnosis>
      {contrast && (
        <div class="contrast">
          <SideView side={contrast.got} look="got" />
          {contrast.expected && <SideView side={contrast.expected} look="expected" />}
        </div>
      )}
    </>
  );
}

function SideView({ side: { title, texts }, look }: { readonly side: Side; readonly look: "got" | "expected" }) {
  return (
    <ScrollPane look={look} label={title}>
      <h2>{title}</h2>
      {texts.map((parts) => (
        <samp>{parts.map((part, at) => (at % 2 === 1 && part !== "" ? <mark>{part}</mark> : part))}</samp>
      ))}
    </ScrollPane>
  );
}
