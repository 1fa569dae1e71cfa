/** The models of `adrift check --model`. */

import { bank } from "./bank.ts";
import { counter } from "./counter.ts";
import { casRegister, keyValue } from "./linearizable.ts";
import type { Model } from "./model.ts";
import { mutex } from "./mutex.ts";
import { set } from "./set.ts";
import { setFull } from "./set-full.ts";
import { totalQueue } from "./total-queue.ts";
import { listAppend, rwRegister } from "./transactions.ts";

/** All models, in the order in which messages list them. */
export const models: readonly Model[] = [
  casRegister,
  mutex,
  keyValue,
  counter,
  set,
  setFull,
  totalQueue,
  bank,
  listAppend,
  rwRegister,
];
