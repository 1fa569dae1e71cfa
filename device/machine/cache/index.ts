/** The machine `cache`: the part that its gateway and the simulator use. */

export { answerLifeMs, CacheMachine, type Contents, outOfOrder } from "./cache.ts";
export { type CacheEntry, countMax, databaseCount, jumpMaxMs, type Operation, rangesMax } from "./entry.ts";
export { Hash } from "./hash.ts";
export { type Answer, bytesOf, type Database, heapBytesPerKey, Item, overheadBytes } from "./item.ts";
export {
  answerOperations,
  copyOperations,
  fieldOperations,
  itemOperations,
  type Part,
  type Place,
  pack,
  patchOperations,
  type Range,
  touchOperations,
  type Uploaded,
  uploadOperations,
} from "./operations.ts";
export { type CacheRules, cacheRules } from "./rules.ts";
