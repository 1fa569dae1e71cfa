/** Continues a story's run with the reader's actions, in the labs' playground. Each event gives a frame. */

import { hostOf } from "../../../../sim/nodes/node-host.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import { Playground } from "../../../course/play/playground.ts";
import type { Action } from "../../../course/trace/play.ts";
import type { Trace } from "../../../course/trace/trace.ts";
import type { Clip, Frame } from "./frames.ts";
import type { Drawn, Handover } from "./handover.ts";
import { boardsOf, cablesOf, heldShare, lookOf, rowsOf } from "./pictures.ts";

/** More messages would hide the cables. */
const heldMax = 6;

/** The run after `actions`, and the frames of the last one. */
export function playFrom(
  first: Frame,
  handover: Handover,
  actions: readonly Action[],
): { readonly trace: Trace; readonly clip: Clip } {
  const { settings, play, sent } = handover;
  const { ids, program, byHand } = settings;
  const playground = new Playground(
    { ...byHand.rules(), start: hostOf(program), labelOf: (body) => lookOf(settings, body).label },
    play,
  );
  const { world, recording } = playground;
  const past = handover.past.copy();
  const open = new Map<Flight, Drawn>();
  for (const event of world.log) {
    const drawn = event.kind === "message" && sent.get(recording.tape.messageIds.of(event.message));
    if (drawn) open.set(event, drawn);
  }
  let [frame, read] = [first, world.log.length];

  function nextFrame(action?: Action): Frame {
    const move = frame.move + 1;
    if (action?.kind === "crash" || action?.kind === "timer") past.mark({ row: action.node, look: action.kind });
    for (const event of world.log.slice(read)) {
      read += 1;
      if (event.kind !== "message") continue;
      const { src, dest } = event.message;
      // The script's ids are positive.
      if (src !== dest && ids.includes(src) && ids.includes(dest)) open.set(event, { id: -read, sentMove: move });
    }
    const all = Array.from(open, ([flight, drawn]) => {
      const { src: from, dest: to, body } = flight.message;
      // A message leaves at the end of its move, so it moves or meets a cut in the next one.
      const hasEnded = (flight.arrivedUs !== null || flight.lost !== null) && drawn.sentMove < move;
      if (hasEnded) open.delete(flight);
      const fate = hasEnded ? { progress: 1, ...(flight.lost && { loss: "lost" }) } : { progress: heldShare };
      return { ...lookOf(settings, body), ...drawn, from, to, ...fate };
    }).filter(({ sentMove }) => sentMove < move);
    const messages = all.filter(({ progress }, at) => progress === 1 || at >= all.length - heldMax);
    const cuts = new Set(recording.cuts);
    const wiring = { machines: boardsOf(settings, world, frame.machines), cables: cablesOf(settings, cuts) };
    frame = { ...wiring, messages, move, calls: [], past: past.add(messages, rowsOf(settings, world, cuts)) };
    return frame;
  }

  if (playground.problem !== null) return { trace: playground.end(), clip: [first] };
  let clip: [Frame, ...Frame[]] = [nextFrame()];
  for (const action of actions) {
    clip = [{ ...frame, messages: frame.messages.filter(({ progress }) => progress < 1) }];
    playground.take(action, (event) => clip.push(nextFrame(event)));
    if ([...open.values()].some(({ sentMove }) => sentMove === frame.move)) clip.push(nextFrame());
  }
  return { trace: playground.end(), clip };
}
