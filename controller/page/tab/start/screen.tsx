/** What the first screen and the gallery share: the navigation, and the focus when the user returns. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { links, type ScreenName, startFile } from "../../links.ts";
import type { Embedded } from "../embedded.ts";
import { isServed, manualHref } from "../page-course.ts";
import type { Player } from "../player.ts";

export type ScreenProps = { readonly player: Player; readonly embedded: Embedded };

type FrameProps = ScreenProps & { readonly name: ScreenName; readonly children: ComponentChildren };

/** The text of the link by which the user last left each screen. */
const chosen = new Map<ScreenName, string>();

export function Screen({ player, name, children }: FrameProps) {
  const main = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const link = [...(main.current?.querySelectorAll("a") ?? [])].find(({ text }) => text === chosen.get(name));
    scrollTo(0, 0);
    link?.focus();
    if (location.hash === links.chapters) main.current?.querySelector(links.chapters)?.scrollIntoView();
    return () => scrollTo(0, 0);
  }, [name]);
  const remember = ({ target }: Event): void => {
    if (target instanceof HTMLAnchorElement) chosen.set(name, target.text);
  };
  const { runHash } = player.ui;
  return (
    <main class="screen" ref={main} onFocusIn={remember}>
      <nav aria-label="Adrift">
        <HomeLink player={player} />
        <a href={links.chapters}>Course</a>
        <a href={links.play}>Playground</a>
        {isServed && <a href="labs.html">Labs</a>}
        {isServed && <a href={manualHref({ id: "" })}>Manual</a>}
        {runHash !== null && <a href={runHash}>Back to the run</a>}
      </nav>
      {children}
    </main>
  );
}

/** The way back to the first screen. */
export function HomeLink({ player }: Pick<ScreenProps, "player">) {
  return (
    <a
      href={player.live === null ? links.start : startFile}
      class="home"
      title="To the first screen"
      aria-current={player.ui.screen.value === "start" && "page"}
    >
      Adrift
    </a>
  );
}

/** A link to the run that the page contains, if there is one. */
export function KeptLink({ embedded }: Pick<ScreenProps, "embedded">) {
  const names = embedded.contained.map(({ run }) => run.name ?? run.experiment.name);
  if (names.length === 0) return null;
  return (
    <p class="kept">
      From your terminal: <a href={links.kept}>the run {names.join(", beside ")}</a>
    </p>
  );
}
