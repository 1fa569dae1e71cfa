/** Counters to which each request must add exactly once. Only the final reads read them. */

export { finalReads } from "./register.mjs";

export default {
  initial: 0,
  step(value, { method, body }) {
    if (method === "POST") return { state: value + body.amount, output: { status: 204 } };
    return { state: value, output: { status: 200, body: { value } } };
  },
  partition: ({ path }) => path,
};

export function generate(random, { index }) {
  return { method: "POST", path: `/counters/${Math.floor(index / 4)}`, body: { amount: random.between(1, 100) } };
}
