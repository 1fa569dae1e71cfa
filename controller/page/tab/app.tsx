/** The page. */

import { extras } from "./extras.ts";
import { Head } from "./frame/head.tsx";
import { AddressNotice, SimulatorFailure } from "./frame/notice.tsx";
import type { PageProps } from "./props.ts";
import { Sandbox } from "./sandbox/sandbox.tsx";
import { Stage } from "./stage.tsx";
import { Start } from "./start/start.tsx";
import { StoryScreen } from "./stories/loader.tsx";
import { Verdict } from "./verdict.tsx";

export function App({ player, embedded, onOpen }: Omit<PageProps, "branch">) {
  const branch = player.branch.value;
  const failure = player.failure.value;
  const { Dialogs, Comparison, Gallery, WrongAnswer } = extras.value ?? {};
  const beside = player.beside.value;
  // Subscribe to `revision`: the film is mutated in place as it grows.
  void player.revision.value;
  const screen = player.ui.screen.value;
  if (screen !== null && typeof screen === "object") return <AddressNotice {...screen} />;
  const Screen = screen === "gallery" ? Gallery : screen === "story" ? StoryScreen : Start;
  if (screen !== null && Screen !== undefined) return <Screen player={player} embedded={embedded} />;
  if (screen !== null || (branch === null && failure === null)) {
    return (
      <main class="loading">
        <p role="status">{player.ui.hint.value ?? "Loading…"}</p>
      </main>
    );
  }
  return (
    <main class={beside === null ? `page shows-${player.ui.view.value}` : "page comparison"}>
      {failure !== null && <SimulatorFailure reason={failure} />}
      {branch !== null &&
        (beside !== null && Comparison !== undefined ? (
          <Comparison player={player} embedded={embedded} runs={[branch, beside]} />
        ) : (
          <>
            <Head player={player} branch={branch} embedded={embedded} onOpen={onOpen} />
            <Verdict player={player} branch={branch} embedded={embedded} />
            <Stage player={player} branch={branch}>
              {!player.isRecorded.value && (
                <Sandbox player={player} branch={branch} embedded={embedded} onOpen={onOpen} />
              )}
            </Stage>
            {WrongAnswer !== undefined && <WrongAnswer player={player} branch={branch} embedded={embedded} />}
          </>
        ))}
      {branch !== null && Dialogs !== undefined && (
        <Dialogs player={player} branch={branch} embedded={embedded} onOpen={onOpen} />
      )}
    </main>
  );
}
