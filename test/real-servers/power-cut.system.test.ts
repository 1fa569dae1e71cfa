/** A power cut takes what a server has not flushed, and nothing else. */

import { expect, test } from "vitest";
import { netnsParts } from "../../controller/bench/netns/requirements.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { runWithServers } from "./servers.fixture.ts";

test.skipIf(lacks(...netnsParts, "python3", "mkfs.ext4", "perl")).each([
  ["flawed.py", "valid"],
  ["flawed.py no-flush", "invalid"],
])("given a power cut, then %s is %s", async (program, verdict) => {
  const options = "--node-count 1 --rate 100 --time-limit 5 --nemesis power-cut --nemesis-interval 9";
  const { promises, evidence, caveats } = await runWithServers(`test --network ${options} -- python3 ${program}`);
  expect(promises[0]).toMatchObject({ name: "linearizable", verdict });
  expect(evidence).toMatchObject({ faults: { "power-cut": 1 }, finalReads: { nodes: ["n0"] } });
  expect(caveats.join()).not.toContain("only killed");
});
