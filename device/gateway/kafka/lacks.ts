/** Finds the requests that Kafka would serve, but the event log does not. A test of a client cannot judge what follows them. */

import { type DecodedRequest, offeredVersions, type ResponseBody } from "./codec/index.ts";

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

/** Clients send these unasked if they are offered, and work without: DescribeCluster, telemetry and DescribeTopicPartitions. */
const optionalKeys = [60, 71, 72, 75];
/** Leaves room for the requests that Kafka will gain. */
const keyCount = 128;

/** A client fails by itself, without a trace on the board, unless ApiVersions offers its request. */
export const lackedVersions: ResponseBody<"apiVersions">["apis"] = Array.from({ length: keyCount }, (_, key) => key)
  .filter((key) => !optionalKeys.includes(key) && !offeredVersions.some((offered) => offered.key === key))
  .map((key) => ({ key, first: 0, last: 0 }));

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
