/** Opens the page for a live bench. Only such pages load this and `live.ts`. */

import type { OpenedBench } from "../film/opened.ts";
import { LiveBench } from "./live.ts";
import type { Player } from "./player.ts";
import { servicePanels } from "./services/panels.ts";

/** Shows a live bench, and keeps the page up to date with it. */
export function followBench(player: Player, opened: OpenedBench): void {
  const { bench, experiment } = opened;
  const run = { bench, experiment, seed: 0, mutant: null, acts: [] };
  player.showView("bench");
  player.speed.value = 1_000_000;
  player.isPlaying.value = true;
  let fromUs = 0;
  const live = new LiveBench(opened, servicePanels, () => {
    const { film } = live;
    if (player.branch.value?.film !== film) {
      player.branches.value = [{ run, film }];
      player.nowUs.value = film.summary.endUs;
    }
    if (film.fromUs > fromUs) {
      // The film's start was dropped: the shown moment may be gone, and the explained messages have new row numbers.
      player.endExplanation();
      player.pan(0);
      fromUs = film.fromUs;
    }
    player.revision.value += 1;
  });
  player.live = live;
}
