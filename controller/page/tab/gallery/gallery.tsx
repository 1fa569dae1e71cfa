/** The built-in experiments by theme, each with its question and a picture of its run. */

import { useMemo } from "preact/hooks";
import { readOffered } from "../embedded.ts";
import { KeptLink, Screen, type ScreenProps } from "../start/screen.tsx";
import exhibits from "./exhibits.json" with { type: "json" };
import type { Sketch } from "./sketch.ts";
import { placeIn, SketchRows } from "./sketch-rows.tsx";

export function Gallery(props: ScreenProps) {
  // The page's own list may have an edited or older experiment of the same name.
  const questions = useMemo(() => new Map(readOffered().experiments.map((each) => [each.name, each.question])), []);
  const themes = [...new Set(exhibits.map(({ theme }) => theme))];
  return (
    <Screen {...props} name="gallery">
      <h1>Experiments</h1>
      <p class="lead">Each picture shows the first 20 seconds of a run. Choose one to see its decisive moment.</p>
      <p class="key">
        Each row is a board, and time runs to the right. A thick bar is the leader, and each election brings a new
        colour. Red is a cut, a gap is a board that is down, and a triangle marks a fault. The grey bars at the bottom
        count the answers to clients.
      </p>
      <KeptLink embedded={props.embedded} />
      {themes.map((theme) => (
        <section key={theme} aria-label={theme}>
          <h2>{theme}</h2>
          <ul class="exhibits">
            {exhibits
              .filter((each) => each.theme === theme)
              .map(({ experiment, link, sketch }) => (
                <li key={experiment}>
                  <a href={link}>
                    <Picture sketch={sketch} />
                    <strong>{questions.get(experiment)}</strong> <small>{experiment}</small>
                  </a>
                </li>
              ))}
          </ul>
        </section>
      ))}
    </Screen>
  );
}

const top = 10;
const step = 14;
const answersHeight = 18;

function Picture({ sketch }: { readonly sketch: Sketch }) {
  const { boards, faultsMs, answers, lossesMs } = sketch;
  const bottom = top + step * boards.length + answersHeight + 4;
  const [lossMs] = lossesMs;
  const bars = [...answers].map((digit, at) => `M${at + 0.5} 9v-${digit}`).join("");
  return (
    <svg class="sketch" height={bottom} aria-hidden="true">
      {faultsMs.map((atMs) => (
        <svg x={placeIn(sketch, atMs)} aria-hidden="true">
          <path class="fault" d="M-4 0h8l-4 7z" />
        </svg>
      ))}
      <g transform={`translate(0 ${top})`}>
        <SketchRows sketch={sketch} step={step} />
      </g>
      <svg
        y={bottom - answersHeight}
        height={answersHeight}
        viewBox={`0 0 ${answers.length} 9`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        <path class="answers" d={bars} />
      </svg>
      {lossMs !== undefined && (
        <svg x={placeIn(sketch, lossMs)} y={bottom - answersHeight} class="loss" aria-hidden="true">
          <rect width={52} height={answersHeight} rx={4} />
          <text x={6} y={14}>
            × lost
          </text>
        </svg>
      )}
    </svg>
  );
}
