import { expect, test } from "vitest";
import {
  type CoordinationEvent,
  dropEventsBefore,
  stateAfter,
} from "../../../../experiment/services/coordination/state.ts";
import { playedBuiltIn, readerOf } from "../services.fixture.ts";
import { locksOf } from "./lock-state.ts";
import { lockView } from "./view.ts";

test("given a holder that sleeps, then its session runs down, it only believes, and its write is refused", () => {
  const branch = playedBuiltIn("lock-holder-sleeps", 14);
  const { at, flightsIn } = readerOf(lockView, branch);
  expect(at(5).match(/(holds the lock|waits for c\d).*session alive/g)).toHaveLength(3);
  expect(at(7)).toMatch(/holds the lock \| sleeps.*session: 1\.\d s/);
  const [, client, value, token] =
    /(c\d) \| thinks it holds \| sleeps; next: (\d+) \| session ended \| (.*)/.exec(at(10)) ?? [];
  expect(at(10).match(new RegExp(`.*lock: ${client}`, "g"))).toEqual([expect.stringContaining("paused")]);
  expect(flightsIn(0, 12.5).join()).not.toContain("refused");
  expect(flightsIn(12.9, 13.5).join()).toContain(`write ${value} ${token},refused old token`);
  expect(at(13.5)).not.toContain("thinks");
  const events = (branch.film.serviceEvents["coordination"] ?? []).filter(
    ({ atUs }) => atUs <= 1e7,
  ) as CoordinationEvent[];
  expect(stateAfter(dropEventsBefore(events, 1e7)).claims).toEqual(stateAfter(events).claims);
});

test("given no tokens, then the late write is shown as overwriting a greater number", () => {
  const branch = playedBuiltIn("lock-holder-sleeps", 14, (text) => text.replace("tokens: true", "tokens: false"));
  expect(
    readerOf(lockView, branch)
      .at(13.1)
      .match(/overwrote|token/g),
  ).toEqual(["overwrote"]);
});

test("given a holder that is cut off, then it doubts, and never do two believe that they hold the lock", () => {
  const { at } = readerOf(lockView, playedBuiltIn("lock-holder-cut", 14));
  const all = Array.from({ length: 80 }, (_, tenth) => at(6 + tenth / 10)).join();
  expect(all).toContain("stops, in doubt");
  expect(all).not.toContain("thinks it holds");
});

test("given stock clients, which report nothing, then their queue is read from the tree", () => {
  const paths = ["/l/_c_b-lock-0000000002", "/l/a__lock__0000000001", "/queue/item-0000000000"];
  const events = paths.map((path, index): CoordinationEvent => {
    return { atUs: 0, kind: "tree", index, path, node: { data: "", owner: `client ${index}` } };
  });
  const words = locksOf(stateAfter(events)).map((contenders) => contenders.map(({ role, behind }) => behind ?? role));
  expect(words).toEqual([["holds", "client 1"]]);
});
