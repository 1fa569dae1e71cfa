/** Eventual consistency: each key is written once, and read only in the final reads. */

export { default, finalReads } from "./register.mjs";

export const generate = (_random, { index }) => ({ method: "PUT", path: `/keys/${index}`, body: { value: index } });
