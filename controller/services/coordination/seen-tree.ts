/** Derives the tree from the messages between boards. */

import type { PeerMessage } from "../../../device/transport/protocol.ts";
import type { SessionEvent, TreeEvent } from "../../../sim/services/coordination/events.ts";
import { TreeRecorder } from "../../../sim/services/coordination/tree-recorder.ts";
import { SeenLog } from "../seen-log.ts";

/**
 * The controller of a real bench derives the tree from the entries in the boards' messages. It has missed the entry `index`, or
 * has recorded as much as it may, so what this entry and later ones changed is unknown.
 */
export type TreeLostEvent = { readonly atUs: number; readonly kind: "treeLost"; readonly index: number };

export type SeenTreeSettings = {
  readonly nowUs: () => number;
  readonly emit: (event: TreeEvent | SessionEvent | TreeLostEvent) => void;
  /** When the events are longer than this, in characters of JSON, the tree counts as lost. */
  readonly lengthMax: number;
};

/** Returns the receiver of the messages. */
export function watchTree({ nowUs, emit, lengthMax }: SeenTreeSettings): (message: PeerMessage) => void {
  // All changes of an entry have the same time: that of the present message.
  let atUs = 0;
  let length = 0;
  const recorder = new TreeRecorder(
    () => atUs,
    (event) => {
      length += JSON.stringify(event).length;
      emit(event);
    },
  );
  const log = new SeenLog({
    applied(machines, index, applied) {
      recorder.applied(machines, index, applied);
      return length <= lengthMax;
    },
    lost: (index) => emit({ atUs, kind: "treeLost", index }),
  });
  return (message) => {
    atUs = nowUs();
    log.add(message, atUs);
  };
}
