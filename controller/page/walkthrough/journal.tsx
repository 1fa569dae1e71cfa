/** A panel with what has happened at one place up to the current step, whose own entries are marked. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Step } from "../../tester/report/walkthrough/model.ts";
import { timeText } from "../../tester/report/walkthrough/words.ts";
import type { StepsProps } from "./props.ts";
import { ScrollPane } from "./scroll-pane.tsx";

type JournalProps = Pick<StepsProps, "steps" | "at"> & {
  readonly title: string;
  readonly look?: string;
  entriesOf(step: Step): readonly { readonly atUs: number; readonly content: ComponentChildren }[];
};

const entriesMax = 200;

export function Journal({ title, look, steps, at, entriesOf }: JournalProps) {
  const pane = useRef<HTMLElement>(null);
  const entries = steps
    .slice(0, at + 1)
    .flatMap((step, index) => entriesOf(step).map((entry) => ({ ...entry, isNew: index === at })))
    .slice(-entriesMax);
  useLayoutEffect(() => {
    const toEnd = (): void => pane.current?.scrollTo(0, pane.current.scrollHeight);
    toEnd();
    void document.fonts.ready.then(toEnd);
  }, [steps, at]);
  return (
    <div class={look}>
      <h2>{title}</h2>
      <ScrollPane label={title} paneRef={pane}>
        {entries.length === 0 && <i>nothing yet</i>}
        {entries.map(({ atUs, content, isNew }) => (
          <samp class={isNew ? "new" : ""}>
            <i>{timeText(atUs)}</i> {content}
          </samp>
        ))}
      </ScrollPane>
    </div>
  );
}
