/** Starts the page that shows a run with a model file step by step. */

import { render } from "preact";
import type { Walkthrough } from "../../tester/report/walkthrough/model.ts";
import { WalkthroughView } from "./view.tsx";

const walkthrough: Walkthrough = JSON.parse(document.getElementById("walkthrough")?.textContent ?? "");
render(<WalkthroughView walkthrough={walkthrough} />, document.getElementById("page") ?? document.body);
