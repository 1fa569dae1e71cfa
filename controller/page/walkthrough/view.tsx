/** A run as the labs' debugger shows one: what is wrong, the steps, their diagram, and the details and logs of the current step. */

import { useMemo, useRef, useState } from "preact/hooks";
import type { Trace } from "../../course/trace/trace.ts";
import type { Step, Walkthrough } from "../../tester/report/walkthrough/model.ts";
import { useCursor } from "../run/cursor.ts";
import { StepControls, useStepKeys } from "../run/step-controls.tsx";
import { FindingView } from "./finding-view.tsx";
import { NodeLogs } from "./node-logs.tsx";
import { StepDetails } from "./step-details.tsx";
import { StepDiagram } from "./step-diagram.tsx";
import { StepList } from "./step-list.tsx";

/** Opens at the step that went wrong. */
export function WalkthroughView({ walkthrough }: { readonly walkthrough: Walkthrough }) {
  const { command, verdict, facts, finding, brief, detailed } = walkthrough;
  const [isDetailed, setDetailed] = useState(false);
  const steps = isDetailed ? detailed : brief;
  const trace = useMemo(() => traceOf(steps), [steps]);
  const cursor = useCursor(trace);
  const { at, go } = cursor;
  const main = useRef<HTMLElement>(null);
  useStepKeys(cursor, main);
  const wrongAt = steps.findIndex(({ role }) => role === "wrong");
  return (
    <main class="walkthrough" ref={main}>
      <header>
        <b>Adrift</b>
        <h1 class={verdict}>{verdict}</h1>
        <code>{command}</code>
        <span>{facts.join(" · ")}</span>
      </header>
      <FindingView finding={finding} verdict={verdict} wrongAt={wrongAt} go={go} />
      <div class="columns">
        <StepList steps={steps} at={at} go={go} />
        <div class="pictures">
          <StepDiagram walkthrough={walkthrough} steps={steps} at={at} go={go} />
          <StepDetails steps={steps} at={at} />
          <NodeLogs walkthrough={walkthrough} steps={steps} at={at} />
        </div>
      </div>
      <StepControls cursor={cursor}>
        {detailed.length > brief.length && (
          <label>
            <input type="checkbox" checked={isDetailed} onChange={() => setDetailed(!isDetailed)} /> more steps
          </label>
        )}
      </StepControls>
    </main>
  );
}

/** The cursor needs only the causes, and where to open. */
function traceOf(steps: readonly Step[]): Trace {
  const unused = { place: null, isMoment: false, panels: [], sides: [], messages: [] };
  const wrongAt = steps.findIndex(({ role }) => role === "wrong");
  return {
    steps: steps.map(({ text, role }) => ({ ...unused, text, isCause: role !== undefined })),
    frames: [],
    opensAt: wrongAt === -1 ? steps.length - 1 : wrongAt,
  };
}
