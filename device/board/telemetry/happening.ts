/** The events that a board records and publishes. */

import type { ReplicaEvent } from "../../replica/host.ts";

/** An event on a board. Commits are so frequent that only some of them are recorded. */
export type Happening =
  | { readonly kind: "replica"; readonly event: ReplicaEvent }
  | { readonly kind: "process"; readonly state: "started" | "stopping"; readonly version: string }
  /** The board connected to a broker or was disconnected from it. */
  | { readonly kind: "connection"; readonly broker: string; readonly up: boolean }
  /** The supply's voltage was too low within the last few seconds. Repeated each second while that lasts. */
  | { readonly kind: "underVoltage" }
  /**
   * A network interface gained or lost its carrier: a cable was plugged in or pulled. The change was at most `withinUs`
   * before the record's time. Without `withinUs`, this is the interface's first known state.
   */
  | { readonly kind: "carrier"; readonly interface: string; readonly up: boolean; readonly withinUs?: number };
