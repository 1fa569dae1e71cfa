/** Keeps names, and numbers with their units, on one line in all text that Preact renders. Components pass plain strings. */

import { type ComponentChild, h, options } from "preact";
import { unbrokenTag, wrapUnbroken } from "../../base/unbroken.ts";

/** The element around a text with such parts. Without it, each piece would become an item of a flex or grid parent. */
const runTag = "text-run";

/** Elements that cannot contain HTML, or never wrap their lines, and the two that are added here. */
const skipped = new Set(["text", "tspan", "title", "desc", "option", "textarea", "pre", runTag, unbrokenTag]);

/** Call this once, before the first render. */
export function keepNamesUnbroken(): void {
  options.vnode = ({ type, props }) => {
    if (typeof type !== "string" || skipped.has(type) || props.children === undefined) return;
    props.children = wrapTexts(props.children);
  };
}

/** Joins neighbouring texts first, since `{seconds} s` arrives as two children. Other children keep their places. */
function wrapTexts(children: ComponentChild): ComponentChild[] {
  const all: ComponentChild[] = Array.isArray(children) ? children : [children];
  let text = "";
  return all.map((child, at) => {
    if (!isText(child)) return child;
    text += child;
    if (isText(all[at + 1])) return null;
    const pieces = wrapUnbroken(text, (part) => h(unbrokenTag, null, part));
    text = "";
    return pieces.length === 1 ? pieces[0] : h(runTag, null, pieces);
  });
}

function isText(child: unknown): child is string | number {
  return typeof child === "string" || typeof child === "number";
}
