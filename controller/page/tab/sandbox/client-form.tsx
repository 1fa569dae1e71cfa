/** The user's own client: a key, a value, and the board to ask. */

import { useState } from "preact/hooks";
import type { RunProps } from "../props.ts";
import { Action, type OnNote } from "./action.tsx";
import { keyRefusal, type OwnOperation } from "./own-operations.ts";

/** The choice with which the client finds the leader by itself. */
export const anyBoard = "";
/** The field that the key `w` selects. */
export const valueFieldId = "client-value";

/** As many as the simulator's client for manual operations accepts. */
const openMax = 8;
const lengthMax = 24;

type ClientFormProps = RunProps & {
  readonly board: string;
  readonly operations: readonly OwnOperation[];
  readonly onBoard: (board: string) => void;
  readonly onNote: OnNote;
};

export function ClientForm(props: ClientFormProps) {
  const { player, branch, board, onBoard, onNote } = props;
  const [key, setKey] = useState("x");
  const [value, setValue] = useState("1");
  const refusal = refusalOf(props, key);
  const boardRefusal = player.live?.refusalOf("writeAt", "") ?? null;
  const send = (name: "read" | "write", text: string): void => {
    if (board === anyBoard) player.acts.perform(name, text);
    else player.acts.perform(`${name}At`, `${board}.${text}`);
    player.isPlaying.value = true;
  };
  const write = (): void => {
    send("write", `${key}=${value}`);
    // Different values show which write a read has seen.
    if (/^\d{1,9}$/.test(value)) setValue(String(Number(value) + 1));
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === "Escape" && event.currentTarget instanceof HTMLElement) event.currentTarget.blur();
    if (event.key !== "Enter" || event.repeat) return;
    onNote(refusal);
    if (refusal === null) write();
  };
  const field = { maxLength: lengthMax, autocomplete: "off", autocapitalize: "off", onKeyDown } as const;
  return (
    <div role="group" aria-label="Your client">
      <strong>Your client</strong>
      <input {...field} aria-label="Key" value={key} onInput={({ currentTarget }) => setKey(currentTarget.value)} />=
      <input
        {...field}
        id={valueFieldId}
        aria-label="Value"
        value={value}
        onInput={({ currentTarget }) => setValue(currentTarget.value)}
      />
      <label title={boardRefusal ?? "The client sits beside the chosen board, and asks no other."}>
        at{" "}
        <select aria-label="Ask at" value={board} onChange={({ currentTarget }) => onBoard(currentTarget.value)}>
          <option value={anyBoard}>any board</option>
          {branch.run.bench.boards.map(({ name }) => (
            <option key={name} value={name} disabled={boardRefusal !== null}>
              {boardRefusal === null ? name : `${name}: not on a live bench`}
            </option>
          ))}
        </select>
      </label>
      <Action refusal={refusal} onNote={onNote} onAct={write}>
        Write
      </Action>
      <Action refusal={refusal} onNote={onNote} onAct={() => send("read", key)}>
        Read
      </Action>
    </div>
  );
}

function refusalOf({ player, branch, operations }: ClientFormProps, key: string): string | null {
  if (key === "") return "Type a key first, such as x.";
  if (key.includes("=")) return "A key cannot contain “=”. Type the value into the second field.";
  if (player.live !== null) return player.live.refusalOf("write", key);
  const refusal = keyRefusal(key, branch.run.experiment.workload);
  if (refusal !== null) return refusal;
  const open = operations.filter(({ isOpen }) => isOpen).length;
  return open < openMax ? null : `Your client already waits for ${openMax} answers. Let the run play on.`;
}
