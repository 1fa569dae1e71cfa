/** What the views of rows keep between frames. */

import { useMemo } from "preact/hooks";
import type { Film } from "../../film/film.ts";
import type { Player } from "../player.ts";
import { readTheme, type Theme } from "../theme.ts";
import { disconnectionsOf } from "./disconnections.ts";
import { boardsOf } from "./layout.ts";

/** The boards of a run in the order of their rows, and the disconnections between them. */
export function useDisconnections({ bench, summary }: Film) {
  const boards = useMemo(() => boardsOf(bench), [bench]);
  return {
    boards,
    disconnections: useMemo(() => disconnectionsOf(bench, boards, summary.outages), [bench, boards, summary]),
  };
}

export function useTheme({ ui }: Player): Theme {
  return useMemo(() => readTheme(document.documentElement), [ui.theme.value]);
}
