/** The model `mutex`: a lock that is free at first. As in Knossos, any process may release it. */

import { countOf } from "../explain.ts";
import { countBelow } from "../linearizability/sorted.ts";
import type { JepsenOperation } from "./event.ts";
import { linearizableModel } from "./linearizable.ts";
import type { Finding, Model } from "./model.ts";

const searched = linearizableModel("mutex", ["acquire", "release"], {
  acquire: () => ({ op: "cas", value: [null, true], result: true }),
  release: () => ({ op: "cas", value: [true, null], result: true }),
});

/**
 * Counts before it searches. With releases of unknown outcome, the smallest contradiction may be most of the history,
 * which two numbers explain better.
 */
export const mutex: Model = {
  name: searched.name,
  fits: searched.fits,
  check: (operations, options) =>
    (searched.fits(operations) ? secondHolder(operations) : null) ?? searched.check(operations, options),
};

/** Finds the first moment with two more acknowledged acquires than possible releases. */
function secondHolder(operations: readonly JepsenOperation[]): Finding | null {
  const releases = operations.filter(({ f, outcome }) => f === "release" && outcome !== "fail");
  const releasePositions = releases.map(({ invokePosition }) => invokePosition);
  const acquires = operations
    .filter(({ f, outcome }) => f === "acquire" && outcome === "ok")
    .sort((a, b) => (a.completePosition ?? 0) - (b.completePosition ?? 0));
  for (const [before, acquire] of acquires.entries()) {
    const released = countBelow(releasePositions, acquire.completePosition ?? 0);
    if (before <= released) continue;
    const reason =
      `The lock was granted while it was held: by line ${acquire.completeLine}, ${before + 1} acquires had succeeded, ` +
      `but at most ${countOf(released, "release")} can have taken effect.`;
    return { name: "linearizable", verdict: "invalid", reason, operations: acquires.slice(before - 1, before + 1) };
  }
  return null;
}
