/** Pairs events that name no process. A completion can then be recognised only by its function, key and value. */

import { isList, type Json } from "../../../device/json.ts";
import { isEqual } from "../../../device/machine/json-equal.ts";
import type { JepsenEvent, JepsenOperation } from "./event.ts";

/** The open operations that an event may complete. */
export function completedBy(
  { f, key, value }: Pick<JepsenEvent, "f" | "key" | "value">,
  open: Iterable<JepsenOperation>,
): readonly JepsenOperation[] {
  const alike = [...open].filter((each) => (f === null || f === each.f) && (key === null || key === each.key));
  const same = alike.filter((each) => isFilledIn(each.value, value));
  // The value of a completion may also be an error, or a result such as `true`.
  return same.length > 0 ? same : alike;
}

/** Whether `completed` is `invoked` with a result for each `nil`, as `[:x 1]` is for `[:x nil]`. */
function isFilledIn(invoked: Json, completed: Json): boolean {
  if (invoked === null || completed === null) return true;
  if (!isList(invoked) || !isList(completed)) return isEqual(invoked, completed);
  return invoked.length === completed.length && invoked.every((each, at) => isFilledIn(each, completed[at] ?? null));
}
