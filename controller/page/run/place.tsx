/** Links to the lines of a program. */

import { type ComponentChildren, createContext } from "preact";
import { useContext } from "preact/hooks";

/** Shows a line in the editor. `null` where there is no editor. */
export const GoToLine = createContext<((line: number, file?: string) => void) | null>(null);

type PlaceProps = { readonly place: string | number | null | undefined; readonly children?: ComponentChildren };

/** Links its children, or else the line's number, to a line. Without an editor, only the children remain. */
export function Place({ place, children }: PlaceProps) {
  const goTo = useContext(GoToLine);
  if (goTo === null || place == null) return <>{children}</>;
  const [line, file] = typeof place === "number" ? [place] : [lineOf(place), fileOf(place)];
  return (
    <button type="button" class="quiet place" title={`Go to line ${line}`} onClick={() => goTo(line, file)}>
      {children ?? `line ${line}`}
    </button>
  );
}

/** The file of a place such as `tell.ts:12`. */
export function fileOf(place: string | null | undefined): string | undefined {
  return place?.replace(/:\d+$/, "");
}

/** The line of a place such as `tell.ts:12`. */
export function lineOf(place: string): number {
  return Number(place.split(":").at(-1));
}
