import { describe, expect, test } from "vitest";
import { nodeStories } from "./all.ts";
import type { Clip, Frame } from "./frames.ts";
import { Seat } from "./seat.ts";

/** These stories have many steps, so each must be quick to read. */
const textLengthMax = 180;

describe.each(["generals", "paxos", "duel", "commit", "broadcast", "order", "liar"])("the story %s", (id) => {
  const steps = [...nodeStories[id]()];

  test("shows at most one event in each step, with a short text and a timeline", () => {
    for (const { title, text, clip } of steps) {
      expect.soft(isOneEvent(clip), title).toBe(true);
      expect.soft(text.length, title).toBeLessThanOrEqual(textLengthMax);
      expect.soft(clip[0].past, title).toBeDefined();
    }
  });

  test("says so when it starts another run or skips events", () => {
    const jumps = steps.filter(({ clip }, at) => at > 0 && clip[0].past !== steps[at - 1].clip.at(-1)?.past);
    for (const { text, predict } of jumps) expect.soft(predict?.question ?? text).toMatch(/once more|skip ahead/i);
  });
});

test.each<[string, (seat: Seat) => void]>([
  ["a round trip", (seat) => seat.ask("n1", "n3", "prepare")],
  ["a wave of unlike messages", (seat) => seat.deliver()],
  ["a crash and an arrival", (seat) => [seat.crash("n3"), seat.deliver({ to: "n1" })]],
])("%s is more than one event", (_, play) => {
  const seat = new Seat();
  seat.book("n1", "A");
  seat.deliver({ to: "n2" });
  seat.takeClip();
  play(seat);
  expect(isOneEvent(seat.takeClip())).toBe(false);
});

/** One move, or a request or timeout together with the messages that it sends. */
function isOneEvent([start, first, second, ...more]: Clip): boolean {
  if (first === undefined) return true;
  if (second === undefined) return areAlike(movedIn(first, start));
  const sent = movedIn(second, first);
  const isSend = sent.length > 0 && sent.every(({ sentMove }) => sentMove === first.move);
  return more.length === 0 && movedIn(first, start).length === 0 && isSend && areAlike(sent);
}

function movedIn(frame: Frame, before: Frame): Frame["messages"] {
  return frame.messages.filter(({ id, progress }) => progress === 1 || !before.messages.some((old) => old.id === id));
}

/** Messages with the same label, or one broadcast. */
function areAlike(messages: Frame["messages"]): boolean {
  const distinct = (key: "label" | "from" | "to" | "sentMove") => new Set(messages.map((each) => each[key])).size;
  const isBroadcast = distinct("from") === 1 && distinct("sentMove") === 1 && distinct("to") === messages.length;
  return distinct("label") <= 1 || isBroadcast;
}
