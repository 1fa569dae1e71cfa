/** Finds text that overlaps other text or is cut off, in HTML, in SVG and on canvases, and labels that cover something. */

import type { Page } from "playwright-core";

/** Makes each canvas keep the texts of its last picture. Call it before the page loads. */
export async function recordCanvasTexts(page: Page): Promise<void> {
  await page.addInitScript(`{
    const { fillText, setTransform } = CanvasRenderingContext2D.prototype;
    CanvasRenderingContext2D.prototype.setTransform = function (...args) {
      this.canvas.texts = new Map();
      setTransform.apply(this, args);
    };
    CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
      const size = this.measureText(text);
      const [left, right] = [x - size.actualBoundingBoxLeft, x + size.actualBoundingBoxRight];
      const [top, bottom] = [y - size.actualBoundingBoxAscent, y + size.actualBoundingBoxDescent];
      this.canvas.texts?.set([text, x, y].join(), { text, left, right, top, bottom });
      fillText.call(this, text, x, y);
    };
  }`);
}

/** Describes each flaw. With `mayScroll`, the whole page may be higher than the window. */
export function findTextFlaws(page: Page, mayScroll = false): Promise<string[]> {
  return page.evaluate(`(${finder})(${mayScroll})`);
}

const finder = `async (mayScroll) => {
  await document.fonts.ready;
  for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  const lineage = (element) => (element === null ? [] : [element, ...lineage(element.parentElement)]);
  // An element without a box, such as a lab's workbench, clips nothing, and no ancestor clips a fixed element.
  const framesOf = (element) => {
    if (element === null) return [];
    const { display, position } = getComputedStyle(element);
    return [...(display === "contents" ? [] : [element]), ...(position === "fixed" ? [] : framesOf(element.parentElement))];
  };
  const isSeen = (element) =>
    element.checkVisibility({ visibilityProperty: true }) &&
    lineage(element).map((each) => getComputedStyle(each)).every((style) => style.clipPath === "none" && style.display !== "none");
  // The texts of guides, labs and walkthroughs scroll inside their panes. Only their code and tables may scroll sideways.
  const isScrolledAway = (element, top, right, bottom) =>
    element.closest(".step-frame > main:not(.told), .walkthrough") !== null &&
    framesOf(element).filter((each) => getComputedStyle(each).overflowY === "auto").some((pane) => {
      const edge = pane.getBoundingClientRect();
      return top < edge.top || bottom > edge.bottom || (right > edge.right && pane.matches("pre, table, .cm-scroller"));
    });
  const boxes = [];
  const nodes = document.createTreeWalker(document.querySelector(".step-frame, main"), NodeFilter.SHOW_TEXT);
  while (nodes.nextNode()) {
    const { data, parentElement: element } = nodes.currentNode;
    if (data.trim() === "" || !isSeen(element)) continue;
    const range = new Range();
    range.setStart(nodes.currentNode, data.length - data.trimStart().length);
    range.setEnd(nodes.currentNode, data.trimEnd().length);
    // A line's box is higher than its letters.
    for (const { left, right, top, bottom, height } of range.getClientRects())
      if (!isScrolledAway(element, top, right, bottom))
        boxes.push({ text: data.trim(), element, left, right, top: top + 0.22 * height, bottom: bottom - 0.2 * height });
  }
  for (const element of [...document.querySelectorAll("canvas")].filter(isSeen)) {
    const { x, y } = element.getBoundingClientRect();
    for (const { text, left, right, top, bottom } of element.texts.values())
      if (element.closest(".walkthrough") === null || !isScrolledAway(element, y + top, x + right, y + bottom))
        boxes.push({ text, element, left: x + left, right: x + right, top: y + top, bottom: y + bottom });
  }
  const overlap = (one, other) =>
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > 1.5 &&
    Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > 1.5;
  const leaves = (box, frame) =>
    Math.max(frame.left - box.left, box.right - frame.right, frame.top - box.top, box.bottom - frame.bottom) > 1.5;
  const screen = { left: 0, right: innerWidth, top: -scrollY, bottom: mayScroll ? Infinity : innerHeight - scrollY };
  const flaws = boxes.flatMap((box, at) => {
    const { element, text } = box;
    const body = element.closest(".panel-face") ?? element.closest(".parcels > g")?.querySelector("rect");
    const frames = [...framesOf(element).filter((each) => getComputedStyle(each).overflow !== "visible"), body ?? []].flat();
    const isCut = [screen, ...frames.map((each) => each.getBoundingClientRect())].some((frame) => leaves(box, frame));
    const others = boxes.slice(0, at).filter((other) => other.element !== element || element.tagName === "CANVAS");
    return [
      ...(isCut ? ["“" + text + "” is cut off"] : []),
      ...others.filter((other) => overlap(box, other)).map((other) => "“" + text + "” overlaps “" + other.text + "”"),
    ];
  });
  const shapes = [...document.querySelectorAll(".parcels > g, .cable-words, .panel, .hardware:has(text)")]
    .filter(isSeen)
    .map((shape) => ({ name: shape.dataset.machine ?? shape.textContent, box: shape.getBoundingClientRect() }));
  for (const [at, { name, box }] of shapes.entries())
    for (const other of shapes.slice(at + 1))
      if (overlap(box, other.box)) flaws.push("“" + name + "” covers “" + other.name + "”");
  return [...new Set(flaws)];
}`;
