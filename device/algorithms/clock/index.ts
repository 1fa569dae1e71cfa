/** Clocks that order events. */

export { asNode, type Clock } from "./clock.ts";
export { type HybridStamp, hybridClock, isEarlier } from "./hybrid.ts";
export { lamportClock } from "./lamport.ts";
export { isBefore, type Vector, vectorClock } from "./vector.ts";
export { wallClock } from "./wall.ts";
