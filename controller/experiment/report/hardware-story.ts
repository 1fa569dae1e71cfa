/** The hardware's part of the story: long waits, and a device that failed. */

import type { StoryLine } from "../../base/story-line.ts";
import { listed, seconds } from "../../base/words.ts";
import type { Chronicle } from "../analysis/chronicle.ts";
import type { CommandedEvent } from "../run-result.ts";

/** A shorter wait needs no explanation. */
const toldFromUs = 1_000_000;

/** The lines, in any order. */
export function hardwareStoryOf({ waits, failure }: Chronicle): readonly StoryLine[] {
  const lines = waits
    .filter(({ commandedUs, atUs }) => atUs - commandedUs >= toldFromUs)
    .map((wait): StoryLine => {
      const text = `the schedule waits ${seconds(wait.atUs - wait.commandedUs)} for ${awaitedWords(wait)}.`;
      return { atUs: wait.commandedUs, kind: "board", text };
    });
  return failure === null ? lines : [...lines, { atUs: failure.atUs, kind: "fault", text: failure.detail }];
}

/** What the schedule waits for: `the link of pi-3`. */
export function awaitedWords({ step, fault, targets }: Pick<CommandedEvent, "step" | "fault" | "targets">): string {
  const names = listed(targets);
  if (fault.kind === "wipe" || (step === "end" && ["power-cut", "replace"].includes(fault.kind)))
    return `${names} to boot`;
  const isLink = step === "end" && ["cut", "flap", "split", "isolate"].includes(fault.kind);
  return isLink ? `the ${targets.length === 1 ? "link" : "links"} of ${names}` : "the hardware";
}
