/** Variables and their parts. Short ones share a line, and long ones open. */

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { count } from "../../../base/words.ts";
import type { Composite, Entry, Value } from "../../../course/variables/value.ts";
import { keyOf, type Pin, type Pins } from "./pins.ts";
import { previewOf, sameText, titleOf } from "./preview.ts";
import { labelOf, shownEntries, type View } from "./view.ts";

/** What all entries of a list share. */
export type Shown = {
  readonly view: View;
  /** `null` for locals, which other nodes do not have. */
  readonly pins: Pins | null;
  /** The paths that have changed in this step, or contain a change, by `keyOf`. */
  readonly changed?: ReadonlySet<string>;
};

type EntriesProps = {
  /** For screen readers. */
  readonly label?: string;
  readonly entries: readonly Entry[];
  readonly shown: Shown;
  readonly parent?: Pin & { readonly value: Composite };
};

/** The variables of a node or a call, or with `parent` the parts of a value. */
export function Entries({ label, entries, shown, parent }: EntriesProps) {
  return (
    <ul class="entries" aria-label={label}>
      {entries.map(({ key, value }) => {
        const place = { path: [...(parent?.path ?? []), key], label: labelOf(parent ?? null, key) };
        return (
          <Item
            key={key}
            value={value}
            place={place}
            shown={shown}
            opensItself={shown.pins !== null && parent === undefined}
          >
            <Name pin={place} pins={shown.pins} isChanged={shown.changed?.has(keyOf(place.path))}>
              {key}
            </Name>
          </Item>
        );
      })}
    </ul>
  );
}

type ItemProps = {
  readonly value: Value;
  readonly place: Pin;
  readonly shown: Shown;
  /** Whether an instance or a large object is open at first, as one that has a node's whole state should be. */
  readonly opensItself?: boolean;
  /** What stands before the value. */
  readonly children: ComponentChildren;
};

/** A value that can be opened. It stays open from step to step. */
export function Item({ value, place, shown, opensItself = false, children }: ItemProps) {
  const [choice, choose] = useState<boolean | null>(null);
  const { view } = shown;
  const resolved = view.resolve(value);
  const composite = typeof resolved === "string" ? null : resolved;
  const { isCut } = previewOf(value, view);
  const canOpen = isCut || (composite?.entries.length ?? 0) > 0;
  const holdsState = resolved === value && composite?.kind === "object" && (isCut || composite.name !== "");
  const isOpen = canOpen && (choice ?? (opensItself && holdsState));
  const text = isOpen ? openedText(resolved) : <Text value={value} view={view} />;
  return (
    <li class={isOpen ? "open" : undefined}>
      {children} {resolved !== value && <span class="alias">{sameText(value, view)}</span>}{" "}
      {canOpen ? (
        // Unlike a button, a label wraps like any text.
        <label class="value">
          <button type="button" aria-expanded={isOpen} onClick={() => choose(!isOpen)} />
          {text}
        </label>
      ) : (
        text
      )}
      {isOpen && composite !== null && (
        <>
          <Entries entries={shownEntries(composite)} shown={shown} parent={{ ...place, value: composite }} />
          {composite.size > composite.entries.length && (
            <i>
              Too large to record in full: {count(composite.size - composite.entries.length, "part is", "parts are")}{" "}
              left out.
            </i>
          )}
        </>
      )}
    </li>
  );
}

function openedText(value: string | Composite): string {
  return typeof value === "string" ? value : titleOf(value, true) || "object";
}

/** A value in a line or two. */
export function Text({ value, view }: { readonly value: Value; readonly view: View }) {
  return (
    <>
      {previewOf(value, view).pieces.map(({ text, isAlias }) => (isAlias ? <span class="alias">{text}</span> : text))}
    </>
  );
}

type NameProps = {
  readonly pin: Pin;
  readonly pins: Pins | null;
  readonly isChanged?: boolean | undefined;
  readonly children: string;
};

/** The name of a variable or a part, which pins it. */
export function Name({ pin, pins, isChanged = false, children }: NameProps) {
  if (pins === null) return <span class="name">{children}:</span>;
  const isPinned = pins.has(pin.path);
  return (
    <button
      type="button"
      class={isChanged ? "name changed" : "name"}
      aria-label={`Pin ${children}`}
      aria-pressed={isPinned}
      title={isPinned ? `Unpin ${pin.label}` : `Pin ${pin.label}, to compare it across all nodes`}
      onClick={() => pins.toggle(pin)}
    >
      {children}:
    </button>
  );
}
