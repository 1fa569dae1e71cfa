/** For the parts of a chronicle that still change while its run continues. */

/** A value whose fields may be changed. */
export type Draft<Value> = { -readonly [Field in keyof Value]: Value[Field] };

/** Removes items from a list in place. */
export function removeWhere<Item>(items: Item[], isOver: (item: Item) => boolean): void {
  let kept = 0;
  for (const item of items) {
    if (isOver(item)) continue;
    items[kept] = item;
    kept += 1;
  }
  items.length = kept;
}
