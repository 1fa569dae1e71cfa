/** The buttons, the slider and the keys that move through a run. */

import type { ComponentChildren, RefObject } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { type Cursor, hasNodes } from "./cursor.ts";
import type { Filter } from "./folding.ts";

/** A run of this many steps needs no filter. */
const shortMax = 12;

type StepControlsProps = { readonly cursor: Cursor; readonly children?: ComponentChildren };

/** One row, which ends with `children`. The slider reaches folded steps too, and has a tick for each cause. */
export function StepControls({ cursor, children }: StepControlsProps) {
  const { trace, at, targets, hasCauses, isPlaying, filter, go } = cursor;
  const { steps } = trace;
  const keyStep = hasCauses ? "cause" : "change";
  const button = (label: string, keys: string, text: string, to: number) => (
    <button
      type="button"
      aria-label={label}
      title={`${label} (${keys})`}
      aria-disabled={to === at}
      onClick={() => go(to)}
    >
      {text}
    </button>
  );
  return (
    <div class="step-controls">
      {button(`Previous ${keyStep}`, "Shift ←", `« ${keyStep}`, targets.previousKey)}
      {button("Step back", "←", "‹", targets.previous)}
      <button type="button" class="toggle" onClick={cursor.togglePlaying}>
        {isPlaying ? "Pause" : "Play"}
      </button>
      {button("Step forward", "→", "›", targets.next)}
      {button(`Next ${keyStep}`, "Shift →", "»", targets.nextKey)}
      <div class="step-slider">
        <div>
          {steps.map(({ isCause }, index) => isCause && <i style={{ "--share": index / (targets.last || 1) }} />)}
        </div>
        <input
          type="range"
          aria-label="Step"
          min={1}
          max={steps.length}
          value={at + 1}
          onInput={({ currentTarget }) => go(currentTarget.valueAsNumber - 1)}
        />
        <small>
          step {at + 1} of {steps.length}
        </small>
      </div>
      {hasNodes(trace) && (steps.length > shortMax || cursor.folds.length > 0 || filter !== "news") && (
        <select
          aria-label="Steps to show"
          title="Repeats, such as heartbeats, change nothing. Causes are the steps that led to the failure."
          value={filter}
          onChange={({ currentTarget }) => cursor.setFilter(currentTarget.value as Filter)}
        >
          <option value="all">all steps</option>
          <option value="news">fold repeats</option>
          {hasCauses && <option value="causes">only causes</option>}
        </select>
      )}
      {children}
    </div>
  );
}

/** Moves the cursor by keys, while the focus is within `view` or nowhere. */
export function useStepKeys({ targets, go }: Cursor, view: RefObject<HTMLElement | null>): void {
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const { key, target, shiftKey, altKey, ctrlKey, metaKey } = event;
      if (!(target instanceof Element) || altKey || ctrlKey || metaKey) return;
      const isNear = view.current?.contains(target) || target.contains(view.current);
      const hasOwnKeys = target.matches("input, select, .picture") && !shiftKey;
      const to = {
        ArrowLeft: shiftKey ? targets.previousKey : targets.previous,
        ArrowRight: shiftKey ? targets.nextKey : targets.next,
        Home: 0,
        End: targets.last,
      }[key];
      if (to === undefined || !isNear || hasOwnKeys) return;
      event.preventDefault();
      go(to);
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  });
}
