/** The addresses that name no run. */

export const links = {
  start: "#start",
  /** The first screen, scrolled to the course. */
  chapters: "#chapters",
  gallery: "#gallery",
  /** A bench without faults, which plays at once. */
  play: "#play",
  /** The run that the page contains. */
  kept: "#kept",
  /** An election after a cut, explained. */
  election: "#election",
} as const;

/** What the page can show instead of a run. */
export type ScreenName = "start" | "gallery" | "story";

/** A live bench occupies the page's player, so its server has the first screen in a file of its own. */
export const startFile = "start.html";

/** The address of a story's step. Steps count from 1. */
export function storyLink(id: string, step: number | "end" = 1): string {
  return `#story/${id}/${step}`;
}
