/** The whole task, the protocol, or the model's code for the current step. */

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { excerptsOf, isChanged, type Listing } from "../../../course/steps/listing.ts";
import { Markdown } from "../markdown.tsx";
import type { Guide, Panel } from "./guide.ts";

const titles: Record<Panel, string> = { task: "Whole task", protocol: "Protocol", code: "Model answer" };

/** Stands beside the learner's code while a panel is open, and takes the focus for that time. */
export function HelpPanel({ guide }: { readonly guide: Guide }) {
  const panel = guide.panel.value;
  const body = useRef<HTMLDivElement>(null);
  const opener = useRef<Element | null>(null);
  useLayoutEffect(() => {
    opener.current = document.activeElement;
    body.current?.focus();
  }, [panel]);
  if (panel === null) return null;
  const { lab } = guide.work;
  const { check, code } = guide.instruction;
  const stage = lab.stages.find((each) => each.check === check);
  const pages = panel === "task" ? [stage?.task, lab.task] : [lab.protocol];
  const close = (): void => {
    guide.toggle(panel);
    if (opener.current instanceof HTMLElement) opener.current.focus();
  };
  return (
    <section class="help-panel" aria-label={titles[panel]} onKeyDown={({ key }) => key === "Escape" && close()}>
      <div class="guide-row">
        <h2>{titles[panel]}</h2>
        <button type="button" class="guide-button" onClick={close}>
          Back to the run
        </button>
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
      <div class="help-body" key={panel} ref={body} tabIndex={0}>
        {panel === "code" ? <StepCode code={code} /> : <Markdown text={pages.join("\n").replace(/^#+ /gm, "### ")} />}
      </div>
    </section>
  );
}

function StepCode({ code }: { readonly code: Listing }) {
  const [isWhole, showWhole] = useState(false);
  return (
    <>
      {code.some(isChanged) ? (
        <p class="small">
          One way to write this step. Your own code stays as it is.{" "}
          <button type="button" class="quiet" onClick={() => showWhole(!isWhole)}>
            {isWhole ? "Show only the changes" : "Show the whole file"}
          </button>
        </p>
      ) : (
        <p class="small">The model answer needs no change in this step. Compare this function with yours.</p>
      )}
      {(isWhole ? [code] : excerptsOf(code)).map((excerpt, at) => (
        <pre class="listing" key={at}>
          {excerpt.map(listedLine)}
        </pre>
      ))}
    </>
  );
}

function listedLine(line: string) {
  const text = `${line.slice(1)}\n`;
  if (line.startsWith("+")) return <ins>{text}</ins>;
  return line.startsWith("-") ? <del>{text}</del> : <span>{text}</span>;
}
