/** The tasks at `#try/NAME` that have a view of their own. Each draws its `StepFrame`, and calls `finishStep`. */

import type { FunctionComponent } from "preact";
import type { CourseStep } from "../../../course/syllabus/course.ts";
import { Moments } from "./moments/view.tsx";
import { QuorumExercise } from "./quorums.tsx";
import { TimeoutExercise } from "./timeout.tsx";

export const exercises: Readonly<
  Record<string, FunctionComponent<{ readonly step: CourseStep; readonly address: string }>>
> = {
  moments: Moments,
  timeout: TimeoutExercise,
  quorums: QuorumExercise,
};
