/** The first screen. It needs no simulator: its picture is prepared. */

import { nextStep, titleOf } from "../../../labs/course/course.ts";
import { links } from "../../links.ts";
import { placeIn, SketchRows } from "../gallery/sketch-rows.tsx";
import { coursePath } from "../page-course.ts";
import { stateOf } from "../progress.ts";
import { inTerm } from "../theme.ts";
import { Chapters } from "./chapters.tsx";
import picture from "./first-picture.json" with { type: "json" };
import { KeptLink, Screen, type ScreenProps } from "./screen.tsx";

export function Start(props: ScreenProps) {
  const next = nextStep(coursePath, stateOf);
  const isNew = coursePath.every((step) => stateOf(step) === "new");
  return (
    <Screen {...props} name="start">
      <div class="opening">
        <div>
          <h1>See how Raft keeps computers in agreement</h1>
          <p class="lead">
            Raft lets several computers keep the same data, even when some fail. Here its real code runs in your
            browser, on simulated Raspberry Pi boards. You can cut their cables, and go back in time.
          </p>
          <div class="ways">
            {next?.address !== undefined && (
              <a href={next.address} class="guided">
                <strong>{isNew ? "Start the course" : "Go on"}</strong> {titleOf(next)}
              </a>
            )}
            <a href={links.play}>
              <strong>Play</strong> Watch an election, and cut cables
            </a>
          </div>
          <KeptLink ready={props.ready} />
        </div>
        <FirstPicture />
      </div>
      <h2>The course</h2>
      <Chapters next={next} />
      <p>
        Beyond the course, <a href={links.gallery}>the gallery of experiments</a> has more questions, each with a run
        that answers it.
      </p>
    </Screen>
  );
}

const step = 52;

/** A real run, with words for readers who do not know the page's marks yet. */
function FirstPicture() {
  const { sketch } = picture;
  const leaders = sketch.boards.flatMap(({ name, spans }, row) =>
    spans.filter(({ role }) => role === "leader").map((span) => ({ ...span, name, row })),
  );
  const [old, next] = leaders.toSorted((one, other) => one.term - other.term);
  const [cut] = sketch.slits;
  if (old === undefined || next === undefined || cut === undefined) return null;
  const label = (atMs: number, row: number) => ({ x: placeIn(sketch, atMs), y: step * (row + 0.5), dx: 8 });
  return (
    <figure class="first-picture">
      <svg class="sketch" height={step * sketch.boards.length} aria-hidden="true">
        <SketchRows sketch={sketch} step={step} />
        {sketch.boards.map(({ name }, row) => (
          <text {...label(sketch.fromMs, row)} dx={-44}>
            {name}
          </text>
        ))}
        <text {...inTerm(old.term, "on")} {...label(old.fromMs, old.row)}>
          leads
        </text>
        <text {...inTerm(next.term, "on")} {...label(next.fromMs, next.row)}>
          is elected, and leads
        </text>
        <text class="cut" {...label(old.toMs, old.row - 0.22)} dx={28}>
          is cut off
        </text>
        <text {...label(cut.toMs, old.row - 0.22)}>is back</text>
      </svg>
      <figcaption>
        Eleven seconds of a real run, from left to right. One board leads, and the others copy its data. When {old.name}{" "}
        loses its cable, the others elect {next.name} and carry on.{" "}
        <a href={links.election}>See this election, vote by vote</a>
      </figcaption>
    </figure>
  );
}
