/** Starts the page that shows a run with a model file step by step. */

import { render } from "preact";
import type { Walkthrough } from "../../tester/report/walkthrough/model.ts";
import { PairView } from "./pair.tsx";
import { WalkthroughView } from "./view.tsx";

const read = (id: string) => JSON.parse(document.getElementById(id)?.textContent ?? "");
const walkthrough: Walkthrough = read("walkthrough");
const beside: Walkthrough | null = read("beside");
render(
  beside === null ? <WalkthroughView walkthrough={walkthrough} /> : <PairView tests={[walkthrough, beside]} />,
  document.getElementById("page") ?? document.body,
);
