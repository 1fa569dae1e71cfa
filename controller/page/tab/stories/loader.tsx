/** What the first load knows of the stories and exercises: their addresses, and how to load their script. */

import { signal } from "@preact/signals-core";
import type { FunctionComponent } from "preact";
import { messageOf } from "../../../../device/errors.ts";
import { links } from "../../links.ts";
import { loadScript, loadStyle } from "../load-script.ts";
import type { ScreenProps } from "../start/screen.tsx";

/** `address` is the part of the URL that begins with `#story/` or `#try/`. */
export type StoriesProps = ScreenProps & { readonly address: string };

declare const adriftStories: FunctionComponent<StoriesProps>;

/** The address of the step that the reader saw last. */
export const storyAddress = signal<string | null>(null);
/** The view of stories, or why it could not be loaded; `null` until then. */
const view = signal<FunctionComponent<StoriesProps> | string | null>(null);

let isRequested = false;

export function openStory(address: string): void {
  storyAddress.value = address;
  if (!isRequested) void load();
  isRequested = true;
}

async function load(): Promise<void> {
  try {
    await Promise.all([loadScript("stories.js"), loadStyle("extras.css"), loadStyle("stories.css")]);
    view.value = adriftStories;
  } catch (error) {
    isRequested = false;
    view.value = messageOf(error);
  }
}

export function StoryScreen(props: ScreenProps) {
  const View = view.value;
  if (typeof View === "function") return <View {...props} address={storyAddress.value ?? ""} />;
  return (
    <main class="loading">
      <p role="status">{View ?? "Loading…"}</p>
      {View !== null && <a href={links.start}>To the first screen</a>}
    </main>
  );
}
