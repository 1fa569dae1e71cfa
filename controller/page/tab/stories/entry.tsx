/** The entry point of the script that `loader.tsx` loads. */

import { signal } from "@preact/signals-core";
import { messageOf } from "../../../../device/errors.ts";
import { Film } from "../../film/film.ts";
import { links } from "../../links.ts";
import { stories } from "../../stories/all.ts";
import { nodeStories } from "../../stories/nodes/all.ts";
import type { NodeStory } from "../../stories/nodes/node-story.ts";
import type { Story } from "../../stories/story.ts";
import { type Simulate, tell } from "../../stories/tell.ts";
import type { Engine } from "../engine.ts";
import { exercises } from "../exercises/all.ts";
import { exercisePlans } from "../exercises/goals/plans.ts";
import { GoalExercise } from "../exercises/goals/view.tsx";
import { coursePath } from "../page-course.ts";
import type { Bookmark } from "../progress.ts";
import { StepFrame } from "../step/frame.tsx";
import { bookmarkOf } from "../step/place.ts";
import { FilmReading } from "./film-reading.ts";
import type { StoriesProps } from "./loader.tsx";
import { NodeReading } from "./node-reading.tsx";
import type { Reading } from "./reading.ts";
import { StoryView } from "./view.tsx";

/** Each story that was opened: its reading, why it cannot be shown, or `null` while it is simulated. */
const readings = signal<{ readonly [Id in string]?: Reading | string | null }>({});

function Stories(props: StoriesProps) {
  const [, id = "", step] = props.address.split("/");
  const [tried, plan] = [coursePath.find(({ address }) => address === `#try/${id}`), exercisePlans[id]];
  if (props.address.startsWith("#try/")) {
    const Exercise = exercises[id];
    if (tried && Exercise) return <Exercise step={tried} address={props.address} />;
    return tried && plan ? (
      <GoalExercise {...props} key={id} step={tried} plan={plan} />
    ) : (
      <Notice text={`There is no task “${id}”.`} />
    );
  }
  const [listed, story] = [coursePath.find((each) => each.story === id), stories[id] ?? nodeStories[id]];
  if (listed === undefined || story === undefined) return <Notice text={`There is no story “${id}”.`} />;
  const { title } = listed;
  if (readings.value[id] === undefined) {
    // From its start, a story asks all questions again: a teacher shows it to one class after another.
    void open(id, story, Number(step) > 1 ? bookmarkOf(listed.id).guesses : [], props);
  }
  const reading = readings.value[id];
  if (typeof reading === "string") return <Notice text={`“${title}” cannot be told. ${reading}`} />;
  if (reading != null) {
    const number = step === "end" ? reading.steps.length : Number(step);
    return <StoryView {...props} listed={listed} reading={reading} number={number} />;
  }
  const failure = props.player.failure.value;
  if (failure !== null) return <Notice text={`The simulator stopped: ${failure}. Reload the page to start again.`} />;
  return (
    <StepFrame
      step={listed}
      next={
        <button type="button" class="next" disabled>
          Next
        </button>
      }
    >
      <main class="loading">
        <p role="status">Loading…</p>
      </main>
    </StepFrame>
  );
}

async function open(
  id: string,
  story: Story | NodeStory,
  guesses: Bookmark["guesses"],
  { player: { engine }, embedded }: StoriesProps,
): Promise<void> {
  const note = (reading: Reading | string | null): void => {
    readings.value = { ...readings.value, [id]: reading };
  };
  note(null);
  try {
    const reading =
      typeof story === "function"
        ? new NodeReading([...story()])
        : new FilmReading(await tell(story, embedded, simulateIn(engine)), engine);
    for (const [place, choice] of guesses) reading.guesses.set(place, choice);
    note(reading);
  } catch (error) {
    note(messageOf(error));
  }
}

function simulateIn(engine: Engine): Simulate {
  return (run, untilUs) =>
    new Promise((resolve) => {
      const simulated = engine.run(run, untilUs, (part) => {
        const film = new Film(run.bench);
        film.append(part);
        simulated.forget();
        resolve({ run, film });
      });
    });
}

function Notice({ text }: { readonly text: string }) {
  return (
    <main class="loading">
      <p role="alert">{text}</p>
      <a href={links.start}>To the course</a>
    </main>
  );
}

Object.assign(globalThis, { adriftStories: Stories });
