/** How the boards of `--with` are set up and started, whether they are simulated or real. */

import { type CacheSettings, cacheDefaults } from "../../../../device/gateway/redis/settings.ts";

/** No acknowledged write is lost, and no key is evicted. */
export const redisSettings: CacheSettings = {
  ...cacheDefaults,
  mode: "majority",
  eviction: "noeviction",
  maxmemoryMegabytes: 512,
};

/** These services start only at their first request. For Kafka, this is ApiVersions in version 0, without a client id. */
export const firstRequests: { readonly redis: Uint8Array; readonly kafka: Uint8Array } = {
  redis: new TextEncoder().encode("PING\r\n"),
  kafka: Uint8Array.of(0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 0, 0xff, 0xff),
};
