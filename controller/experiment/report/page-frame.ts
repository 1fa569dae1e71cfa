/**
 * Embeds the interactive page in a report, in place of the static timeline. The timeline remains for printing and for
 * browsers without scripts.
 */

/** The placeholder for the page in a report. */
export const framePlace = "<!-- page -->";

/**
 * Inserts the page, a whole HTML document, into a report, which takes over its font.
 *
 * @param still HTML that stands in for the page where that is not shown.
 */
export function frameInReport(report: string, page: string, still = ""): string {
  // Escaping "<" keeps the text from closing its script element.
  const json = JSON.stringify(page).replaceAll("<", "\\u003c");
  const font = /@font-face\s*\{[^}]*\}/.exec(page)?.[0] ?? "";
  return report
    .replace("<style>", () => `<style>${font}\n`)
    .replace(
      framePlace,
      () => `<iframe title="The run"></iframe>${still}
<script type="application/json" id="page">${json}</script>
<script>
  document.documentElement.classList.add("interactive");
  document.querySelector("iframe").srcdoc = JSON.parse(document.getElementById("page").textContent);
</script>`,
    );
}
