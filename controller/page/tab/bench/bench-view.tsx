/**
 * The cluster view of the player's run, with cables to cut and a menu at each board. Each render derives the panels, cables
 * and messages from the film at the player's current time. A message takes about half a millisecond and a timeout hundreds,
 * so no single speed shows both. The view therefore sets `player.pace`, which slows the run while a message that matters is
 * in flight, such as a vote.
 *
 * Slow motion slows the clock of the whole picture, so such a message arrives before its effect appears. It is off beside
 * the timeline, in a service's own view, at the present moment of a live bench, and when a flight would last less than
 * 300 ms.
 *
 * For example, the cluster view by itself plays 62.5 ms of the run per second, and a vote request then travels for 1.44 s of
 * real time. At twice that speed it takes 0.72 s. At eight times it would take 0.18 s, so the run plays evenly instead.
 */

import { useLayoutEffect } from "preact/hooks";
import { listed } from "../../../base/words.ts";
import { splitsByBrokers } from "../../../experiment/acts.ts";
import { type Action, ClusterView } from "../../cluster-view/cluster-view.tsx";
import { type Cable, isOut, type Machine } from "../../cluster-view/model.ts";
import { type Film, outagesAt } from "../../film/film.ts";
import type { Player } from "../player.ts";
import type { RunProps } from "../props.ts";
import { BoardMenu } from "../sandbox/board-menu.tsx";
import { withheldAt, withheldSidesAt } from "../sandbox/split.ts";
import type { serviceAt } from "../services/shown-service.ts";
import { useSize } from "../size.ts";
import type { View } from "../ui-state.ts";
import { boardAt } from "./board-state.ts";
import { cableAt } from "./cable-state.ts";
import { directLine, filmWiring } from "./film-view.ts";
import type { PanelPart } from "./raft-panel.ts";
import { runPanels } from "./run-panels.ts";
import { messagesAt, slowedUs, stretchUsOf } from "./traffic.ts";

/**
 * The duration of a message's flight in slow motion, for each view. It is given in run time and divided by the player's speed,
 * so that the speed control also affects slow motion. 0 turns slow motion off, so that the timeline moves evenly.
 */
const flightsLikeUs = { bench: 90_000, logs: 250_000, messages: 0, both: 0 } as const;
const flightsMs = { min: 300, max: 4_000 } as const;
const waysMax = 8;
const narrowBelow = 720;
const partsBeside = ["roles", "terms", "timers", "votes"] as const;

type BenchViewProps = RunProps & {
  /** What the boards' panels show. Default: all that the run records. */
  readonly parts?: readonly PanelPart[];
  /** What stands beside the cluster view. */
  readonly view?: View;
  /** Lets the run's service supply the cluster view. Its code is not part of the first load. */
  readonly supply?: typeof serviceAt | undefined;
  /** Limits what can be clicked, for a task of the course, which has its own sentence. */
  readonly allows?: "cables" | "nothing";
};

export function BenchView({ player, branch, parts, supply, view = "bench", allows }: BenchViewProps) {
  const [element, { width }] = useSize<HTMLDivElement>();
  const { live, acts, ui } = player;
  const { film } = branch;
  const nowUs = player.nowUs.value;
  const flightMs = Math.min(flightsMs.max, (1_000 * flightsLikeUs[view]) / player.speed.value);
  const service = supply?.(branch, nowUs, stretchUsOf(player, film));
  const isPaced = !service && flightMs >= flightsMs.min && live?.isPresent.value !== true;
  useLayoutEffect(() => {
    player.pace = isPaced ? (frame) => slowedUs(film, frame, flightMs) : null;
    return () => {
      player.pace = null;
    };
  });
  const hasUser = !player.isRecorded.value;
  const isNarrow = width < narrowBelow;
  const panels = runPanels(film, nowUs, {
    parts: view === "bench" ? parts : partsBeside,
    isNarrow,
    hasUser: hasUser && !allows,
  });
  // The sandbox's benches and the course's tasks are not about brokers.
  const wiring =
    service?.wiring ??
    filmWiring(film, nowUs, panels, live !== null || (parts === undefined && !splitsByBrokers(film.bench)));
  const outages = outagesAt(film, nowUs);
  const ofSplit = wiring.cables.filter((cable) => isOut(cable) && outages.every(({ name }) => name !== cable.name));
  const { cut = [], plugIn = [] } = ui.planned.value ?? {};
  const cables = [...wiring.cables, ...directLine(branch, nowUs)].map((cable): Cable => {
    const { name, look } = cable;
    if (look === "thin" || look === "opening" || ofSplit.includes(cable)) return cable;
    const isPlanned = cut.includes(name) || plugIn.includes(name);
    return { ...cable, isPlanned, ...cableAt(film, name, nowUs, acts.cutCables.value.has(name), live) };
  });
  const selected = ui.selected.value;
  const advice =
    ofSplit.length > 0 ? "Click the cut to heal the split." : "Click a cable to cut it, or a board for its menu.";
  const click = live?.opened.refusal == null ? advice : "";
  const dial = !isNarrow && panels[0]?.dial ? "The number is a board's term, and the ring its timer. " : "";
  const legend = service ? `${service.legend} ` : dial;
  return (
    <div class="bench" ref={element}>
      <ClusterView
        data={{ ...wiring, cables, messages: service?.messages ?? messagesAt(player, film, nowUs, panels, isPaced) }}
        {...(hasUser &&
          allows !== "nothing" && {
            marked: selected === null ? [] : [selected],
            popup:
              selected === null
                ? null
                : { at: selected, content: <BoardMenu {...{ player, branch }} name={selected} /> },
            cableAction: (cable) =>
              ofSplit.some(({ name }) => name === cable.name) ? splitAction(player) : cableAction(player, cable),
            panelAction: (panel) => (panel.kind === "board" && !allows ? boardAction({ player, branch }, panel) : null),
          })}
      />
      {!allows && (withheldNote(film, nowUs) ?? <p>{`${legend}${hasUser ? click : ""}`}</p>)}
    </div>
  );
}

function cableAction({ acts, live }: Player, { name }: Cable): Action {
  const verb = acts.cutCables.value.has(name) ? "Plug in" : "Cut";
  return {
    label: live?.request.value?.task?.cable === name ? `Leave cable ${name} as it is` : `${verb} cable ${name}`,
    isDisabled: acts.refusalOf("cut", name) !== null,
    run: () => acts.toggleCable(name),
    onPoint: (isPointing) => acts.pointAt(isPointing ? name : null),
  };
}

function splitAction({ acts, isPlaying }: Player): Action {
  return {
    label: "Heal the split",
    run() {
      acts.perform("healAll", "");
      isPlaying.value = true;
    },
  };
}

function boardAction({ player: { ui, nowUs }, branch: { film } }: RunProps, { name }: Machine): Action {
  const { words, inRaft, term } = boardAt(film, film.placeOf(name), nowUs.value);
  return {
    // The words on the panel include its timer, which changes too fast to be read aloud.
    label: `${name} ${words}${inRaft === null ? "" : `; in Raft, it ${inRaft}`}${term === 0 ? "" : `, term ${term}`}`,
    run() {
      ui.selected.value = ui.selected.value === name ? null : name;
    },
  };
}

/** No cable can show that only some boards' messages are lost. */
function withheldNote(film: Film, nowUs: number) {
  const withheld = withheldAt(film, nowUs);
  if (withheld.length === 0 || withheldSidesAt(film, nowUs).length > 0) return null;
  const ways = withheld.flatMap((way) => {
    const [from = "", to = ""] = way.split(">");
    if (!withheld.includes(`${to}>${from}`)) return [`from ${from} to ${to}`];
    return from < to ? [`between ${from} and ${to}`] : [];
  });
  return (
    <p class="withheld">Messages are lost {ways.length > waysMax ? `on ${ways.length} connections` : listed(ways)}.</p>
  );
}
