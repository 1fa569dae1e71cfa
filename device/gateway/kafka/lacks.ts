/** Finds the requests that Kafka would serve, but the event log does not. A test of a client cannot judge what follows them. */

import type { DecodedRequest, ResponseBody } from "./codec/index.ts";

/** By their keys, the features of the requests that a client sends only if its program asks for them. */
const featuresByKey: ReadonlyMap<number, string> = new Map(
  Object.entries({
    transactions: [24, 25, 26, 28],
    SASL: [17, 36],
    ACLs: [29, 30, 31],
    "partition reassignment": [45, 46],
    "client quotas": [48, 49],
  }).flatMap(([feature, keys]) => keys.map((key) => [key, feature] as const)),
);

/** A client fails by itself, without a trace on the board, unless ApiVersions offers these. */
export const lackedVersions: ResponseBody<"apiVersions">["apis"] = [...featuresByKey.keys()].map((key) => ({
  key,
  first: 0,
  last: 0,
}));

/** The lack as part of a sentence; `null` if there is none, or the frame is malformed. */
export function lackOf(decoded: DecodedRequest): string | null {
  if (decoded.kind === "tooNew") return null;
  if (decoded.kind === "refused") {
    if (decoded.lacked === undefined) return null;
    const { key, version } = decoded.lacked;
    const feature = featuresByKey.get(key);
    return feature === undefined ? `version ${version} of the Kafka request with the key ${key}` : `Kafka ${feature}`;
  }
  const { name, body, version } = decoded.request;
  if (name === "consumerGroupHeartbeat") return "Kafka groups with group.protocol=consumer";
  if (name === "produce" && version < 3) return "a Kafka record format before 2";
  const isTransactional =
    name === "findCoordinator" ? body.keyType === 1 : "transactionalId" in body && body.transactionalId !== null;
  return isTransactional ? "Kafka transactions" : null;
}
