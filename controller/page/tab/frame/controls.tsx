/** The playback controls: play, pause, step, speed, and switching branches. */

import type { Player } from "../player.ts";
import { formatSpeed } from "../time.ts";

export function Controls({ player }: { readonly player: Player }) {
  const isPlaying = player.isPlaying.value;
  const branches = player.branches.value.length;
  const isPresent = player.live?.isPresent.value;
  return (
    <div class="controls">
      <button type="button" aria-label="Previous event" onClick={() => player.step(-1)}>
        <Icon path="M4 3v10M13 3v10L6 8z" />
      </button>
      <button
        type="button"
        class="play"
        aria-label={isPlaying ? "Pause" : "Play"}
        onClick={() => {
          player.isPlaying.value = !isPlaying;
        }}
      >
        <Icon path={isPlaying ? "M4 3h2v10H4zM10 3h2v10h-2z" : "M4 2v12l9-6z"} />
      </button>
      <button type="button" aria-label="Next event" onClick={() => player.step(1)}>
        <Icon path="M12 3v10M3 3v10l7-5z" />
      </button>
      <p>
        {isPresent === true ? "as it happens" : <Speed player={player} />}
        {isPresent === false && (
          <button type="button" class="quiet" onClick={() => player.showPresent()}>
            back to now
          </button>
        )}
        {branches > 1 && (
          <button type="button" class="quiet" title="Key b" onClick={() => player.nextBranch()}>
            next of {branches} branches
          </button>
        )}
      </p>
    </div>
  );
}

function Speed({ player }: { readonly player: Player }) {
  return (
    <>
      <button type="button" class="quiet" aria-label="Slower" onClick={() => player.faster(1 / 2)}>
        −
      </button>{" "}
      {formatSpeed(player.speed.value)}{" "}
      <button type="button" class="quiet" aria-label="Faster" onClick={() => player.faster(2)}>
        +
      </button>
    </>
  );
}

function Icon({ path }: { readonly path: string }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={path} />
    </svg>
  );
}
