/** The style of the panel. It is loaded with the panel, since few pages show it; the page's policy permits no `<style>`. */
const style = `
.service {
  grid-area: 2 / 1;
  place-self: start;
  overflow: hidden;
  padding: 4px 12px 0 28px;
  font-size: 14px;
  font-variant-numeric: tabular-nums;
}
/* The strip needs its width most on a projector. */
.projected .service > button {
  display: block;
}
/* The strip is behind the button. */
.service:not(.open) {
  z-index: 1;
}
/* The tint marks what shows the moment of the cursor, like the table. */
.service.open {
  place-self: stretch start;
  width: min(400px, 64%);
  background: var(--table);
}
.service.open + .strip {
  margin-left: min(400px, 64%);
}
.service > button {
  display: block;
  margin-left: auto;
  font-size: 13px;
}
.service p {
  margin: 0 0 8px;
  color: var(--ink-2);
}
.service table {
  width: 100%;
  margin-bottom: 8px;
  border-spacing: 0;
  table-layout: fixed;
}
.service :is(th, td) {
  overflow: hidden;
  padding: 1px 6px 1px 0;
  font-weight: 420;
  text-align: left;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.service thead th:nth-child(1) {
  width: 30%;
}
.service thead th:nth-child(2) {
  width: 32%;
}
.service thead th, .service caption {
  color: var(--ink-2);
  font-size: 13px;
}
.service thead th:first-child {
  color: var(--ink);
  font-size: 16px;
  font-weight: 700;
}
.service caption {
  caption-side: bottom;
  text-align: left;
}
.service .left {
  display: inline-block;
  width: 50px;
  height: 10px;
  margin-right: 7px;
  outline: 1px solid var(--ink-3);
  background: var(--body);
}
.service .left span {
  display: block;
  height: 100%;
  background: var(--ink);
}
.service .belief {
  display: inline-block;
  width: 11px;
  height: 11px;
  margin-right: 7px;
  border: 2px solid var(--ink);
  border-radius: 50%;
}
.service .belief.safe {
  background: var(--ink);
}
.service .belief.jeopardy {
  background: linear-gradient(90deg, var(--ink) 50%, transparent 50%);
}
.service .belief:is(.paused, .off) {
  border-color: var(--ink-3);
  border-style: dotted;
}
@media (max-width: 1000px) {
  .service, .service.open {
    grid-area: 6 / 1;
    width: 100%;
    padding: 12px 16px;
  }
  .service.open + .strip {
    margin-left: 0;
  }
}
`;

/** Adds the style to the page. */
export function adoptStyle(): void {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(style);
  document.adoptedStyleSheets.push(sheet);
}
