/** One step in detail: what a node printed, received, sent and saved. */

import type { ComponentChildren } from "preact";
import { count } from "../../base/words.ts";
import type { Field, Trace, TracedMessage, TracedTurn, TraceStep } from "../../course/trace/trace.ts";
import { clockText } from "./clock-text.ts";
import type { Cursor } from "./cursor.ts";
import { Place } from "./place.tsx";

const unfoldedLettersMax = 40;
/** Older items that have not changed are shown only when the inspector has the focus, or fills the window. */
const newestItems = 2;

/** Its size is the same for all steps, so that the controls stay under the pointer. */
export function Inspector({ cursor: { trace, at, isPlaying } }: { readonly cursor: Cursor }) {
  const step = trace.steps[at];
  if (step === undefined) return null;
  const { text, notes = [], notePlaces, atUs, turn, place, isCause } = step;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <section class="inspector" aria-label="This step" tabIndex={0}>
      <p class="step-sentence" aria-live={isPlaying ? "off" : "polite"}>
        {atUs !== undefined && <small>{clockText(atUs)}</small>} {isCause && <small class="cause">cause</small>}{" "}
        <b>{text}</b> <Place place={turn?.lines?.[0]} />{" "}
        {notes.map((note) => (
          <>
            <Place place={notePlaces?.[note]}>{note}</Place>{" "}
          </>
        ))}
        {!turn?.error && <Place place={place} />}
      </p>
      {turn === undefined ? <Contents step={step} /> : <Turn step={step} turn={turn} trace={trace} />}
    </section>
  );
}

type TurnProps = { readonly step: TraceStep; readonly turn: TracedTurn; readonly trace: Trace };

function Turn({ step: { prints = [], earlierPrints = 0, messages }, turn, trace }: TurnProps) {
  const { node, input, sent, saved, mismatch, timerMs, error } = turn;
  const hasTimers = trace.steps.some((step) => typeof step.turn?.timerMs === "number");
  const isChanged = saved.some(({ before }) => before !== undefined);
  return (
    <>
      {prints.length > 0 && (
        <Part title={`${node} printed`}>
          {earlierPrints > 0 && <small>{omittedText(earlierPrints)}</small>}
          <samp>{prints.map(({ text }) => text).join("\n")}</samp>
        </Part>
      )}
      <div class="turn">
        {typeof input === "object" && (
          <Part title={`${node} received`}>
            <Message message={input} way={`from ${input.from}`} />
          </Part>
        )}
        {error === undefined ? (
          <div>
            <Part title={`${node} sent`}>{sent.length > 0 && <Sent sent={sent} messages={messages} />}</Part>
            {hasTimers && timerMs !== undefined && (
              <Part title="Next timer" otherwise="not set">
                {timerMs !== null && `in ${Math.ceil(timerMs)} ms`}
              </Part>
            )}
          </div>
        ) : (
          <Part title={`${node} ${error.verb ?? "threw"}`}>
            <samp class="thrown">{error.text}</samp>
          </Part>
        )}
        <Part
          title={`${node} ${isChanged ? "saved" : "had saved"}`}
          otherwise={trace.processes === "real time" ? "not recorded" : "nothing"}
        >
          {saved.length > 0 && (
            <>
              {mismatch && <div class="mismatch">{mismatch}</div>}
              <Fields fields={saved} />
            </>
          )}
        </Part>
      </div>
    </>
  );
}

type SentProps = { readonly sent: readonly TracedMessage[]; readonly messages: readonly TracedMessage[] };

/** Equal messages are listed once. Of several that one line has sent, the later ones show only how they differ from the first. */
function Sent({ sent, messages }: SentProps) {
  const broadcasts = [...Map.groupBy(sent, ({ content, place }) => `${place} ${content}`).values()];
  return (
    <>
      {broadcasts.map((copies, at) => {
        const [message] = copies;
        if (message === undefined) return null;
        const way = `to ${receiversOf(copies, messages)}`;
        if (at === 0) return <Message message={message} way={way} />;
        const first = sent.find(({ label, place }) => label === message.label && place === message.place);
        const fields = first === message ? [] : differencesOf(message.fields ?? [], first?.fields ?? []);
        return (
          <div>
            {fields.length === 0 ? (
              <Message message={message} way={way} />
            ) : (
              <>
                the same {way}, but <Fields fields={fields} />
              </>
            )}
          </div>
        );
      })}
    </>
  );
}

/** The fields that `others` lack, or have with another value. */
function differencesOf(fields: readonly Field[], others: readonly Field[]): readonly Field[] {
  return fields.filter((field) => !others.some(({ name, text }) => name === field.name && text === field.text));
}

/** Names the receivers of a broadcast, and the copies that are lost at once. */
function receiversOf(copies: readonly TracedMessage[], messages: readonly TracedMessage[]): string {
  const isLost = ({ id }: TracedMessage) => messages.some((each) => each.id === id && each.loss !== undefined);
  if (copies.length > 1 && copies.every(isLost)) return `${copies.map(({ to }) => to).join(", ")} (all lost)`;
  return copies.map((copy) => (isLost(copy) ? `${copy.to} (lost)` : copy.to)).join(", ");
}

type PartProps = { readonly title: string; readonly otherwise?: string; readonly children: ComponentChildren };

function Part({ title, otherwise = "nothing", children }: PartProps) {
  return (
    <div class="part">
      <b>{title}</b> {children || <i>{otherwise}</i>}
    </div>
  );
}

function Message({ message, way }: { readonly message: TracedMessage; readonly way: string }) {
  const { label, place, fields = [] } = message;
  return (
    <>
      <Place place={place}>{label}</Place> {way} <Fields fields={fields} />
    </>
  );
}

/** The items of lists come last, since they are long. The newest come first among them, since lists change at their end. */
function Fields({ fields }: { readonly fields: readonly Field[] }) {
  const isItem = ({ name }: Field) => name.endsWith("]");
  const items = fields.filter(isItem).reverse();
  const minor = items.filter(({ before }, at) => at >= newestItems && before === undefined);
  const classOf = (field: Field) =>
    `${isItem(field) || isBulky(field) ? "folded" : ""} ${minor.includes(field) ? "minor" : ""}`;
  return (
    <span class="fields">
      {[...fields.filter((field) => !isItem(field)), ...items].map((field) => (
        <span key={field.name} class={classOf(field)}>
          {fieldText(field)}
        </span>
      ))}
    </span>
  );
}

/** Whether an unchanged value would push others out of sight. */
function isBulky({ text, before }: Field): boolean {
  return before === undefined && text.length > unfoldedLettersMax;
}

function fieldText({ name, text, summary, before }: Field) {
  const value = (
    <>
      {summary && <span class="summary">{summary}</span>}
      <span>{withBareKeys(text)}</span>
    </>
  );
  return (
    <>
      <i>{name}:</i> {before && <del>{withBareKeys(before)}</del>}{" "}
      {before === undefined ? value : <ins>{text === "" ? "removed" : value}</ins>}
    </>
  );
}

/** Shortens JSON to a JavaScript literal. The second alternative skips all other strings. */
function withBareKeys(json: string): string {
  return json.replace(/"([a-z_]\w*)":|"(?:[^"\\]|\\.)*"/gi, (all, key?: string) => (key ? `${key}:` : all));
}

/** A step in which no node ran. Below a diagram, what the step has not changed is hidden like the older items of a list. */
function Contents({ step: { prints = [], earlierPrints = 0, messages, panels } }: { readonly step: TraceStep }) {
  return (
    <ul aria-label="Messages and states">
      {earlierPrints > 0 && <li>{omittedText(earlierPrints)}</li>}
      {prints.map(({ node, text }) => (
        <li>
          <b>{node}</b> prints <code>{text}</code>
        </li>
      ))}
      {messages.map(({ from, to, label, content = label, place, isWaiting, loss }) => (
        <li class={isWaiting ? "aside" : undefined}>
          <b>{`${from} → ${to}`}</b> {isWaiting ? "on its way" : loss && "lost"} <code>{content}</code>{" "}
          <Place place={place} />
        </li>
      ))}
      {panels
        .filter(({ state }) => state)
        .map(({ name, state }) => (
          <li class="aside">
            <b>{name}</b> <code>{state}</code>
          </li>
        ))}
    </ul>
  );
}

function omittedText(lines: number): string {
  return `(${count(lines, "earlier line")} left out) `;
}
