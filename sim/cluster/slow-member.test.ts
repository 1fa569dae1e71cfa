import { describe, expect, test } from "vitest";
import { replicationKinds } from "../../device/raft/index.ts";
import { simulate } from "../harness.ts";

describe.each(replicationKinds)("with %s and a client that writes without a pause", (replication) => {
  test.each([
    { delay: "5ms", promotionLagEntriesMax: 64 },
    { delay: "40ms", promotionLagEntriesMax: 1 },
  ])(
    "given a new disk that is $delay slower, and a limit of $promotionLagEntriesMax entries, then its board becomes a voter",
    ({ delay, promotionLagEntriesMax }) => {
      const bench = simulate({ boards: 3, seed: 1, clients: 1, raft: { replication, promotionLagEntriesMax } });
      const { board: leader } = bench.expectReady();
      const [renewed = ""] = bench.others(leader);
      bench.wipe(renewed);
      bench.restart(renewed);
      bench.slowDisk(renewed, delay);
      const voters = () => bench.world.board(leader).replica?.raft?.configuration.voters ?? [];
      const isVoter = () => voters().some((voter) => voter.startsWith(`${renewed}.`));
      for (let value = 0; value < 1_000 && !isVoter(); value += 1) bench.expectAnswer({ op: "write", key: "x", value });
      expect(isVoter()).toBe(true);
    },
  );
});
