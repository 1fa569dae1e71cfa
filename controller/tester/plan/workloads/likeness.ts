/** Compares requests by their words. That only steers the search for a request that fails, and decides no verdict. */

import type { Body } from "../../../../device/node/message.ts";

/** The method, the path and the names of the fields come first, and a large body would add nothing. */
const comparedLength = 300;

export function wordsOf(request: Body): ReadonlySet<string> {
  return new Set(
    JSON.stringify(request)
      .slice(0, comparedLength)
      .match(/\p{L}+/gu),
  );
}

/** The first of these requests that has the words of the example, or else the one that comes closest. */
export function mostLike(example: Body, requests: Iterable<Body>): Body {
  const wanted = wordsOf(example);
  let best = { request: example, distance: Infinity };
  for (const request of requests) {
    const distance = wordsOf(request).symmetricDifference(wanted).size;
    if (distance === 0) return request;
    if (distance < best.distance) best = { request, distance };
  }
  return best.request;
}
