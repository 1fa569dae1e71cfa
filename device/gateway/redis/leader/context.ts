/** What all parts of the cache's gateway share. */

import { CacheMachine } from "../../../machine/cache/index.ts";
import type { GatewayHost } from "../../gateway.ts";
import type { CacheObserver } from "../observer.ts";
import type { RedisRules } from "../rules.ts";
import type { CacheSettings } from "../settings.ts";

/** The board, the settings and the rules of one gateway. */
export type Context = {
  readonly host: GatewayHost;
  readonly settings: CacheSettings;
  readonly rules: RedisRules;
  readonly observer: CacheObserver | undefined;
  /** Campaigns call more often than real boards, and simulated experiments never. */
  readonly entriesPerRollCall?: number;
};

/** This board's machine; an empty one while its disk is being read. */
export function machineOf({ host }: Context): CacheMachine {
  const machine = host.machine("cache");
  return machine instanceof CacheMachine ? machine : new CacheMachine();
}

/** The timeout of the session that holds this board's node. */
export function sessionUsOf({ host, settings }: Context): number {
  return (
    1_000 * (settings.sessionMs ?? Math.max(1_000, Math.ceil((1.5 * host.cluster().electionTimeoutMaxUs) / 1_000)))
  );
}
