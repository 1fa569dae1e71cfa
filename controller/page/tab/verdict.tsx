/** The verdict at the shown moment, and what it is based on. */

import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { count, grouped, seconds } from "../../base/words.ts";
import type { FilmFailure } from "../film/film.ts";
import { openingUs } from "./branch.ts";
import { extras } from "./extras.ts";
import type { PageProps, RunProps } from "./props.ts";

/** What is written about a run. */
type Words = { readonly isInvalid: boolean; readonly title: string; readonly text: ComponentChildren };

/** Shown when the user is the only client. */
const unchecked: Words = {
  isInvalid: false,
  title: "No verdict",
  text: "Answers to you are not checked: other programs may write the same keys",
};

export function Verdict({ embedded, ...props }: Omit<PageProps, "onOpen">) {
  const { run } = props.branch;
  const { mutant } = run;
  const breach = useMemo(() => extras.value?.breachOf(run, embedded) ?? null, [run, extras.value]);
  const { isInvalid, title, text } = verdictOf(props, breach);
  return (
    <section class={`verdict ${isInvalid ? "invalid" : ""}`}>
      <h2>{title}</h2>
      <p>{text}</p>
      {mutant !== null && (
        <p class="rule" title={mutant}>
          <button type="button" class="quiet" onClick={() => props.player.ui.dialog("rules")}>
            broken rule: {mutant.replaceAll("-", " ")}
          </button>
        </p>
      )}
    </section>
  );
}

/** @param breach In the run of a rule, it takes the place of the film's failure. */
export function verdictOf({ player, branch }: RunProps, breach: FilmFailure | null): Words {
  const { summary, operations } = branch.film;
  const { contradiction, expectations } = summary;
  const failure = breach ?? summary.failure;
  const nowUs = player.nowUs.value;
  // The tester judges a whole test, so no moment of it is known to be valid.
  const isTest = branch.run.recordedOn === "program";
  const judgedUs = isTest ? Number.POSITIVE_INFINITY : nowUs;
  if (contradiction !== null && contradiction.atUs <= judgedUs) {
    const show = (): void => {
      // The rows mark the answers that contradict each other.
      player.showView("messages");
      player.seek(openingUs(branch.film));
    };
    const text = (
      <span title={contradiction.reason}>
        {contradiction.text}{" "}
        <button type="button" class="quiet" onClick={show}>
          Show the wrong answer
        </button>
      </span>
    );
    return { isInvalid: true, title: "✕ Invalid", text };
  }
  const isOver = isTest || (expectations.length > 0 && nowUs >= branch.run.experiment.durationUs);
  const broken = isOver ? expectations.filter(({ met }) => met === false) : [];
  const reasons = broken.map(({ expects, detail }) => `${expects}: ${detail}`);
  if (failure !== null && failure.atUs <= judgedUs) reasons.unshift(failure.text);
  if (reasons.length > 0) return { isInvalid: true, title: "✕ Invalid", text: reasons.join(" ") };
  const failedUs = Math.min(...[contradiction, failure].map((each) => each?.atUs ?? Number.POSITIVE_INFINITY));
  // A failure that the user has seen, or has asked for, is no surprise to keep.
  if (failedUs <= (branch.run.mutant === null ? player.seenUs : summary.endUs)) {
    return { isInvalid: false, title: "Before the failure", text: `This run fails at ${seconds(failedUs)}.` };
  }
  if (isOver && summary.undecided) return { isInvalid: false, title: "? Unknown", text: summary.undecided };
  if (player.live !== null && branch.run.experiment.workload.clients === 0) return unchecked;
  const answers = operations.answersAt(nowUs);
  const lost = branch.film.lostAt(nowUs);
  if (lost > 0) return lossWords(answers, lost, (summary.unexcusedUs ?? Number.POSITIVE_INFINITY) > nowUs, isOver);
  const claim = summary.lost === undefined ? "explained by one order" : "none of them lost";
  const text =
    answers === 0 ? "No client has got an answer yet" : `${count(answers, "answer")}${isTest ? "" : `, ${claim}`}`;
  return { isInvalid: false, title: isOver ? "✓ Valid" : "✓ Valid so far", text };
}

/** For a run that has lost acknowledged changes, and is not invalid. */
function lossWords(answers: number, lost: number, isAllowed: boolean, isOver: boolean): Words {
  const all = count(answers, "answer");
  const loss = `${grouped(lost)} lost${isAllowed ? ", as this setting allows" : ""}`;
  if (isOver) return { isInvalid: false, title: "✓ Valid", text: `${all}; ${loss}` };
  if (isAllowed) return { isInvalid: false, title: loss, text: `${all}; no guarantee is broken so far` };
  return { isInvalid: false, title: `? ${loss}`, text: `${all}; this setting may not allow the loss` };
}
