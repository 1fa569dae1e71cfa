/** A client's copy of a rack's folder, as a student gets it: `bench.yaml`, and the keys of that client alone. */

import { existsSync } from "node:fs";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { orElse } from "../../base/file-system.ts";
import { clientWithKeys } from "../keys/client-with-keys.ts";

/** The client that has this folder of keys; `null` if the folder has the controller's key, or no client's. */
export function clientOfCopy(keys: string, bench: Bench): string | null {
  if (existsSync(keyFiles(keys, controllerName).privateKey)) return null;
  const name = orElse(() => clientWithKeys(keys, bench), controllerName);
  return name === controllerName ? null : name;
}
