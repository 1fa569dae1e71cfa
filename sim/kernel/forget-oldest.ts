/** Removes the oldest entries until `kept` remain, so that the memory of a long run is bounded. */
export function forgetOldest<Key>(map: Map<Key, unknown>, kept: number): void {
  if (map.size <= kept) return;
  for (const key of map.keys()) {
    map.delete(key);
    if (map.size <= kept) return;
  }
}
