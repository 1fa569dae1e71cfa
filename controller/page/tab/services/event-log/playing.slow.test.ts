import { expect, inject, test } from "vitest";
import { builtInExperiment } from "../../../../base/built-in.ts";
import { figureOf, run } from "../../../../experiment/services/event-log/run.fixture.ts";
import { filmedBuiltIn } from "../services.fixture.ts";

const quiet = (text: string) =>
  text.replace("duration: 20s", "duration: 15s").replace("PerSecond: 50", "PerSecond: 20");

const experiments = [
  ["log-acks-one", true],
  ["log-acks-all", false],
  ["log-last-replica", true],
] as const;

test.each(inject("isThorough") ? experiments : experiments.slice(0, 1))(
  "while %s plays, it counts the losses that the final read will find, each from the takeover on",
  (name, loses) => {
    const { figures = [], lost = {}, story } = filmedBuiltIn(name, 15, quiet).summary;
    const final = figureOf(run(quiet(builtInExperiment(name)?.text ?? "")), "lost");
    expect(final > 0).toBe(loses);
    expect(figures.filter((each) => ["lost", "unread"].includes(each.name))).toMatchObject([{ value: final }]);
    expect(Object.values(lost)).toHaveLength(final);
    const takeoverUs = story.findLast(({ text }) => /^pi-\d (leads|takes over) the partition/.test(text))?.atUs ?? 0;
    expect(Object.values(lost).filter((atUs) => atUs < takeoverUs)).toEqual([]);
  },
);

test.runIf(inject("isThorough"))(
  "given a partition that can be read but not written, then the story does not say that the wait is over",
  () => {
    const { story } = filmedBuiltIn("log-last-replica", 15, quiet).summary;
    const ends = story.filter(({ atUs, text }) => atUs > 8_000_000 && text.includes("get answers again"));
    expect(ends).toMatchObject([{ text: expect.stringMatching(/^Producers/) }]);
    expect(ends[0]?.atUs).toBeGreaterThan(13_000_000);
  },
);
