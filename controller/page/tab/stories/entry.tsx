/** The entry point of the script that `loader.tsx` loads. */

import { signal } from "@preact/signals-core";
import { messageOf } from "../../../../device/errors.ts";
import { suggestion } from "../../../../hardware/suggestion.ts";
import { Film } from "../../film/film.ts";
import { stories } from "../../stories/all.ts";
import { nodeStories } from "../../stories/nodes/all.ts";
import type { NodeStory } from "../../stories/nodes/node-story.ts";
import type { Story } from "../../stories/story.ts";
import { type Simulate, tell } from "../../stories/tell.ts";
import type { Engine } from "../engine.ts";
import { exercises } from "../exercises/all.ts";
import { exercisePlans } from "../exercises/goals/plans.ts";
import { GoalExercise } from "../exercises/goals/view.tsx";
import { historyPattern, Moments } from "../exercises/moments/view.tsx";
import { AddressNotice, Notice, SimulatorFailure } from "../frame/notice.tsx";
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
  const [, id = "", ...parts] = props.address.split("/");
  const Step = props.address.startsWith("#try/") ? Exercise : StoryStep;
  return <Step {...props} id={id} part={parts.join("/")} />;
}

/** `part` is what follows the id in the address. */
type StepProps = StoriesProps & { readonly id: string; readonly part: string };

function Exercise({ id, part, ...props }: StepProps) {
  const step = coursePath.find(({ address }) => address === `#try/${id}`);
  const [Own, plan] = [exercises[id], exercisePlans[id]];
  if (step !== undefined && part !== "" && !(Own === Moments && historyPattern.test(part))) {
    const instead = { href: step.address, title: `To the start of “${step.title}”` };
    return <AddressNotice mistakes={[`“${step.title}” has no part “${part}”.`]} instead={instead} />;
  }
  if (step && Own) return <Own step={step} address={props.address} />;
  if (step && plan) return <GoalExercise {...props} key={id} step={step} plan={plan} />;
  const known = [...Object.keys(exercises), ...Object.keys(exercisePlans)];
  return <AddressNotice mistakes={[`There is no exercise “${id}”.${suggestion(id, known)}`]} />;
}

function StoryStep({ id, part, ...props }: StepProps) {
  const [listed, story] = [coursePath.find((each) => each.story === id), stories[id] ?? nodeStories[id]];
  if (listed === undefined || story === undefined) {
    const known = coursePath.flatMap((each) => each.story ?? []);
    return <AddressNotice mistakes={[`There is no story “${id}”.${suggestion(id, known)}`]} />;
  }
  const { title } = listed;
  if (readings.value[id] === undefined) {
    // From its start, a story asks all questions again: a teacher shows it to one class after another.
    void open(id, story, Number(part) > 1 ? bookmarkOf(listed.id).guesses : [], props);
  }
  const reading = readings.value[id];
  if (typeof reading === "string") return <Notice title={`“${title}” cannot be told`} texts={[reading]} />;
  if (reading != null) {
    const { length } = reading.steps;
    const number = part === "end" ? length : Number(part || 1);
    if (reading.steps[number - 1]) return <StoryView {...props} listed={listed} reading={reading} number={number} />;
    const instead = { href: listed.address, title: `To the start of “${title}”` };
    return (
      <AddressNotice mistakes={[`“${title}” has steps 1 to ${length}, and no step “${part}”.`]} instead={instead} />
    );
  }
  const failure = props.player.failure.value;
  if (failure !== null) return <SimulatorFailure reason={failure} />;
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

Object.assign(globalThis, { adriftStories: Stories });
