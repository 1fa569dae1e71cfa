/** The log of each node up to the current step, whose own lines are marked. */

import { useLayoutEffect, useRef } from "preact/hooks";
import { count, grouped } from "../../base/words.ts";
import type { StepLine, Walkthrough } from "../../tester/report/walkthrough/model.ts";
import type { StepsProps } from "./props.ts";
import { ScrollPane } from "./scroll-pane.tsx";
import { timeText } from "./words.ts";

type LogsProps = Pick<StepsProps, "steps" | "at"> & { readonly walkthrough: Walkthrough };

const linesMax = 200;

export function NodeLogs({ walkthrough: { nodes, hasLogs }, steps, at }: LogsProps) {
  if (!hasLogs) return <p class="no-logs">This run has no log lines with times. What a node prints appears here.</p>;
  return (
    <div class="node-logs">
      {nodes.map((node) => (
        <NodeLog key={node} node={node} steps={steps} at={at} />
      ))}
    </div>
  );
}

function NodeLog({ node, steps, at }: Pick<StepsProps, "steps" | "at"> & { readonly node: string }) {
  const pane = useRef<HTMLElement>(null);
  const lines = steps
    .slice(0, at + 1)
    .flatMap(({ log = [] }, index) => log.flatMap((line) => (line.node === node ? { line, isNew: index === at } : [])))
    .slice(-linesMax);
  useLayoutEffect(() => {
    const toEnd = (): void => pane.current?.scrollTo(0, pane.current.scrollHeight);
    toEnd();
    void document.fonts.ready.then(toEnd);
  }, [steps, at]);
  return (
    <div>
      <h2>Log of {node}</h2>
      <ScrollPane label={`Log of ${node}`} paneRef={pane}>
        {lines.length === 0 && <i>nothing yet</i>}
        {lines.map(({ line, isNew }) => (
          <samp class={isNew ? "new" : ""}>
            <i>{timeText(line.atUs)}</i> <LineText {...line} />
          </samp>
        ))}
      </ScrollPane>
    </div>
  );
}

export function LineText({ line, times, skipped }: StepLine) {
  return (
    <>
      {skipped > 0 && <i>(after {count(skipped, "more line")}) </i>}
      {line}
      {times > 1 && <i> ({grouped(times)} times)</i>}
    </>
  );
}
