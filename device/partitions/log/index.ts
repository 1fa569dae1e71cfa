/** One replica's log on a disk. */

export * from "./log.ts";
