/** The current step with its whole content, and the request that it answers. */

import { timeText } from "../../tester/report/walkthrough/words.ts";
import type { StepsProps } from "./props.ts";
import { ScrollPane } from "./scroll-pane.tsx";
import { StepSentence } from "./step-list.tsx";

export function StepDetails({ steps, at }: Pick<StepsProps, "steps" | "at">) {
  const { exchange } = steps[at] ?? {};
  const related = steps.flatMap((step, index) =>
    index === at || (exchange !== undefined && step.exchange === exchange) ? index : [],
  );
  return (
    <ScrollPane look="step-details" label="This step">
      {related.map((index) => (
        <p class={index === at ? "current" : ""}>
          <b>Step {index + 1}</b> <time>{timeText(steps[index]?.atUs ?? 0)}</time>{" "}
          <StepSentence steps={steps} at={index} />
        </p>
      ))}
    </ScrollPane>
  );
}
