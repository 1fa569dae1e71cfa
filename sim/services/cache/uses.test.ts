import { expect, test } from "vitest";
import { cacheDefaults } from "../../../device/gateway/redis/settings.ts";
import { uses } from "./uses.ts";

test.each([
  { attempts: 1, counts: [1, 0], isWrong: false },
  { attempts: 1, counts: [0, 1], isWrong: false },
  { attempts: 1, counts: [0, 0], isWrong: true },
  { attempts: 1, counts: [1, 1], isWrong: true },
  { attempts: 1, counts: [2, 0], isWrong: true },
  { attempts: 2, counts: [1, 0], isWrong: false },
  { attempts: 2, counts: [1, 1], isWrong: false },
  { attempts: 2, counts: [0, 0], isWrong: true },
  { attempts: 2, counts: [2, 1], isWrong: true },
])(
  "given $attempts attempts to push a job, then $counts copies are wrong: $isWrong",
  ({ attempts, counts, isWrong }) => {
    const broken: string[] = [];
    const steps = uses.queue({
      random: { chance: () => false },
      settings: { ...cacheDefaults, mode: "majority" },
      fresh: () => "job",
      timesSent: () => attempts,
      report: (invariant) => broken.push(invariant),
    });
    for (const replies of [[], [1], ["OK", "QUEUED", "QUEUED", counts]]) steps.next(replies);
    expect(broken).toEqual(isWrong ? ["an acknowledged push is in exactly one list"] : []);
  },
);
