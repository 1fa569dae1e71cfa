/** A client of Adrift, through its normal client library. */

import { connect } from "../../../device/mqtt/client.ts";
import type { LoadClient, LoadTarget } from "./load-client.ts";

const deadlineMs = 15_000;

/** Connects to all brokers. */
export async function connectToAdrift(target: Extract<LoadTarget, { kind: "adrift" }>): Promise<LoadClient> {
  const { cluster, brokers, inFlightMax } = target;
  const client = await connect({ cluster, brokers, inFlightMax, deadlineMs });
  return {
    async write(key, value) {
      await client.write(key, value);
      return client.answeredBy() ?? "";
    },
    async read(key) {
      const value = await client.read(key);
      if (value !== null && typeof value !== "string") throw new Error(`${key} is not a string.`);
      return value;
    },
    close: () => client.close(),
  };
}
