/** A run as the labs' debugger shows one: what is wrong, the steps, their diagram, and the details and logs of the current step. */

import type { ComponentChildren } from "preact";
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

type ViewProps = { readonly walkthrough: Walkthrough; readonly children?: ComponentChildren };

/** Opens at the step that went wrong. The children stand at the top. */
export function WalkthroughView({ walkthrough, children }: ViewProps) {
  const { command, verdict, facts, finding, brief, detailed } = walkthrough;
  const [{ steps, opensAt }, show] = useState({ steps: brief, opensAt: openingOf(brief) });
  const trace = useMemo(() => traceOf(steps, opensAt), [steps]);
  const cursor = useCursor(trace);
  const { at, go } = cursor;
  const main = useRef<HTMLElement>(null);
  useStepKeys(cursor, main);
  const others = steps === brief ? detailed : brief;
  const showOthers = (): void => show({ steps: others, opensAt: placeOf(steps[at], others) });
  return (
    <main class="walkthrough" ref={main}>
      {children}
      <header>
        <b>Adrift</b>
        <h1 class={verdict}>{verdict}</h1>
        <code>{command}</code>
        <span>{facts.join(" · ")}</span>
      </header>
      <FindingView finding={finding} verdict={verdict} steps={steps} go={go} />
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
            <input type="checkbox" checked={steps === detailed} onChange={showOthers} /> more steps
          </label>
        )}
      </StepControls>
    </main>
  );
}

function openingOf(steps: readonly Step[]): number {
  const wrongAt = steps.findIndex(({ role }) => role === "wrong");
  return wrongAt === -1 ? steps.length - 1 : wrongAt;
}

/** The index of a step among others or, if they lack it, of the last one before it. */
function placeOf(step: Step | undefined, steps: readonly Step[]): number {
  const same = steps.findIndex(({ id }) => id === step?.id);
  return same !== -1 ? same : steps.findLastIndex(({ atUs }) => atUs <= (step?.atUs ?? 0));
}

/** The cursor needs only where to open, and the causes. In a run without any, it stops at the faults. */
function traceOf(steps: readonly Step[], opensAt: number): Trace {
  const unused = { place: null, panels: [], sides: [], messages: [] };
  return {
    steps: steps.map(({ text, kind, role }) => ({
      ...unused,
      text,
      isCause: role !== undefined,
      isMoment: kind === "fault",
    })),
    frames: [],
    opensAt,
  };
}
