/** Gift cards that start with a balance of 100, and must never be overdrawn. */

export { finalReads } from "./register.mjs";

export default {
  initial: 100,
  step(balance, { method, body }) {
    if (method === "GET") return { state: balance, output: { status: 200, body: { balance } } };
    if (body.amount > balance) return { state: balance, output: { status: 402 } };
    return { state: balance - body.amount, output: { status: 204 } };
  },
  partition: ({ path }) => path,
};

export function generate(random, { index }) {
  const path = `/cards/${Math.floor(index / 6)}`;
  if (random.chance(1, 4)) return { method: "GET", path };
  return { method: "POST", path, body: { amount: random.between(10, 60) } };
}
