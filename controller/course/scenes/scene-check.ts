/** Labs 4, 5 and 13: a check that plays scenes with the learner's rules of Raft, then long cases and random runs. */

import type { LogRow } from "../../experiment/report/figure.ts";
import type { Check } from "../check.ts";
import type { Rules } from "../play/rules.ts";
import { playOf } from "../play/scene-moves.ts";
import type { Learner } from "../script/learner.ts";
import { withRandomRuns } from "../search/random-runs.ts";
import type { Play } from "../trace/play.ts";
import { type Cases, caseCheck, type Finding } from "./cases.ts";
import { type LongCase, withLongCases } from "./long-case.ts";
import { boardsOf, figure8Logs, findingOfScene, type Logs, type RaftScene } from "./scene.ts";
import { playgroundOf } from "./tracing.ts";

/** A scene that has been played. `logs` replaces its own picture. */
type Played = { readonly scene: RaftScene; readonly problem: string | null; readonly logs?: readonly LogRow[] };

/** Plays a new scene. */
export type PlayScene = (learner: Learner, seed: string) => Played;

type SceneSetting = Pick<Cases<number>, "noun" | "summary"> & {
  readonly scenes: readonly PlayScene[];
  readonly longCases: readonly LongCase[];
  readonly hasRandomRuns: boolean;
  readonly usual: NonNullable<Check["playing"]>["usual"];
  /** For runs by hand, and random ones. `given` has the first logs. */
  readonly rulesOf: (learner: Learner, play: Omit<Play, "moves">) => Rules;
};

const setupOf = (logs: Logs) => ({ ids: boardsOf(logs.length), given: logs, stepsMax: 300, requestsMax: 40 });
/** Two of them begin with conflicting logs, which a short run seldom reaches. */
const setups = [setupOf([[], [], []]), ...[[[1, 2], [1], [1, 3]], [[], [], [], []], figure8Logs].map(setupOf)] as const;

/** Creates the check. A scene that is traced is repeated by moves, so that it can be taken over. */
export function sceneCheck({ scenes, longCases, hasRandomRuns, usual, rulesOf, ...words }: SceneSetting): Check {
  function run(learner: Learner, place: number): Finding | null {
    const played = scenes[place]?.(learner, String(place));
    if (played === undefined) return null;
    const finding = findingOfScene(played.scene, played.problem, played.logs);
    if (finding === null || learner.tracedLines === undefined) return finding;
    const play = playOf(played.scene);
    learner.journal.clear();
    return { ...finding, recording: playgroundOf(learner, rulesOf(learner, play), play).recording };
  }
  const small = caseCheck({ ...words, list: () => [...scenes.keys()], run });
  const check = withLongCases({ ...small, playing: { usual, rulesOf } }, longCases);
  const runs = { early: 0, late: 200 };
  return hasRandomRuns ? withRandomRuns(check, { runs, setups, faults: ["lose", "restart"], rulesOf }) : check;
}
