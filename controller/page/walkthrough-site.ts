/** The files of the page that shows a run with a model file step by step. Unlike `site.ts`, it loads no simulator. */

import type { Walkthrough } from "../tester/report/walkthrough/model.ts";
import { readPageBundle, type Site } from "./bundles.ts";
import { dataElement, htmlFile } from "./html.ts";

/** Reads the files, with the walkthrough in `index.html`. @param beside The test to compare it with. */
export async function readWalkthroughPage(walkthrough: Walkthrough, beside: Walkthrough | null = null): Promise<Site> {
  const index = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Adrift: a run, step by step</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="walkthrough-style.css">
<noscript>This page needs JavaScript. The run's report.html does not.</noscript>
<div id="page"></div>
${dataElement("walkthrough", walkthrough)}
${dataElement("beside", beside)}
<script src="walkthrough.js"></script>
</html>
`;
  return new Map([["index.html", htmlFile(index)], ...(await readPageBundle())]);
}
