/** The entry point of the script that `extras.ts` loads. */

import { drawExplanation } from "./cause/draw.ts";
import { explain } from "./cause/explanation.ts";
import { explainLast } from "./cause/last.ts";
import { pickEvent } from "./cause/pick.ts";
import { Choices } from "./compare/choices.tsx";
import { Comparison } from "./compare/comparison.tsx";
import type { Extras } from "./extras.ts";
import { followBench } from "./follow-bench.ts";
import { Legend } from "./frame/legend.tsx";
import { Gallery } from "./gallery/gallery.tsx";
import { LogView } from "./log-view/view.tsx";
import type { PageProps } from "./props.ts";
import { withExposingExperiments } from "./rules/failing-runs.ts";
import { breachOf } from "./rules/rule-run.ts";
import { Rules } from "./rules/rules.tsx";
import { planSide } from "./sandbox/sides.ts";
import { ServicePanels } from "./services/panel.tsx";
import { serviceAt } from "./services/shown-service.ts";
import { drawMessageTexts } from "./timeline/message-texts.ts";
import { Editor } from "./tools/editor.tsx";
import { Search } from "./tools/search.tsx";
import { Seeds } from "./tools/seeds.tsx";
import { WrongAnswer } from "./wrong-answer.tsx";

function Dialogs(props: PageProps) {
  return (
    <>
      <Legend {...props} />
      <Choices {...props} />
      <Editor {...props} />
      <Search {...props} />
      <Seeds {...props} />
      <Rules {...props} />
    </>
  );
}

const program: Extras = {
  Dialogs,
  Gallery,
  Comparison,
  LogView,
  WrongAnswer,
  ServicePanels,
  serviceAt,
  withExposingExperiments,
  breachOf,
  pickEvent,
  explain,
  explainLast,
  drawExplanation,
  drawMessageTexts,
  planSide,
  followBench,
};
Object.assign(globalThis, { adriftExtras: program });
