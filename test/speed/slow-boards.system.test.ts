/** Runs an experiment of the plain store, and one of each service, on boards that are about as slow as a Raspberry Pi. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { builtInExperiment } from "../../controller/base/built-in.ts";
import { expectValidRun } from "../../controller/bench/local/run.fixture.ts";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { withSlowBoards } from "./slow-boards.fixture.ts";

const folder = useTemporaryFolder();
/** Five boards that also run the brokers, with the timers of a rack. */
const bench = readFileSync("hardware/benches/inbox-per-board.yaml", "utf8").replace("timing: lan", "timing: sd-card");

test.skipIf(lacks("root", "chrt")).each(["cut-leader", "lock-holder-cut", "cache-majority", "log-acks-all"])(
  "given boards with an eighth of a core each, then %s is valid",
  async (name) => {
    writeFileSync(join(folder, "slow.yaml"), bench);
    writeFileSync(join(folder, `${name}.yaml`), withLaterDeadlines(builtInExperiment(name)?.text ?? ""));
    const slowed = await withSlowBoards(() => expectValidRun(folder, `${name}.yaml`, "local:./slow.yaml"));
    expect(slowed).toBeGreaterThanOrEqual(5);
  },
);

/** The deadlines are meant for the timers of a LAN. With those of a rack, two rounds of an election take up to 3 s longer. */
function withLaterDeadlines(experiment: string): string {
  return experiment.replaceAll(/(?<=within )\d+(?=s of)/g, (seconds) => String(Number(seconds) + 3));
}
