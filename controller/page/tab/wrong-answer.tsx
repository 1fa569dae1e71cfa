/** The three sentences that explain a wrong answer or another failure. Each leads to its moment. */

import { useEffect, useMemo, useState } from "preact/hooks";
import { type FailureExplanation, type Sentence, sentencesOf } from "../../base/failure-explanation.ts";
import type { PageProps, RunProps } from "./props.ts";
import { ruleOfRun } from "./rules/rule-run.ts";
import { RuleSwitch } from "./rules/rule-switch.tsx";

/** What is known so far. The cause takes longer, since the worker repeats the run to find it. */
type Known = { readonly explanation: FailureExplanation | null; readonly isFinal: boolean };

type SentencesProps = RunProps & { readonly startsClosed?: boolean };

/** The row below the picture. For the run of a rule, it shows the rule first. */
export function WrongAnswer({ player, branch, embedded }: Omit<PageProps, "onOpen">) {
  const rule = useMemo(() => ruleOfRun(branch.run, embedded), [branch.run]);
  const failure = <ReachedFailure key={branch.run} player={player} branch={branch} startsClosed={rule !== null} />;
  if (rule === null) return failure;
  return (
    <div class="rule-run">
      <RuleSwitch {...{ player, branch, embedded, rule }} />
      {failure}
    </div>
  );
}

/** Appears when the cursor reaches the failure, and stays when it goes back. Needs a new `key` for each run. */
function ReachedFailure(props: SentencesProps) {
  const { player, branch } = props;
  const { contradiction, failure } = branch.film.summary;
  const failedUs = contradiction?.atUs ?? failure?.atUs;
  const [reachedUs, setReachedUs] = useState<number | null>(null);
  const isReached = failedUs !== undefined && failedUs <= player.nowUs.value;
  useEffect(() => {
    if (isReached) setReachedUs(failedUs);
  }, [isReached, failedUs]);
  return reachedUs === failedUs ? <Sentences key={failedUs} {...props} /> : null;
}

/** The explanation of a run whose film contains a failure, wherever the cursor is. */
export function Sentences({ player, branch, startsClosed = false }: SentencesProps) {
  const { explanation, isFinal } = useExplanation({ player, branch });
  const [isOpen, setOpen] = useState(!startsClosed);
  if (explanation === null) return null;
  const nowUs = player.nowUs.value;
  const show = (atUs: number): void => {
    player.isPlaying.value = false;
    player.seek(atUs);
  };
  const body = ({ atUs, text }: Sentence) =>
    atUs === null ? (
      <p>{text}</p>
    ) : (
      <button type="button" aria-current={atUs === nowUs} onClick={() => show(atUs)}>
        {text}
      </button>
    );
  return (
    <section class="wrong-answer" aria-label="What went wrong">
      {isOpen && (
        <ol>
          {sentencesOf(explanation).map((sentence, place) => (
            <li key={place}>
              <h3>{place < 2 || isFinal ? sentence.heading : "What allowed it"}</h3>
              {place < 2 || isFinal ? body(sentence) : <p role="status">Repeating the run to find the moment…</p>}
            </li>
          ))}
        </ol>
      )}
      <button type="button" class="quiet" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {isOpen ? "hide" : "What went wrong?"}
      </button>
    </section>
  );
}

/** The film of a real bench brings its explanation. For a simulated run, the worker finds it. */
function useExplanation({ player, branch: { run, film } }: RunProps): Known {
  const [known, setKnown] = useState<Known>({ explanation: null, isFinal: false });
  const isSimulated = run.recordedOn === undefined && player.live === null;
  useEffect(() => {
    if (!isSimulated) return;
    return player.engine.request({ type: "explain", run, untilUs: film.summary.endUs }, (message) => {
      if (message.type === "explained") setKnown(message);
    });
  }, [run]);
  return isSimulated ? known : { explanation: film.summary.explanation ?? null, isFinal: true };
}
