/** Links from a lab back to the steps that prepare for it. */

import { titleOf } from "../../course/syllabus/course.ts";
import { course, coursePath, hrefOf } from "../tab/page-course.ts";
import type { Attempt } from "./attempt.ts";

/** Shown until the lab that this one continues has passed. */
export function EarlyNote({ attempt: { lab, earlyNote } }: { readonly attempt: Attempt }) {
  const earlier = coursePath.find(({ id }) => id === `lab ${lab.continues?.lab}`);
  if (earlyNote === undefined || earlier === undefined) return null;
  return (
    <p class="early-note">
      {earlyNote} <a href={hrefOf(earlier.address)}>Go to {titleOf(earlier)}</a>
    </p>
  );
}

/** Follows the last hint, and links to the chapter's steps since the previous lab. */
export function StuckNote({ labName }: { readonly labName: string }) {
  const before = course.flatMap(({ steps }) => {
    const at = steps.findIndex(({ lab }) => lab?.name === labName);
    return at < 0 ? [] : steps.slice(0, at);
  });
  const lessons = before.slice(before.findLastIndex(({ lab }) => lab) + 1);
  return (
    <p class="small">
      Still stuck? You can go on and return later.
      {lessons.map((step, at) => (
        <span key={step.id}>
          {at === 0 ? " Look again at: " : " · "}
          <a href={hrefOf(step.address)}>{titleOf(step)}</a>
        </span>
      ))}
    </p>
  );
}
