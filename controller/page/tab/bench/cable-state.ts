/** Describes a cable at one moment of a film. */

import type { Cable } from "../../cluster-view/model.ts";
import { type Film, type FilmOutage, outagesAt, silentAfterUs } from "../../film/film.ts";
import type { LiveBench } from "../live.ts";

/** How a cable is drawn, and the words beside it. */
export type CableNow = Required<Pick<Cable, "look" | "words" | "leaseLeft">>;

/** @param isCut Whether the cable is cut or about to be, including by a request that the user has just made. */
export function cableAt(film: Film, name: string, atUs: number, isCut: boolean, live: LiveBench | null): CableNow {
  const outage = outagesAt(film, atUs).find((each) => each.name === name);
  const leaseLeft = leaseLeftOf(outage, atUs);
  const known = film.summary.cables.findLast(({ cable, fromUs }) => cable === name && fromUs <= atUs);
  if (known === undefined) return { look: isCut ? "cut" : "whole", words: "", leaseLeft };
  const { requested, observed, lastSeenUs } = known;
  const task = live?.request.value?.task;
  const words = task?.cable === name ? (task.to === "pull" ? `pull ${name} now` : `plug ${name} in`) : "";
  const unseenUs = lastSeenUs === null ? 0 : atUs - lastSeenUs;
  if (unseenUs >= silentAfterUs) {
    return { look: "unobserved", words: words || `not seen for ${Math.floor(unseenUs / 1_000_000)} s`, leaseLeft };
  }
  if (observed !== "cut") return { look: isCut ? "opening" : "whole", words, leaseLeft: null };
  const isHeldOpen = isCut && requested === "cut" && live?.opened.pulledByHand.includes(name) !== true;
  return { look: isHeldOpen ? "cut" : "pulled", words, leaseLeft };
}

function leaseLeftOf(outage: FilmOutage | undefined, atUs: number): number | null {
  if (outage === undefined || outage.leaseEndsUs === null) return null;
  return Math.max(0, (outage.leaseEndsUs - atUs) / (outage.leaseEndsUs - outage.fromUs));
}
