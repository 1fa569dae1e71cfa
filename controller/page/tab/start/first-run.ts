/** The run of the first screen: five boards, whose only client is the visitor. */

import { useMemo, useState } from "preact/hooks";
import type { ClusterViewProps } from "../../cluster-view/cluster-view.tsx";
import type { Film } from "../../film/film.ts";
import { usualAddress } from "../address.ts";
import type { Embedded } from "../embedded.ts";
import type { Engine } from "../engine.ts";
import { findRun } from "../found-run.ts";
import { useFrames } from "../frames.ts";
import { Player } from "../player.ts";
import { sandboxSeed } from "../sandbox/split.ts";
import { pacedUs } from "../travel/pace.ts";
import { firstFlights, firstPicture } from "./first-picture.ts";
import { narrate } from "./narration.ts";

type View = ClusterViewProps & { readonly sentence: string };

const firstWrites = [
  { atUs: 700_000, name: "write", target: "x=1" },
  { atUs: 800_000, name: "write", target: "x=2" },
] as const;
/** All boards have committed the first writes by then. */
const startUs = 1_000_000;
const speed = 75_000;
const dullSpeed = 300_000;
const flightMs = 1_300;

/** Separate from the page's player, whose run waits behind the first screen. It lasts as long as the tab. */
let firstPlayer: Player | undefined;

/** Plays the run. `null` until the simulator has answered. Signals are read outside rendering, so only the caller is redrawn. */
export function useFirstRun(engine: Engine, embedded: Embedded): View | null {
  const [view, setView] = useState<View | null>(null);
  const animation = useMemo(() => {
    const tick = (elapsedMs: number): void => {
      firstPlayer ??= startPlayer(engine, embedded);
      firstPlayer.tick(elapsedMs);
      setView(firstPlayer.branch.value && viewOf(firstPlayer, firstPlayer.branch.value.film));
    };
    return { tick };
  }, [engine, embedded]);
  useFrames(animation);
  return view;
}

function startPlayer(engine: Engine, embedded: Embedded): Player {
  const player = new Player(engine);
  const { run } = findRun({ ...usualAddress, bench: "boards-5", experiment: "quiet", seed: sandboxSeed }, embedded);
  player.open({ ...run, acts: firstWrites }, startUs);
  player.speed.value = speed;
  player.isPlaying.value = true;
  player.pace = (frame) => {
    const film = player.branch.value?.film;
    player.speed.value = film !== undefined && narrate(film, frame.nowUs).isDull ? dullSpeed : speed;
    const flights = film === undefined ? [] : firstFlights(film, frame.nowUs, frame.usualToUs);
    const slow = flights.filter(({ isStretched }) => !isStretched);
    return pacedUs(slow, frame, flightMs);
  };
  return player;
}

function viewOf(player: Player, film: Film): View {
  const { acts } = player;
  const nowUs = player.nowUs.value;
  const { sentence, asked } = narrate(film, nowUs);
  const picture = firstPicture(film, nowUs);
  const cut = acts.cutCables.value;
  const cables = picture.cables.map((cable) => {
    if (cut.has(cable.name)) return { ...cable, words: "click to plug in" };
    return cable.name === asked ? { ...cable, words: "click to unplug" } : cable;
  });
  return {
    sentence,
    data: { ...picture, cables },
    cableAction: ({ name }) => ({
      label: `${cut.has(name) ? "Plug in" : "Cut"} cable ${name}`,
      isAsked: name === asked,
      run() {
        acts.toggleCable(name);
        // A write after each cut shows whether the cluster still works.
        if (!cut.has(name)) writeNext(player, film);
      },
    }),
    panelAction: ({ kind }) =>
      kind === "client" ? { label: "you: write the next value", run: () => writeNext(player, film) } : null,
  };
}

/** Does nothing while an earlier write is open, because the laptop shows only one. */
function writeNext({ acts, run, nowUs }: Player, { operations }: Film): void {
  const writes = run?.acts.filter(({ name }) => name === "write") ?? [];
  const ended = [...operations].filter(({ toUs }) => toUs !== null && toUs <= nowUs.value);
  if (ended.length === writes.length) acts.perform("write", `x=${writes.length + 1}`);
}
