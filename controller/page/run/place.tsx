/** Links to the lines of a program. */

import { type ComponentChildren, createContext } from "preact";
import { useContext } from "preact/hooks";

/** Shows a line in the editor. `null` where there is no editor. */
export const GoToLine = createContext<((line: number) => void) | null>(null);

type PlaceProps = { readonly place: string | number | null | undefined; readonly children?: ComponentChildren };

/** Links its children, or else the line's number, to a line. Without an editor, only the children remain. */
export function Place({ place, children }: PlaceProps) {
  const goTo = useContext(GoToLine);
  if (goTo === null || place == null) return <>{children}</>;
  const line = typeof place === "number" ? place : lineOf(place);
  return (
    <button type="button" class="quiet place" title={`Go to line ${line}`} onClick={() => goTo(line)}>
      {children ?? `line ${line}`}
    </button>
  );
}

/** The line of a place such as `tell.ts:12`. */
export function lineOf(place: string): number {
  return Number(place.split(":").at(-1));
}
