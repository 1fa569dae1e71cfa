/** Fields of JSON documents that have a new name, and that programs still read under their former one. */

/** Adds `nobodyListens`, the former name of `noSubscriber`, to the counts of lost messages. */
export function withFormerLosses<Losses extends { readonly noSubscriber: number }>(losses: Losses) {
  return { ...losses, nobodyListens: losses.noSubscriber };
}
