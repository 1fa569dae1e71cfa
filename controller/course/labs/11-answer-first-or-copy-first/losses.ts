/** Lab 11: which losses the shop cannot afford. */

import { count, grouped } from "../../../base/words.ts";
import type { Write } from "../../types.ts";

type Writes = readonly Pick<Write, "key">[];

const lostMax = 20;

/** Judges the number of lost writes that `leader` had answered. */
export function tooManyLost(lost: Writes, leader: string): string | null {
  if (lost.length <= lostMax) return null;
  return `${grouped(lost.length)} answered writes are gone: only ${leader} had them. The shop can afford to lose ${lostMax}.`;
}

/** Judges the orders among them. */
export function ordersLost(lost: Writes, leader: string): string | null {
  const orders = ordersIn(lost);
  if (orders === 0) return null;
  return `${count(orders, "answered order")} ${orders === 1 ? "is" : "are"} gone: ${leader} did not wait for a copy.`;
}

/** The number of orders among these writes. */
export function ordersIn(writes: Writes): number {
  return writes.filter(({ key }) => key === "orders").length;
}
