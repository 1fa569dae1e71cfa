/** The variables that the learner compares across nodes. They last as long as the page, so they survive edits and new runs. */

import { useState } from "preact/hooks";
import type { Path } from "./view.ts";

/** `label` is the path as code. */
export type Pin = { readonly path: Path; readonly label: string };

/** The pins, in the order of pinning. */
export type Pins = {
  readonly all: readonly Pin[];
  has(path: Path): boolean;
  toggle(pin: Pin): void;
};

let pinned: readonly Pin[] = [];

/** Renders the component again when it changes the pins. */
export function usePins(): Pins {
  const [all, setAll] = useState(pinned);
  const has = (path: Path) => all.some((pin) => keyOf(pin.path) === keyOf(path));
  const toggle = ({ path, label }: Pin): void => {
    pinned = has(path) ? all.filter((pin) => keyOf(pin.path) !== keyOf(path)) : [...all, { path, label }];
    setAll(pinned);
  };
  return { all, has, toggle };
}

/** A path as a key of a Map or Set. */
export function keyOf(path: Path): string {
  return JSON.stringify(path);
}
