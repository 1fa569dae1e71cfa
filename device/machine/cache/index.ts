/** The machine `cache`: the part that its gateway and the simulator use. */

export { answerLifeMs, CacheMachine, type Contents, outOfOrder } from "./cache.ts";
export { type CacheEntry, countMax, databaseCount, jumpMaxMs, type Operation } from "./entry.ts";
export { Hash } from "./hash.ts";
export { type Answer, bytesOf, type Database, heapBytesPerKey, Item, overheadBytes } from "./item.ts";
export { answerOperations, fieldOperations, itemOperations, type Part, pack, touchOperations } from "./operations.ts";
export { type CacheRules, cacheRules } from "./rules.ts";
