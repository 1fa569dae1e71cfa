/** `Promise.all` for work on a run's event queue, which must not wait for the real event loop. */

/** Starts the work for each item, and calls `then` when the last has called its `done`. There must be at least one item. */
export function sideBySide<Item>(
  items: readonly Item[],
  work: (item: Item, done: () => void) => void,
  then: () => void,
): void {
  let open = items.length;
  for (const item of items) {
    work(item, () => {
      open -= 1;
      if (open === 0) then();
    });
  }
}
