import { describe, expect, test } from "vitest";
import { stories } from "../../stories/all.ts";
import { told } from "../../stories/stories.fixture.ts";
import { type Flight, isUnderWay, progressOf } from "./flight.ts";
import { pacedUs } from "./pace.ts";

const write = await told(stories.write);

describe("given the story of one write", () => {
  const flights = write.slice(1, 5).flatMap((step) => step.flights);

  test("then the request, the copies, their confirmations and the answer travel in this order", () => {
    const names = flights.toSorted((one, other) => one.startUs - other.startUs).map(({ name }) => name);
    expect([...new Set(names)]).toEqual(["write", "append", "stored", "done"]);
  });

  test("then the slow copies are under way while the step says so", () => {
    const { flights, atUs } = write[2] ?? expect.unreachable();
    const slow = flights.filter((flight) => isUnderWay(flight, atUs));
    expect(slow).toMatchObject([3, 4].map((to) => ({ to, name: "append", fate: "delayed" })));
  });

  test("then each message between boards has the leader's term", () => {
    const ofBoards = flights.filter(({ from, to }) => from !== "you" && to !== "you");
    expect(new Set(ofBoards.map(({ term }) => term))).toEqual(new Set([1]));
  });
});

test("given the story of a repair, then the labels show the check, and how the leader backs up", async () => {
  const steps = (await told(stories.repair)).slice(4, 8);
  const shown = steps.map(({ flights, atUs }) => flights.filter((flight) => isUnderWay(flight, atUs)));
  expect(shown).toMatchObject([
    [{ name: "append entry 4", detail: "after entry 3 of term 2?" }],
    [{ name: "no match" }],
    [{ name: "append 3 to 4", detail: "after entry 2 of term 1?" }],
    [{ name: "stored", detail: "up to 4" }],
  ]);
});

describe("given a message that takes 0.4 ms", () => {
  const label = { name: "append", detail: "", term: 1, isReply: false };
  const flight: Flight = { ...label, from: 0, to: 1, startUs: 50_000, endUs: 50_400, fate: "arrived" };

  test("then it travels for a second, and the time around it passes as usual", () => {
    const moments = [0];
    for (let nowUs = 0; nowUs < 100_000; moments.push(nowUs)) {
      nowUs = pacedUs([flight], { nowUs, usualToUs: nowUs + 10_000, elapsedMs: 10 }, 1_000);
    }
    expect(Math.abs(moments.filter((atUs) => isUnderWay(flight, atUs)).length - 100)).toBeLessThanOrEqual(1);
    expect(moments.length).toBeLessThanOrEqual(112);
  });

  test("if it is delayed, then it waits before its receiver", () => {
    const delayed: Flight = { ...flight, endUs: 150_000, fate: "delayed" };
    expect([50_000, 60_000, 140_000, 150_000].map((atUs) => progressOf(delayed, atUs))).toEqual([0, 0.875, 0.875, 1]);
  });
});
