/** The legend, and what each key does. */

import { CableShape } from "../../cluster-view/cable.tsx";
import { pulledOut } from "../../cluster-view/cabling.ts";
import { along, type Curve } from "../../cluster-view/geometry.ts";
import { hasLogs, hasRoles } from "../branch.ts";
import type { RunProps } from "../props.ts";
import { Dialog } from "./dialog.tsx";

const raftMarks = [
  ["follows", "A thin line: the board follows the leader of the term with this colour."],
  ["leads", "A thick bar: it leads, and reaches a majority of the boards."],
  ["believes", "A hatched bar: it believes that it leads, but reaches no majority."],
  ["asks", "Dots after a question mark: it asks for votes."],
  ["commit", "A number on a bar: the leader has committed this entry."],
  ["fetch", "With pull, a dot on a follower's line: it sends the leader a fetch. Zoom in for the answer."],
  ["parked", "A thin line along a bar: the leader has parked a fetch, until it has news for its sender."],
] as const;
const marks = [
  ["cut", "A red slit: no message passes between the rows beside it."],
  ["lost", "A hollow red box among the answers: the change was acknowledged, and is lost."],
] as const;
const actMarks = [
  ["dropped", "A thick red line that ends in a cross: you have dropped this message."],
  ["late", "A thick slanted arrow: you have delayed this message."],
] as const;

const cables = [
  ["opening", null, "It still carries data: its cut was only requested, or is one-way."],
  ["cut", 0.7, "It is cut, and heals by itself when the ring has run out."],
  ["pulled", null, "It is out until a person plugs it in."],
  ["unobserved", null, "Nothing shows its state any more."],
] as const;
const [from, to] = [
  { x: 20, y: 32 },
  { x: 124, y: 32 },
];
const curve: Curve = [from, along(from, to, 1 / 3), along(from, to, 2 / 3), to];

const keys = [
  ["space", "play or pause"],
  ["← →", "previous or next event; with shift, only elections and faults"],
  ["e", "what led to the last answer; again: to the one before; with shift: to the last election"],
  ["Esc", "close a board's menu; show everything again"],
  ["− +", "slower, faster"],
  ["v", "the cluster view alone, or beside the timeline"],
  ["/", "find messages: vote term=3 to=pi-2"],
  ["p", "large type for a projector"],
  ["drag", "the timeline: move through time"],
  ["wheel", "zoom; with shift, move through time"],
] as const;
const logKeys = [["l", "logs and values, or messages"]] as const;
const actKeys = [
  ["1 … 9", "select a board"],
  ["c k z o d", "cut its cable, kill it, pause it, switch it off, slow its disk"],
  ["t m", "make it time out now; make it lead: the leader hands over"],
  ["s", "separate it from the others: shows the cables, and cuts them when pressed again"],
  ["h", "heal everything"],
  ["w", "go to your client's value; Enter writes it, Esc leaves the field"],
  ["b", "next branch"],
] as const;

/** It has only what applies to the run: a recording cannot be changed, and a user's nodes may have no roles. */
export function Legend({ player, branch }: RunProps) {
  const [isRaft, canAct] = [hasRoles(branch), !player.isRecorded.value];
  const shownMarks = [...(isRaft ? raftMarks : []), ...marks, ...(canAct ? actMarks : [])];
  const shownKeys = [...keys, ...(hasLogs(branch) ? logKeys : []), ...(canAct ? actKeys : [])];
  return (
    <Dialog player={player} name="legend" title="Legend and keys">
      <p>{isRaft && "Colour shows the term. "}Red shows a cut. Everything else is shown by shape.</p>
      <h3>The cluster view: the present</h3>
      {isRaft && (
        <p>
          A board shows its term in a circle, its latest value, and the end of its log. A dashed entry is not committed
          yet. The leader's name is on a band of colour. The ring around a board's term is its election timer. A pale
          ring runs to the latest possible deadline, because a real board has not reported its own.
        </p>
      )}
      <p>
        A board without power is dark. A filled message is a request, and a hollow one a reply. At a red cross, it is
        lost. Each group of a split has a grey background.
      </p>
      <ul class="marks">
        {cables.map(([look, leaseLeft, text]) => (
          <li key={look}>
            <svg class={`cable ${look}`} width={128} height={40} aria-hidden="true">
              <CableShape curve={curve} loose={pulledOut(curve)} plugs={1} look={look} leaseLeft={leaseLeft} />
            </svg>{" "}
            {text}
          </li>
        ))}
      </ul>
      <h3>The timeline: the past</h3>
      <ul class="marks">
        {shownMarks.map(([kind, text]) => (
          <li key={kind}>
            <span class={`mark ${kind}`} /> {text}
          </li>
        ))}
      </ul>
      <dl>
        {shownKeys.map(([key, text]) => (
          <div key={key}>
            <dt>{key}</dt>
            <dd>{text}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  );
}
