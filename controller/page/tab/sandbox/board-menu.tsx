/** What the user can do to the selected board. */

import type { Bench, NodeName } from "../../../../hardware/model.ts";
import { listed } from "../../../base/words.ts";
import type { ActName } from "../../../experiment/acts.ts";
import { spanAt } from "../bench/board-state.ts";
import { withExtras } from "../extras.ts";
import type { Player } from "../player.ts";
import type { RunProps } from "../props.ts";
import { groupsOf } from "./preview.ts";
import type { SidePlan } from "./sides.ts";

type Choice = { readonly act: ActName; readonly label: string; readonly key: string };

const choices: { readonly [State in "running" | "down" | "paused"]: readonly Choice[] } = {
  running: [
    { act: "kill", label: "Kill", key: "k" },
    { act: "pause", label: "Pause", key: "z" },
    { act: "off", label: "Switch off", key: "o" },
    { act: "slow", label: "Slow disk", key: "d" },
    { act: "timeOut", label: "Time out now", key: "t" },
    { act: "handOver", label: "Make it lead", key: "m" },
  ],
  down: [{ act: "start", label: "Start", key: "k" }],
  paused: [{ act: "resume", label: "Resume", key: "z" }],
};

const repair: Choice = { act: "repair", label: "Normal disk", key: "d" };

export function BoardMenu({ player, branch: { film }, name }: RunProps & { readonly name: NodeName }) {
  const { acts, ui } = player;
  const { state } = spanAt(film.spansOf(name), player.nowUs.value);
  const offered = choices[state === "down" || state === "paused" ? state : "running"].map((choice) =>
    choice.act === "slow" && acts.hasSlowDisk(name) ? repair : choice,
  );
  const close = ({ detail }: MouseEvent): void => {
    // Keyboard clicks have `detail` 0.
    if (detail === 0)
      document.querySelector<HTMLElement>(`[data-machine="${CSS.escape(name)}"] [role=button]`)?.focus();
    ui.selected.value = null;
  };
  return (
    <div class="board-menu" role="group" aria-label={`What to do to ${name}`}>
      {offered.map(({ act, label, key }) => {
        const refusal = acts.refusalOf(act, name);
        return (
          <button
            key={act}
            type="button"
            title={refusal ?? `Key ${key}`}
            aria-disabled={refusal !== null}
            onPointerLeave={() => ui.showPlan(null)}
            onBlur={() => ui.showPlan(null)}
            onClick={(event) => {
              if (refusal === null) close(event);
              acts.perform(act, name);
            }}
          >
            {label}
          </button>
        );
      })}
      {sideChoices(film.bench, acts.cutCables.value, name).map(({ label, companion }) => (
        <button
          key={label}
          type="button"
          title={companion === null ? "Key s" : undefined}
          onPointerEnter={() => withSidePlan(player, name, companion)}
          onPointerLeave={() => ui.showPlan(null)}
          onFocus={() => withSidePlan(player, name, companion)}
          onBlur={() => ui.showPlan(null)}
          onClick={(event) => {
            close(event);
            withSidePlan(player, name, companion, (plan) => acts.carryOut(plan));
          }}
        >
          {label}
        </button>
      ))}
      <button type="button" title="Key Esc" onClick={close}>
        Close
      </button>
    </div>
  );
}

/** Plans the cuts that isolate a board, or move it to the side of `companion`. By default, previews them. */
export function withSidePlan(
  player: Player,
  board: NodeName,
  companion: NodeName | null,
  use = (plan: SidePlan): void => player.ui.showPlan(plan),
): void {
  const { acts, run } = player;
  if (run === null) return;
  void withExtras(player, ({ planSide }) =>
    use(planSide(run.bench, acts.cutCables.value, board, companion, acts.stoppedBoards, run.mutant === null)),
  );
}

type SideChoice = { readonly label: string; readonly companion: NodeName | null };

/** The sides of the cluster view that a board can move to. */
function sideChoices(bench: Bench, cutCables: ReadonlySet<string>, board: NodeName): readonly SideChoice[] {
  const [largest, ...others] = groupsOf(bench, cutCables);
  const joins = [largest, ...others].flatMap((group): readonly SideChoice[] => {
    const [companion] = group ?? [];
    if (companion === undefined || group?.includes(board)) return [];
    return [{ label: group === largest ? "Join the others" : `Join ${listed(group ?? [])}`, companion }];
  });
  const isAlone = others.some((group) => group.length === 1 && group[0] === board);
  return isAlone ? joins : [{ label: "Separate", companion: null }, ...joins];
}
