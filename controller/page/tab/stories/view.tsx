/** A step of a story: its words, its picture, and the ways on. */

import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { CourseStep } from "../../../course/syllabus/course.ts";
import { storyLink } from "../../links.ts";
import { formatAddress } from "../address.ts";
import type { Embedded } from "../embedded.ts";
import { addressOf } from "../found-run.ts";
import { CopyLink } from "../frame/copy-link.tsx";
import { ProjectorButton } from "../frame/help-buttons.tsx";
import { useFrames } from "../frames.ts";
import { reducedMotion } from "../reduced-motion.ts";
import { Menu, StepFrame, wayFrom } from "../step/frame.tsx";
import { firstUnread, noteGuess, noteRead } from "../step/place.ts";
import { FilmReading } from "./film-reading.ts";
import { HandView } from "./hand-view.tsx";
import type { StoriesProps } from "./loader.tsx";
import { NodePicture, NodeReading } from "./node-reading.tsx";
import { Picture } from "./picture.tsx";
import type { Reading } from "./reading.ts";
import { Words } from "./words.tsx";

/** `number` is the step that the address names, from 1. */
type ViewProps = StoriesProps & { readonly listed: CourseStep; readonly reading: Reading; readonly number: number };

export function StoryView({ player: page, embedded, listed, reading, number }: ViewProps) {
  reading.show(number - 1);
  if (reducedMotion.matches) reading.tick(Number.POSITIVE_INFINITY);
  const { place, steps } = reading;
  const phase = reading.phase.value;
  const tried = reading instanceof NodeReading ? reading.tried.value : undefined;
  const next = useRef<HTMLButtonElement>(null);
  const following = wayFrom(listed, 1);
  const isAtEnd = place === steps.length - 1 && !reading.isOutcomeHidden;
  const unread = firstUnread(listed.id, steps.length) ?? place;
  const guess = reading.guesses.get(place);
  // A quick click on Next would leave before an ordinary effect has run.
  useLayoutEffect(() => {
    if (guess !== undefined) noteGuess(listed.id, place, guess);
    if (isAtEnd) noteRead(listed.id, place, steps.length);
  }, [reading, place, guess, isAtEnd]);
  useFrames(reading);
  useKeys(listed, reading);
  // A choice or a cable that had the focus is gone after its use.
  useEffect(() => {
    if (document.activeElement === document.body) next.current?.focus({ preventScroll: true });
  }, [reading, place, phase]);
  return (
    <StepFrame
      step={listed}
      besideTitle={
        <>
          <StepList key={linkTo(listed, place)} listed={listed} reading={reading} />
          {!isAtEnd && <a href={following.href}>skip story</a>}
          {isAtEnd && unread < place && <a href={linkTo(listed, unread)}>step {unread + 1} is unread</a>}
          <p class="help-buttons">
            <ProjectorButton player={page} />
          </p>
        </>
      }
      back={
        <button type="button" onClick={() => goBack(listed, reading)}>
          Back
        </button>
      }
      controls={
        <>
          {reading instanceof FilmReading && <a href={takeOverLink(reading, embedded)}>try it from here</a>}
          {reading instanceof NodeReading && <TryButton reading={reading} />}
          <CopyLink hashOf={() => linkTo(listed, place)} />
          {!tried && reading.isMoving && !reading.isOutcomeHidden && !reducedMotion.matches && (
            <button type="button" class="quiet" onClick={() => reading.play()}>
              play again
            </button>
          )}
        </>
      }
      next={
        <button
          type="button"
          class={phase === "predict" || tried ? "next" : "next due"}
          ref={next}
          onClick={() => goOn(listed, reading)}
        >
          {isAtEnd ? `Next: ${following.title}` : nextLabel(reading)}
        </button>
      }
    >
      <main class="page told" data-phase={phase} data-step={`${listed.story}/${place + 1}`}>
        {tried?.handover ? (
          <HandView from={tried} handover={tried.handover} />
        ) : (
          <>
            <Words reading={reading} />
            {reading instanceof FilmReading && <Picture reading={reading} page={page} />}
            {reading instanceof NodeReading && <NodePicture reading={reading} />}
          </>
        )}
      </main>
    </StepFrame>
  );
}

function TryButton({ reading: { tried, frameToTry } }: { readonly reading: NodeReading }) {
  if (frameToTry?.handover === undefined) return null;
  const toggle = (): void => {
    tried.value = tried.value ? undefined : frameToTry;
  };
  return (
    <button type="button" class="quiet" onClick={toggle}>
      {tried.value ? "back to the story" : "try it from here"}
    </button>
  );
}

function nextLabel({ phase, step }: Reading): string {
  if (phase.value === "predict") return "Just show me";
  return (phase.value === "act" ? step.act?.button : undefined) ?? "Next";
}

function goOn(listed: CourseStep, reading: Reading): void {
  if (reading.proceed()) return;
  const { place, steps } = reading;
  noteRead(listed.id, place, steps.length);
  location.assign(place + 1 < steps.length ? linkTo(listed, place + 1) : wayFrom(listed, 1).href);
}

function goBack(listed: CourseStep, { place }: Reading): void {
  location.assign(place > 0 ? linkTo(listed, place - 1) : wayFrom(listed, -1).href);
}

function linkTo({ story = "" }: CourseStep, place: number): string {
  return storyLink(story, place + 1);
}

/** The run at the shown moment in the whole page, without the acts that the story has yet to perform. */
function takeOverLink({ step: { branch, show }, player }: FilmReading, embedded: Embedded): string {
  const atUs = player.nowUs.value;
  const acts = branch.run.acts.filter((act) => act.atUs <= atUs);
  const view = show.includes("cluster") ? "bench" : "messages";
  return formatAddress({ ...addressOf({ ...branch.run, acts }, embedded), atUs, spanUs: null, beside: null, view });
}

function StepList({ listed, reading: { place, steps } }: Pick<ViewProps, "listed" | "reading">) {
  return (
    <Menu label={`step ${place + 1} of ${steps.length}`}>
      <ol>
        {steps.map(({ title }, at) => (
          <li key={at}>
            <a href={linkTo(listed, at)} aria-current={at === place ? "step" : undefined}>
              {title}
            </a>
          </li>
        ))}
      </ol>
    </Menu>
  );
}

/** Remote controls for presentations send the page keys. */
function useKeys(listed: CourseStep, reading: Reading): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const { key, ctrlKey, metaKey, altKey, repeat } = event;
      if (ctrlKey || metaKey || altKey || repeat) return;
      // An arrow that scrolls the reader's own run must not discard it.
      if (reading instanceof NodeReading && reading.tried.value) return;
      if (key === "ArrowRight" || key === "PageDown") goOn(listed, reading);
      else if (key === "ArrowLeft" || key === "PageUp") goBack(listed, reading);
      else return;
      event.preventDefault();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [reading]);
}
