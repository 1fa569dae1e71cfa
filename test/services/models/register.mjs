/** Linearizable registers. Each gets eight requests, so that requests collide, and later writes do not hide a loss. */

export default {
  initial: null,
  step(value, { method, body }) {
    if (method === "PUT") return { state: body.value, output: { status: 204 } };
    return { state: value, output: { status: 200, body: { value } } };
  },
  partition: ({ path }) => path,
};

export function generate(random, { index }) {
  const path = `/keys/${Math.floor(index / 8)}`;
  return random.chance(1, 2) ? { method: "PUT", path, body: { value: index } } : { method: "GET", path };
}

export function finalReads(calls) {
  const paths = new Set(calls.map(({ input }) => input.path));
  return Array.from(paths, (path) => ({ method: "GET", path }));
}
