import { expect, test } from "vitest";
import { mutantsFor } from "../../../sim/mutants.ts";
import { firstFailure } from "./hunt.ts";

/** Late seeds that caught these mutants. They are tried first, which only saves time. */
const knownSeeds: Readonly<Record<string, number>> = {
  "promotes-demoted-boards": 22,
  "admits-removed-boards": 31,
  "continues-a-lost-transfer": 17,
  "expires-by-its-own-clock": 26,
  "forgets-ephemerals-at-expiry": 26,
  "answers-pings-alone": 26,
  "lets-a-moved-session-write": 15,
  "keeps-its-old-copy": 113,
  "truncates-to-its-high-watermark": 67,
  "trusts-a-rebooted-replica": 217,
};

/** `campaign.system.test.ts` catches these with push, and those that only pull has. */
const shared = mutantsFor("pull").filter(({ replication }) => replication === undefined);

test.each(shared)("given pull and the mutant $name, then one of the first 300 seeds catches it", (mutant) => {
  const search = (fromSeed: number, seedsMax: number) =>
    firstFailure(mutant, { fromSeed, seedsMax, replication: "pull" }).found;
  const known = knownSeeds[mutant.name];
  expect((known === undefined ? null : search(known, 1)) ?? search(1, 300)).not.toBeNull();
});
