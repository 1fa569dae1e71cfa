import { expect, it } from "vitest";
import { simulate } from "../harness.ts";

it.each(["200ms", "3s"])(
  "given the only broker, away for %s, then a board leads within 700 ms of its return",
  (outage) => {
    for (let seed = 1; seed <= 10; seed += 1) {
      const bench = simulate({ seed });
      bench.expectReady();
      bench.brokerDown("broker");
      bench.advance(outage);
      bench.brokerUp("broker");
      bench.advance("700ms");
      const leaders = bench.boards.filter((board) => bench.status(board)?.role === "leader");
      expect(leaders, `seed ${seed}`).toHaveLength(1);
    }
  },
);
