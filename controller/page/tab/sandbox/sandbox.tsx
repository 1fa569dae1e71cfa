/** The controls with which the user plays: a client, the bench, and single messages. */

import { useState } from "preact/hooks";
import type { PageProps } from "../props.ts";
import { Action, type OnNote } from "./action.tsx";
import { BenchControls } from "./bench-controls.tsx";
import { anyBoard, ClientForm } from "./client-form.tsx";
import { ownOperations } from "./own-operations.ts";
import { holdRefusal, holdShownMessage, pickMessage } from "./picked-message.ts";

/** How many of the user's operations are shown. */
const shownMax = 2;

export function Sandbox(props: PageProps) {
  const { player, branch } = props;
  const [asked, setAsked] = useState(anyBoard);
  /** Replaces the answers until the next act, or until the run plays again. */
  const [note, setNote] = useState<{ readonly text: string; readonly isWhilePaused: boolean } | null>(null);
  const onNote: OnNote = (text, isWhilePaused = false) => setNote(text === null ? null : { text, isWhilePaused });
  if (note?.isWhilePaused === true && player.isPlaying.value) setNote(null);
  const operations = ownOperations(branch, player.nowUs.value);
  const board = branch.run.bench.boards.some(({ name }) => name === asked) ? asked : anyBoard;
  const pickRefusal = player.live?.refusalOf("drop", "") ?? null;
  const pick = (direction: -1 | 1) => () => pickMessage(player, direction);
  return (
    <section class="sandbox" aria-label="Sandbox">
      <div class="client">
        <ClientForm {...props} board={board} onBoard={setAsked} operations={operations} onNote={onNote} />
        <div class="answers" role="status">
          {note !== null ? (
            <p class="note">{note.text}</p>
          ) : operations.length === 0 && branch.run.experiment.workload.kind === undefined ? (
            <p>
              {player.live?.opened.refusal ??
                "Write a value, and watch it reach the boards. Then read it from any of them."}
            </p>
          ) : (
            operations.slice(-shownMax).map(({ request, answer }, at) => (
              <p key={at}>
                <b>{request}</b> {answer}
              </p>
            ))
          )}
        </div>
      </div>
      <div class="faults">
        <BenchControls {...props} onBoard={setAsked} onNote={onNote} />
        <div role="group" aria-label="One message">
          <Action label="Previous message" refusal={pickRefusal} onNote={onNote} onAct={pick(-1)}>
            ‹
          </Action>
          <Action refusal={pickRefusal} onNote={onNote} onAct={pick(1)}>
            {player.explained.value?.chain.event.kind === "message" ? "Next message" : "Pick a message"}
          </Action>
          <Action refusal={holdRefusal(player)} onNote={onNote} onAct={() => holdShownMessage(player, "drop")}>
            Drop it
          </Action>
          <Action refusal={holdRefusal(player)} onNote={onNote} onAct={() => holdShownMessage(player, "delay")}>
            Delay it
          </Action>
        </div>
      </div>
    </section>
  );
}
