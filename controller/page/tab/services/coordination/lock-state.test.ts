import { expect, test } from "vitest";
import { type CoordinationEvent, dropEventsBefore, stateAfter } from "../../../../services/coordination/state.ts";
import { filmedReady } from "../services.fixture.ts";
import { conflictSentence, locksOf, roleWords, sessionWords, writeSentence, writesUntil } from "./lock-state.ts";

/** Returns the panel's words at any second of a ready experiment. */
function reader(name: string, edit = (text: string) => text) {
  const film = filmedReady(name, 14, edit);
  const events = (film.serviceEvents["coordination"] ?? []) as CoordinationEvent[];
  const stateAt = (second: number) => stateAfter(events.filter(({ atUs }) => atUs <= second * 1_000_000));
  const locksAt = (second: number) => {
    const state = stateAt(second);
    return locksOf(state).flatMap((lock) => [
      ...lock.contenders.map((each) => `${roleWords(each)}. ${sessionWords(each, state, film, second * 1_000_000)}`),
      ...[conflictSentence(lock)].filter((text) => text !== null),
    ]);
  };
  const writesAt = (second: number) => writesUntil(film, events, second * 1_000_000).map(writeSentence);
  return { events, stateAt, locksAt, writesAt };
}

const waiting = expect.stringMatching(/^waits behind c\d\. Its session is alive\.$/);

test("given a holder that sleeps, then its session runs down, it only believes, and its write is refused", () => {
  const { events, stateAt, locksAt, writesAt } = reader("lock-holder-sleeps");
  expect(locksAt(5)).toEqual(["holds the lock. Its session is alive.", waiting, waiting]);
  expect(locksAt(7)[0]).toMatch(/^holds the lock\. It is paused\. Its session ends in 1\.\d s\.$/);
  expect(locksAt(10).slice(-2)).toEqual([
    expect.stringMatching(/^only believes that it holds the lock\. It is paused\. Its session ended at /),
    expect.stringMatching(/^c\d and c\d each believe that they hold the lock\. Only c\d does\.$/),
  ]);
  expect(locksAt(13.5)).toHaveLength(3);
  expect(writesAt(12.9).filter((text) => !text.endsWith("accepted."))).toEqual([]);
  expect(writesAt(13.5).filter((text) => /refused, since its token is old/.test(text))).toHaveLength(1);
  const remembered = dropEventsBefore(events, 10_000_000).filter(({ atUs }) => atUs <= 10_000_000);
  expect(stateAfter(remembered).claims).toEqual(stateAt(10).claims);
});

test("given no tokens, then the late write is shown as overwriting a greater number", () => {
  const { writesAt } = reader("lock-holder-sleeps", (text) => text.replace("tokens: true", "tokens: false"));
  expect(writesAt(13.1).filter((text) => text.includes("overwrites"))).toHaveLength(1);
});

test("given a holder that is cut off, then it doubts, and never do two believe that they hold the lock", () => {
  const { locksAt } = reader("lock-holder-cut");
  const all = Array.from({ length: 80 }, (_, tenth) => locksAt(6 + tenth / 10)).flat();
  expect(all).toContainEqual(expect.stringContaining("It is in doubt, and has stopped its work."));
  expect(all).not.toContainEqual(expect.stringContaining("each believe"));
});

test("given stock clients, which report nothing, then their queue is read from the tree", () => {
  const paths = ["/l/_c_b-lock-0000000002", "/l/a__lock__0000000001", "/queue/item-0000000000"];
  const events = paths.map((path, index): CoordinationEvent => {
    return { atUs: 0, kind: "tree", index, path, node: { data: "", owner: `client ${index}` } };
  });
  const words = locksOf(stateAfter(events)).map(({ contenders }) => contenders.map(roleWords));
  expect(words).toEqual([["holds the lock", "waits behind client 1"]]);
});
