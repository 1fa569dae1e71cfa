/** Keyboard shortcuts, active while no input field has the focus. */

import { hasLogs } from "../branch.ts";
import { withExtras } from "../extras.ts";
import type { Player } from "../player.ts";
import { withSidePlan } from "../sandbox/board-menu.tsx";
import { valueFieldId } from "../sandbox/client-form.tsx";

type PressedKey = Pick<KeyboardEvent, "key" | "shiftKey"> & {
  /** Whether the browser repeats it, because it is held down. */
  readonly repeat?: boolean;
};

/** The keys that auto-repeat: stepping and changing the speed. All others act once, however long they are held. */
const repeatable = /^(?:Arrow.*|[-=+])$/;

/** Runs the action for a key. Returns whether the key has one. */
export function pressKey({ key, shiftKey, repeat = false }: PressedKey, player: Player): boolean {
  const board = player.ui.selected.value;
  const boards = player.branch.value?.run.bench.boards ?? [];
  const numbered = boards[Number(key) - 1];
  if (numbered !== undefined) {
    player.ui.selected.value = numbered.name;
    return true;
  }
  const isImportant = ({ kind }: { readonly kind: string }): boolean =>
    !shiftKey || kind === "elected" || kind === "fault";
  const canShowLogs = player.branch.value !== null && hasLogs(player.branch.value);
  const actions: { readonly [Key in string]?: () => void } = {
    " ": () => {
      player.isPlaying.value = !player.isPlaying.value;
    },
    ArrowLeft: () => player.step(-1, isImportant),
    ArrowRight: () => player.step(1, isImportant),
    "-": () => player.faster(1 / 2),
    "=": () => player.faster(2),
    "+": () => player.faster(2),
    "/": () => player.ui.dialog("search"),
    w: () => document.querySelector<HTMLInputElement>(`#${valueFieldId}`)?.focus(),
    p: () => (player.ui.isProjected.value = !player.ui.isProjected.value),
    l: () => player.showView(canShowLogs && !["logs", "both"].includes(player.ui.view.value) ? "logs" : "messages"),
    v: () => player.showView(player.ui.view.value === "bench" ? "messages" : "bench"),
    "?": () => player.ui.dialog("legend"),
    h: () => player.acts.perform("healAll", ""),
    ...(player.live?.request.value == null ? {} : { Enter: () => player.live?.answer("entered") }),
    b: () => player.nextBranch(),
    e: () => void withExtras(player, ({ explainLast }) => explainLast(player, false)),
    E: () => void withExtras(player, ({ explainLast }) => explainLast(player, true)),
    Escape: () => {
      player.ui.selected.value = null;
      player.ui.showPlan(null);
      player.endExplanation();
    },
    ...(board === null
      ? {}
      : {
          c: () => player.acts.toggleCableOf(board),
          k: () => player.acts.toggleBoard(board, "kill", "start"),
          z: () => player.acts.toggleBoard(board, "pause", "resume"),
          t: () => player.acts.perform("timeOut", board),
          m: () => player.acts.perform("handOver", board),
          d: () => player.acts.perform(player.acts.hasSlowDisk(board) ? "repair" : "slow", board),
          // First shows the plan, then carries it out.
          s: () =>
            player.ui.planned.value === null
              ? withSidePlan(player, board, null)
              : player.acts.carryOut(player.ui.planned.value),
          o: () => player.acts.toggleBoard(board, "off", "start"),
        }),
  };
  const action = actions[key];
  if (!repeat || repeatable.test(key)) action?.();
  return action !== undefined;
}
