/** The first screen: the running cluster view, and the way into the course. */

import type { ComponentChildren } from "preact";
import { titleOf } from "../../../course/syllabus/course.ts";
import { ClusterView } from "../../cluster-view/cluster-view.tsx";
import { links } from "../../links.ts";
import { course, coursePath } from "../page-course.ts";
import { addressToGoOn, hasBegun, stepToGoOn } from "../step/place.ts";
import { Chapters } from "./chapters.tsx";
import { useFirstRun } from "./first-run.ts";
import { KeptLink, Screen, type ScreenProps } from "./screen.tsx";

/** The manual's site shows only the opening, in a frame. */
const isFramed = location.search === "?opening";

export function Start(props: ScreenProps) {
  const next = stepToGoOn(coursePath);
  const isNew = !hasBegun(coursePath);
  const chapter = course.findIndex(({ steps }) => steps.some((step) => step === next)) + 1;
  const address = next === undefined ? links.gallery : addressToGoOn(next);
  const opening = (
    <Opening {...props}>
      <a class="begin" {...(isFramed ? { href: `./${address}`, target: "_top" } : { href: address })}>
        <strong>{isNew ? "Start the course" : "Go on"}</strong>{" "}
        {!isNew && (next === undefined ? "Experiments beyond the course" : `${titleOf(next)} (chapter ${chapter})`)}
      </a>
    </Opening>
  );
  if (isFramed) return opening;
  return (
    <Screen {...props} name="start">
      {opening}
      <h2 id="chapters">The course</h2>
      <Chapters next={next} />
      <p>
        Beyond the course, each of the <a href={links.gallery}>experiments</a> answers one question with a run.
      </p>
      <KeptLink embedded={props.embedded} />
    </Screen>
  );
}

function Opening({ player, embedded, children }: ScreenProps & { readonly children: ComponentChildren }) {
  const view = useFirstRun(player.engine, embedded);
  const failure = player.failure.value;
  return (
    <div class="first-screen">
      <h1>Learn distributed systems by breaking them</h1>
      <p role="status">
        {failure === null
          ? (view?.sentence ?? "Starting five simulated computers…")
          : `The simulator stopped: ${failure}. Reload the page.`}
      </p>
      {view === null ? <div class="cluster-view" /> : <ClusterView {...view} />}
      {children}
    </div>
  );
}
