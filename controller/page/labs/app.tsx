/** The page of the labs: a list, or one lab. */

import { type CourseStep, titleOf } from "../../course/syllabus/course.ts";
import { AddressNotice } from "../tab/frame/notice.tsx";
import { hrefOf } from "../tab/page-course.ts";
import { StepFrame } from "../tab/step/frame.tsx";
import { addressToGoOn } from "../tab/step/place.ts";
import type { Attempt } from "./attempt.ts";
import { LabList } from "./lab-list.tsx";
import { Question } from "./question.tsx";
import { Workbench } from "./screen/workbench.tsx";
import type { TabLab } from "./tab-lab.ts";
import type { OpenedTerminalRun } from "./terminal/open-run.ts";
import { TerminalView } from "./terminal/terminal-view.tsx";
import { Manual } from "./texts/manual.tsx";
import { TextStep } from "./texts/text-step.tsx";
import { WorkPlace } from "./work-place.tsx";

export type AppProps = {
  readonly labs: readonly TabLab[];
  readonly step?: CourseStep | undefined;
  /** The address, if it names no step. */
  readonly unknown?: string | undefined;
  /** The place in the manual that the learner looks up during the step. */
  readonly place?: string | undefined;
  readonly attempt: Attempt | null;
  /** Present if the address names a run of the terminal; `null` if that is no longer served. */
  readonly terminalRun?: OpenedTerminalRun | null | undefined;
  /** Why the page does not work. */
  readonly fault: string | null;
};

export function App({ labs, step, unknown, place, attempt, terminalRun, fault }: AppProps) {
  if (unknown !== undefined) {
    const instead = { href: "labs.html", title: "To the list of labs" };
    return (
      <AddressNotice mistakes={[`"${unknown}" names no lab, and no other step of the course.`]} instead={instead} />
    );
  }
  if (step !== undefined && place !== undefined) {
    const back = (
      <button type="button" onClick={() => history.back()}>
        Back
      </button>
    );
    const next = (
      <a class="next due" href={hrefOf(addressToGoOn(step))}>
        Go on with: {titleOf(step)}
      </a>
    );
    return (
      <StepFrame {...{ step, back, next }} heading="The manual">
        <Manual key={place} place={place} />
      </StepFrame>
    );
  }
  if (step !== undefined && terminalRun !== undefined) {
    const missing = (
      <main>
        <p class="failure">This run is no longer served. Open it again from the lab in your terminal.</p>
      </main>
    );
    return <StepFrame step={step}>{terminalRun === null ? missing : <TerminalView {...terminalRun} />}</StepFrame>;
  }
  if (step !== undefined && attempt === null) return <TextStep key={step.id} step={step} />;
  const workPlace = labs.length > 0 && <WorkPlace labs={labs} />;
  const Lab = attempt?.isCoding.value ? Workbench : Question;
  return (
    <>
      {fault !== null && (
        <p class="failure" role="alert">
          The lab stopped: {fault} Reload the page to start again.
        </p>
      )}
      {step === undefined ? (
        <>
          <LabList labs={labs} />
          {workPlace}
        </>
      ) : (
        <StepFrame step={step}>
          {attempt !== null && <Lab key={step.id} attempt={attempt} hasCode={step.kind !== "watch"} />}
          {workPlace}
        </StepFrame>
      )}
    </>
  );
}
