/** Lab 15: nodes that stamp their messages with the learner's clock. */

import type { Program } from "../../../../device/node/index.ts";
import { hostOf } from "../../../../sim/nodes/node-host.ts";
import { sendOffers } from "../../play/exchanges.ts";
import type { Rules } from "../../play/rules.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import type { Narrate } from "../../search/scenario.ts";
import type { Play } from "../../trace/play.ts";
import { lined } from "../../trace/recording.ts";
import type { StampedEvent } from "./clock-runs.ts";
import { type ClockName, Clocks, stampText } from "./clocks.ts";

/** The rules of one run. `given` is the number of all nodes, of which only `ids` act. */
export function clockRules(
  learner: Learner,
  name: ClockName,
  { ids, given }: Omit<Play, "moves">,
  narrate?: Narrate,
): Rules {
  const clocks = new Clocks(learner, name, boardsOf(Number(given)));
  const sendings: StampedEvent[] = [];
  narrate?.({ text: `There are ${given} nodes. The others do nothing.`, place: null });
  const program: Program = (node) => {
    clocks.start(node.id);
    function stamp(sent?: StampedEvent): StampedEvent {
      const stamped = clocks.stamp(node.id, sent);
      node.save({ timestamp: stamped.stamp });
      narrate?.({ text: `${node.id} gives this event the timestamp ${stampText(stamped.stamp)}.`, place: null });
      return stamped;
    }
    return {
      send({ to }) {
        const sent = stamp();
        node.send(to, { type: "message", id: sendings.push(sent), timestamp: sent.stamp });
      },
      message: ({ id }) => void stamp(sendings[id - 1]),
    };
  };
  return {
    start: hostOf(program),
    client: "person",
    panelOf: (world, id) => lined("latest timestamp", stampText(Object(world.savedBy(id)).timestamp ?? "none")),
    labelOf: ({ type, to, timestamp }) => (type === "send" ? `send to ${to}` : stampText(timestamp)),
    inOwnWords: ({ id: _id, ...body }) => body,
    requestsAt: (node) => sendOffers(node, ids),
    allows: () => false,
    judge: () => clocks.judge(),
  };
}
