/** A panel for each backing service, and one with the log of each node. */

import { count, grouped } from "../../base/words.ts";
import type { Step, StepLine, Walkthrough } from "../../tester/report/walkthrough/model.ts";
import { Journal } from "./journal.tsx";
import type { StepsProps } from "./props.ts";
import { ServiceCommands } from "./service-commands.tsx";

type LogsProps = Pick<StepsProps, "steps" | "at"> & { readonly walkthrough: Walkthrough };

export function NodeLogs({ walkthrough: { nodes, services, hasLogs }, steps, at }: LogsProps) {
  if (!hasLogs && services.length === 0)
    return <p class="no-logs">This run has no log lines with times. What a node prints appears here.</p>;
  return (
    <div class="node-logs">
      {services.map((service) => (
        <ServiceCommands key={service} service={service} steps={steps} at={at} />
      ))}
      {hasLogs && nodes.map((node) => <NodeLog key={node} node={node} steps={steps} at={at} />)}
    </div>
  );
}

function NodeLog({ node, steps, at }: Pick<StepsProps, "steps" | "at"> & { readonly node: string }) {
  const entriesOf = ({ log = [] }: Step) =>
    log.filter((line) => line.node === node).map((line) => ({ atUs: line.atUs, content: <LineText {...line} /> }));
  return <Journal title={`Log of ${node}`} {...{ steps, at, entriesOf }} />;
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
