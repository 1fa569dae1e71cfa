/** Drags boards to another side of the table, which separates them from the others. */

import type { NodeName } from "../../../../hardware/model.ts";
import { withExtras } from "../extras.ts";
import type { Player } from "../player.ts";
import type { SidePlan } from "./sides.ts";

/** In pixels. Moving less than `drag` is a click; dropping a board within `home` of its place does nothing. */
const distances = { drag: 6, home: 40 } as const;

type Drag = {
  readonly element: SVGElement;
  readonly from: { readonly x: number; readonly y: number };
  /** The copy that follows the pointer; `null` until the drag starts. */
  copy: SVGElement | null;
  /** The board under the pointer; `null` over free space, and `undefined` near the starting position. */
  over: NodeName | null | undefined;
};

/**
 * Previews the cable changes that would isolate a board, or move it to the side of `companion`.
 *
 * @param isWanted Whether the preview is still wanted once the planner has loaded.
 */
export function showSidePlan(
  player: Player,
  board: NodeName,
  companion: NodeName | null,
  isWanted: () => boolean = () => true,
): void {
  withSidePlan(player, board, companion, (plan) => {
    if (isWanted()) player.ui.showPlan(plan);
  });
}

/** Moves a board to another side. Touch screens have no hover, so the plan may not have been previewed. */
export function changeSide(player: Player, board: NodeName, companion: NodeName | null): void {
  withSidePlan(player, board, companion, (plan) => player.acts.carryOut(plan));
}

function withSidePlan(
  player: Player,
  board: NodeName,
  companion: NodeName | null,
  use: (plan: SidePlan) => void,
): void {
  const run = player.branch.value?.run;
  if (run === undefined) return;
  const { acts } = player;
  void withExtras(player, ({ planSide }) =>
    use(planSide(run.bench, acts.cutCables.value, board, companion, acts.stoppedBoards, run.mutant === null)),
  );
}

/** Returns the handlers for a board. */
export function dragBoard(player: Player, board: NodeName) {
  let drag: Drag | null = null;
  /** Whether a board was dragged since the pointer went down. If so, the release is not a click. */
  let wasDragged = false;
  const end = (): void => {
    if (drag === null) return;
    drag.copy?.remove();
    removeEventListener("keydown", cancel, true);
    drag = null;
    player.ui.showPlan(null);
  };
  const cancel = (event: KeyboardEvent): void => {
    if (event.key !== "Escape") return;
    event.stopPropagation();
    end();
  };
  const move = (moved: Drag, { clientX, clientY }: PointerEvent): void => {
    const [dx, dy] = [clientX - moved.from.x, clientY - moved.from.y];
    const distance = Math.hypot(dx, dy);
    if (moved.copy === null) {
      if (distance < distances.drag) return;
      moved.copy = copyOf(moved.element);
      wasDragged = true;
      player.ui.selected.value = null;
      addEventListener("keydown", cancel, true);
    }
    const zoom = moved.element.currentCSSZoom ?? 1;
    moved.copy.style.transform = `translate(${dx / zoom}px, ${dy / zoom}px)`;
    const over = distance < distances.home ? undefined : boardAt(clientX, clientY, board);
    if (over === moved.over) return;
    moved.over = over;
    if (over === undefined) player.ui.showPlan(null);
    else showSidePlan(player, board, over, () => drag === moved && moved.over === over);
  };
  return {
    onPointerDown(event: PointerEvent) {
      const element = (event.currentTarget as Element).closest<SVGElement>(".board");
      if (element === null || player.isRecorded.value) return;
      wasDragged = false;
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
      drag = { element, from: { x: event.clientX, y: event.clientY }, copy: null, over: undefined };
    },
    onPointerMove(event: PointerEvent) {
      if (drag !== null && event.buttons !== 0) move(drag, event);
    },
    onPointerUp() {
      const plan = player.ui.planned.value;
      end();
      if (wasDragged && plan !== null) player.acts.carryOut(plan);
    },
    onPointerCancel: end,
    onClickCapture(event: MouseEvent) {
      // Keyboard clicks have `detail` 0.
      if (wasDragged && event.detail > 0) event.stopPropagation();
    },
  };
}

/** Adds a copy of a board above everything else on the table. The board itself marks its place. */
function copyOf(element: SVGElement): SVGElement {
  const copy = element.cloneNode(true) as SVGElement;
  copy.classList.add("dragged");
  copy.setAttribute("aria-hidden", "true");
  for (const button of copy.querySelectorAll("[tabindex]")) button.removeAttribute("tabindex");
  element.ownerSVGElement?.append(copy);
  return copy;
}

/** The board at a point of the page, except for one that is dragged; `null` if there is none. */
function boardAt(x: number, y: number, dragged: NodeName): NodeName | null {
  const names = document
    .elementsFromPoint(x, y)
    .map((element) => element.closest("[data-board]")?.getAttribute("data-board"));
  return names.find((name) => name != null && name !== dragged) ?? null;
}
