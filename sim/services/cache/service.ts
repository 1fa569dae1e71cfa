/** The cache in the simulator. */

import { redis } from "../../../device/gateway/redis/protocol.ts";
import { CacheMachine } from "../../../device/machine/cache/index.ts";
import { portClients, portSettingsOf, portWorkloadOf } from "../port-clients.ts";
import type { SimService } from "../service.ts";
import { tcp } from "../tcp.ts";
import { Campaign, type CampaignSettings, drawCampaign } from "./campaign.ts";
import { CountingClient, type CountingSettings } from "./counting-client.ts";
import type { CacheEvent } from "./events.ts";
import { cacheMutants } from "./mutants.ts";
import { type CacheServiceRules, cacheServiceRules } from "./rules.ts";
import { cacheLeader, SimCache } from "./sim-cache.ts";

/** Redis's port on the boards, with the clients of a campaign or of an experiment. */
export const cache: SimService<"cache", CampaignSettings, CacheServiceRules, CacheEvent> = {
  name: "cache",
  tcp,
  rules: cacheServiceRules,
  mutants: cacheMutants,
  draw(random, hasQuota) {
    const sessionMs = random.pick([1_000, 1_000, 1_500]);
    const settings = drawCampaign(random, hasQuota, sessionMs);
    const { mode, lagMax } = settings.cache;
    const mix = { read: 1, write: 0, cas: 0, append: 0, add: 9, delete: 0 };
    const workload = { kind: "cache", mix, protocols: { redis: { mode, lagMax, sessionMs } } };
    return { settings, timeoutUs: 1_000 * sessionMs, leader: cacheLeader, workload };
  },
  start(world, campaign, rules) {
    const ofPort = portWorkloadOf<CountingSettings>(world, redis);
    const settings = campaign?.cache ?? (ofPort && portSettingsOf(world, redis));
    if (settings === undefined) return [{ createMachine: () => new CacheMachine() }];
    const simulated = new SimCache(world, settings, rules, campaign);
    return [
      simulated,
      campaign && new Campaign(world, campaign, simulated),
      ofPort && portClients(world, (place) => new CountingClient(ofPort, place)),
    ];
  },
};
