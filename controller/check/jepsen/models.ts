/** The models of `adrift check --model`. */

import { casRegister, keyValue, mutex } from "./linearizable.ts";
import type { Model } from "./model.ts";

/** All models, in the order in which messages list them. */
export const models: readonly Model[] = [casRegister, mutex, keyValue];
