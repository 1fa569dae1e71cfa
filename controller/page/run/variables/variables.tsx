/** The variables of a node at the step that is shown: the pinned ones of all nodes, what has changed, the state and the locals. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { count } from "../../../base/words.ts";
import type { Trace, TraceStep } from "../../../course/trace/trace.ts";
import type { Entry, TracedCall } from "../../../course/variables/value.ts";
import type { Cursor } from "../cursor.ts";
import { Place } from "../place.tsx";
import { type Change, changesBetween, lastChangeBefore } from "./changes.ts";
import { Entries, Item, Name, type Shown, Text } from "./entries.tsx";
import { keyOf, type Pin, type Pins, usePins } from "./pins.ts";
import { isDown, nodesOf, shownEntries, stateAt, subjectOf, View } from "./view.ts";

/** More would push the state far out of sight. It marks all of them. */
const listedChangesMax = 12;

/** Whether the nodes of a run have variables to show. Processes have none. */
export function hasVariables({ steps }: Trace): boolean {
  return steps.some(({ turn }) => turn?.variables !== undefined);
}

/** Fills its box, and scrolls inside. It follows the acting node, unless the learner chooses another one for this step. */
export function Variables({ cursor: { trace, at, go } }: { readonly cursor: Cursor }) {
  const { steps } = trace;
  const step = steps[at];
  const nodes = useMemo(() => nodesOf(steps), [steps]);
  const [choice, choose] = useState<{ readonly step: TraceStep; readonly node: string } | null>(null);
  const pins = usePins();
  const body = useRef<HTMLDivElement>(null);
  // A new pin is at the top.
  useLayoutEffect(() => body.current?.scrollTo(0, 0), [pins.all]);
  const node = choice !== null && choice.step === step ? choice.node : subjectOf(steps, at, nodes);
  if (step === undefined || node === undefined) return null;
  // Pins of another lab, or of a variable that an edit has renamed, wait until it exists again.
  const exists = ({ path }: Pin) => steps.some(({ turn }) => turn?.variables?.state.some(({ key }) => key === path[0]));
  const pinned = pins.all.filter(exists);
  return (
    <section class="variables" aria-label="Variables">
      <p class="variables-head">
        <b>Variables of</b>
        {nodes.map((each) => (
          <button key={each} type="button" aria-pressed={each === node} onClick={() => choose({ step, node: each })}>
            {each}
          </button>
        ))}
        <i>Click a name to {pinned.length === 0 ? "pin it" : "pin or unpin"}</i>
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
      <div class="variables-body" ref={body} tabIndex={0}>
        {pinned.map((pin) => (
          <Comparison key={keyOf(pin.path)} pin={pin} pins={pins} nodes={nodes} steps={steps} at={at}>
            <LastChange steps={steps} at={at} node={node} pin={pin} go={go} />
          </Comparison>
        ))}
        <NodeVariables node={node} step={step} state={stateAt(steps, at, node)} pins={pins} />
      </div>
    </section>
  );
}

type NodeProps = {
  readonly node: string;
  readonly step: TraceStep;
  readonly state: readonly Entry[] | undefined;
  readonly pins: Pins;
};

function NodeVariables({ node, step, state, pins }: NodeProps) {
  const variables = step.turn?.node === node ? step.turn.variables : undefined;
  const { view, before, changes } = useMemo(() => {
    const view = new View(variables ?? { state: state ?? [] });
    const before = new View({ state: variables?.before ?? [] });
    return { view, before, changes: variables?.before === undefined ? [] : changesBetween(before, view) };
  }, [variables, state]);
  if (state === undefined) return <i>{node} has not run your code yet.</i>;
  const changed = new Set(changes.flatMap(({ path }) => path.map((_, at) => keyOf(path.slice(0, at + 1)))));
  const entries = shownEntries({ kind: "object", entries: state });
  const remark = remarkOn(node, step, entries.length > 0, changes.length > 0);
  // What the deciding function has worked out explains the changes, so it stands above a state that may be long.
  const [deciding, ...others] = variables?.calls ?? [];
  const isSplit = entries.length > 0 && step.turn?.input !== "start";
  return (
    <>
      {remark !== null && <i class="remark">{remark}</i>}
      {changes.length > 0 && <Changes changes={changes} before={before} shown={{ view, pins }} />}
      <Functions calls={variables?.calls ?? []} />
      {deciding && isSplit && <Locals call={deciding} parts="locals" view={view} />}
      <div class="variables-columns">
        {entries.length > 0 && <Entries label="State" entries={entries} shown={{ view, pins, changed }} />}
        <div>
          {deciding && <Locals call={deciding} parts={isSplit ? "given" : "all"} view={view} />}
          {others.map((call, at) => (
            <Locals key={`${at} ${call.place}`} call={call} parts="all" view={view} />
          ))}
        </div>
      </div>
    </>
  );
}

function remarkOn(node: string, step: TraceStep, hasState: boolean, hasChanges: boolean): string | null {
  const { turn } = step;
  if (turn?.node !== node)
    return isDown(step, node) ? `${node} has crashed. It had these values.` : `${node} does not run in this step.`;
  if (turn.input === "start" && !hasState) return `${node} keeps no variables.`;
  if (turn.variables?.before === undefined) return null;
  if (turn.input === "start") return hasChanges ? "Compared with before the crash:" : "All is as before the crash.";
  if (turn.ran === undefined) return "None of your code runs in this step.";
  return hasChanges || !hasState ? null : "This step changes no variable.";
}

type ChangesProps = { readonly changes: readonly Change[]; readonly before: View; readonly shown: Shown };

function Changes({ changes, before, shown: { view, pins } }: ChangesProps) {
  const unlisted = changes.length - listedChangesMax;
  return (
    <ul class="entries changes" aria-label="Changes">
      {changes.slice(0, listedChangesMax).map((change) => (
        <li key={keyOf(change.path)}>
          <Name pin={change} pins={pins}>
            {change.label}
          </Name>{" "}
          {change.before === undefined ? (
            <i>new</i>
          ) : (
            <>
              <del>
                <Text value={change.before} view={before} />
              </del>{" "}
              →
            </>
          )}{" "}
          <ins>{change.after === undefined ? "removed" : <Text value={change.after} view={view} />}</ins>
        </li>
      ))}
      {unlisted > 0 && (
        <li>
          <i>and {count(unlisted, "more change")}, marked below</i>
        </li>
      )}
    </ul>
  );
}

/** Links to the functions that ran. The editor shows only the first, and the others may be far from it. */
function Functions({ calls }: { readonly calls: readonly TracedCall[] }) {
  const names = new Map(calls.map(({ place, name }) => [place, name]));
  if (names.size < 2) return null;
  return (
    <nav class="locals" aria-label="Functions that ran">
      <b>ran</b>
      {[...names].map(([place, name]) => (
        <Place key={place} place={place}>
          {name}
        </Place>
      ))}
    </nav>
  );
}

type LocalsProps = { readonly call: TracedCall; readonly parts: "locals" | "given" | "all"; readonly view: View };

function Locals({ call, parts, view }: LocalsProps) {
  const { name, place } = call;
  // The state shows `this` already, unless it is one of many.
  const isNodeItself = ({ key, value }: Entry) => {
    const home = view.homeOf(value);
    return key === "this" && home?.isState === true && home.path.length === 1;
  };
  const all = parts === "all" ? [...call.given, ...call.locals] : call[parts];
  const entries = shownEntries({ kind: "object", entries: all }).filter((entry) => !isNodeItself(entry));
  if (entries.length === 0) return null;
  return (
    <div class="locals">
      <b>
        {parts === "given" ? "given to" : "in"} <Place place={place}>{name}</Place>
      </b>
      <Entries
        label={`${parts === "given" ? "Parameters" : "Locals"} of ${name}`}
        entries={entries}
        shown={{ view, pins: null }}
      />
    </div>
  );
}

type ComparisonProps = {
  readonly pin: Pin;
  readonly pins: Pins;
  readonly nodes: readonly string[];
  readonly steps: readonly TraceStep[];
  readonly at: number;
  /** What follows the values. */
  readonly children: ComponentChildren;
};

/** A pinned variable, as each node has it after this step. */
function Comparison({ pin, pins, nodes, steps, at, children }: ComparisonProps) {
  return (
    <div class="pinned">
      <Name pin={pin} pins={pins}>
        {pin.label}
      </Name>
      <ul class="entries" aria-label={`${pin.label} on all nodes`}>
        {nodes.map((node) => {
          const state = stateAt(steps, at, node);
          const view = new View({ state: state ?? [] });
          const value = view.at(pin.path);
          const isCrashed = isDown(steps[at], node);
          const name = <b>{node}</b>;
          if (value === undefined) {
            return (
              <li key={node}>
                {name} <i>{isCrashed ? "crashed" : state === undefined ? "not started" : "has none"}</i>
              </li>
            );
          }
          return (
            <Item key={node} value={value} place={pin} shown={{ view, pins }}>
              {name} {isCrashed && <i>crashed, had</i>}
            </Item>
          );
        })}
      </ul>
      {children}
    </div>
  );
}

type LastChangeProps = Pick<ComparisonProps, "steps" | "at" | "pin"> & Pick<Cursor, "go"> & { readonly node: string };

/** Leads from a wrong value to the step that has set it. */
function LastChange({ steps, at, node, pin, go }: LastChangeProps) {
  const changedAt = useMemo(() => lastChangeBefore(steps, at, node, pin.path), [steps, at, node, pin]);
  if (changedAt === -1) return null;
  return (
    <button type="button" class="quiet place" onClick={() => go(changedAt)}>
      « last change on {node}
    </button>
  );
}
