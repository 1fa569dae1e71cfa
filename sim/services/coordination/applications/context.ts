import type { Random } from "../../../../device/random.ts";
import type { OperationRecorder } from "../../operation-recorder.ts";
import type { LockBelief, LockChange } from "./lock-belief.ts";
import type { ApplicationSettings } from "./settings.ts";

/** The client for which the recipes of an application run. */
export type ApplicationContext = {
  /** The client's name in histories. */
  readonly name: string;
  /** The name of its lock, election or queue in the tree, and of its key. */
  readonly resource: string;
  readonly settings: ApplicationSettings;
  readonly random: Random;
  /** The client's monotonic clock. */
  readonly nowUs: () => number;
  /** How long it works on one number or item. */
  readonly workUs: number;
  readonly operations: OperationRecorder;
  readonly belief: LockBelief;
  readonly note: (change: LockChange) => void;
  /** Called when the client has written a number or taken an item. */
  readonly succeeded: () => void;
  /** Whether it must release the lock after each number, so that every client soon has its turn. */
  readonly isHurried: () => boolean;
  readonly isStopping: () => boolean;
};
