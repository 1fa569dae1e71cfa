/** Pans and zooms the time axis with the pointer and the wheel, and selects events. */

import type { RefObject } from "preact";
import { useEffect, useMemo, useRef } from "preact/hooks";
import type { Branch } from "../branch.ts";
import type { FilmEvent } from "../cause/film-event.ts";
import { type Extras, extras, withExtras } from "../extras.ts";
import type { Player } from "../player.ts";
import type { TimelineView } from "./drawing.ts";

/** A pointer movement of more than this many pixels is a drag, not a click. */
const dragFromPx = 4;
/** How far from an event a user may click, in pixels. */
const reachPx = { mouse: 10, finger: 24 } as const;

/** What a timeline shows. */
type ShownTimeline = {
  readonly view: TimelineView;
  readonly branch: Branch;
  /** How far the player's time is ahead of the run's. Non-zero only for the lower of two compared runs. */
  readonly aheadUs: number;
};

/** Returns the timeline's pointer handlers: a drag pans, and a click explains an event. Also handles its wheel. */
export function useTimelinePointer(player: Player, timeline: RefObject<HTMLElement | null>, present: ShownTimeline) {
  const shown = useRef(present);
  shown.current = present;
  useEffect(() => zoomByWheel(timeline.current, player), [timeline, player]);
  return useMemo(() => handleTimeline(player, shown), [player]);
}

function handleTimeline(player: Player, shown: { readonly current: ShownTimeline }) {
  let firstX = 0;
  /** Where the pointer was last; `null` while it is not pressed. */
  let lastX: number | null = null;
  /** Whether the last press was a drag. */
  let isDrag = false;
  const eventAt = ({ pickEvent }: Extras, element: Element, { clientX, clientY }: MouseEvent): FilmEvent | null => {
    const { left, top } = element.getBoundingClientRect();
    const zoom = element.currentCSSZoom ?? 1;
    const reach = matchMedia("(pointer: coarse)").matches ? reachPx.finger : reachPx.mouse;
    return pickEvent(shown.current.view, { x: (clientX - left) / zoom, y: (clientY - top) / zoom }, reach);
  };
  return {
    onPointerEnter: () => void withExtras(player),
    onPointerDown(event: PointerEvent) {
      firstX = event.clientX;
      lastX = firstX;
      isDrag = false;
      player.isPlaying.value = false;
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
    },
    onPointerMove(event: PointerEvent) {
      const element = event.currentTarget as HTMLElement;
      if (event.buttons === 0 && extras.value !== null) {
        element.style.cursor = eventAt(extras.value, element, event) === null ? "" : "pointer";
      }
      if (event.buttons === 0) return;
      isDrag ||= Math.abs(event.clientX - firstX) > dragFromPx;
      if (lastX === null || !isDrag) return;
      player.pan(-((event.clientX - lastX) / element.getBoundingClientRect().width) * player.spanUs.value);
      lastX = event.clientX;
    },
    onPointerUp() {
      lastX = null;
    },
    onClick(event: MouseEvent) {
      if (isDrag) return;
      const element = event.currentTarget as Element;
      void withExtras(player, (loaded) => {
        const chosen = eventAt(loaded, element, event);
        const { branch, aheadUs } = shown.current;
        if (chosen === null) player.endExplanation();
        else player.explain(loaded.explain(branch, chosen), aheadUs);
      });
    },
  };
}

/** The handlers of the overview: a click or a drag shows that moment. */
export function pickTime(player: Player, { fromUs, toUs }: { readonly fromUs: number; readonly toUs: number }) {
  const pick = (event: PointerEvent): void => {
    const { left, width } = (event.currentTarget as Element).getBoundingClientRect();
    player.seek(fromUs + ((event.clientX - left) / width) * (toUs - fromUs));
  };
  return {
    onPointerDown(event: PointerEvent) {
      player.isPlaying.value = false;
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
      pick(event);
    },
    onPointerMove(event: PointerEvent) {
      if (event.buttons !== 0) pick(event);
    },
  };
}

/** Makes the wheel zoom, or pan with Shift. Returns a function that removes the listener. */
function zoomByWheel(element: HTMLElement | null, player: Player): (() => void) | undefined {
  const onWheel = (event: WheelEvent): void => {
    event.preventDefault();
    const distance = event.deltaY + event.deltaX;
    if (event.shiftKey) player.pan((distance / 1_000) * player.spanUs.value);
    else player.zoom(1.002 ** distance);
  };
  // By default, browsers register this handler as passive.
  element?.addEventListener("wheel", onWheel, { passive: false });
  return () => element?.removeEventListener("wheel", onWheel);
}
