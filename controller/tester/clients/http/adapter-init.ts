/** What the built-in adapter learns from `init`. */

import { clientNodesOf, type RunSettings } from "../../plan/settings.ts";
import { overdueUsOf } from "./open-response.ts";

/** `isBackend`: the node has no clients, and so need not listen. For `overdueMs`, see `overdueUsOf`. */
export type AdapterInit = { readonly isBackend: boolean; readonly overdueMs: number };

/** The further fields of a node's `init`; `undefined` unless it is an HTTP server. */
export function adapterInitOf(settings: RunSettings, node: string): AdapterInit | undefined {
  if (settings.workload.http === undefined) return undefined;
  return { isBackend: !clientNodesOf(settings).includes(node), overdueMs: overdueUsOf(settings) / 1_000 };
}
