/** The entry point of the script that `extras.ts` loads. */

import { BoardMenu } from "./board-menu.tsx";
import { drawExplanation } from "./cause/draw.ts";
import { explain } from "./cause/explanation.ts";
import { explainLast } from "./cause/last.ts";
import { pickEvent } from "./cause/pick.ts";
import { Choices } from "./compare/choices.tsx";
import { Comparison } from "./compare/comparison.tsx";
import { Editor } from "./editor.tsx";
import type { Extras } from "./extras.ts";
import { withExposingExperiments } from "./failing-runs.ts";
import { followBench } from "./follow-bench.ts";
import { Gallery } from "./gallery/gallery.tsx";
import { Legend } from "./legend.tsx";
import { drawMessageTexts } from "./message-texts.ts";
import type { PageProps } from "./props.ts";
import { Rules } from "./rules.tsx";
import { Search } from "./search.tsx";
import { Seeds } from "./seeds.tsx";
import { Panel } from "./services/panel.tsx";
import { planSide } from "./sides.ts";
import { LogsWithTraffic } from "./travel/logs-with-traffic.tsx";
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
  BoardMenu,
  Comparison,
  LogsWithTraffic,
  WrongAnswer,
  Panel,
  withExposingExperiments,
  pickEvent,
  explain,
  explainLast,
  drawExplanation,
  drawMessageTexts,
  planSide,
  followBench,
};
Object.assign(globalThis, { adriftExtras: program });
