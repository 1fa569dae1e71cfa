import { onTestFinished, test } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { useRunFolder } from "../run-folder.fixture.ts";
import { netnsParts } from "./requirements.fixture.ts";
import { expectValidRun, WatchedRun } from "./run.fixture.ts";

const folder = useRunFolder();

test.skipIf(lacks(...netnsParts))("given a switch that closes the leader's port, then the run is valid", async () => {
  await expectValidRun(() => {
    const run = new WatchedRun(folder, ["cut-leader.yaml", "--bench", "netns", "--json"]);
    onTestFinished(() => run.kill());
    return run;
  });
});
