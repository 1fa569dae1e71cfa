import { expect, test } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { type FilmOperation, OperationList } from "./operation-list.ts";

test("given operations in parts, then the list answers like a search of all of them", () => {
  const random = createRandom("operations");
  const all = Array.from({ length: 400 }, (_, at): FilmOperation => {
    const fromUs = 10 * at;
    const toUs = fromUs + random.between(1, 200);
    const outcome = random.pick(["ok", "ok", "failed", "unknown"] as const);
    const read = { op: "read", key: "x", value: null, result: null };
    const texts = { text: "", question: "", valueText: null, resultText: null };
    return { client: `c${random.between(1, 4)}`, ...read, ...texts, fromUs, toUs, outcome, board: null, entry: null };
  });
  const list = new OperationList();
  let firstOpen = 0;
  for (let nowUs = 0; nowUs <= 4_300; nowUs += 170) {
    const seen = all
      .filter(({ fromUs }) => fromUs <= nowUs)
      .map((each): FilmOperation => ((each.toUs ?? 0) <= nowUs ? each : { ...each, toUs: null, outcome: "open" }));
    list.replaceFrom(firstOpen, seen.slice(firstOpen));
    const open = seen.findIndex(({ outcome }) => outcome === "open");
    firstOpen = open === -1 ? seen.length : open;

    const atUs = random.between(0, nowUs + 1);
    const isAnswered = ({ outcome, toUs }: FilmOperation): boolean => outcome === "ok" && (toUs ?? 0) <= atUs;
    expect(list.answersAt(atUs)).toBe(seen.filter(isAnswered).length);
    expect(list.between(atUs - 300, atUs)).toEqual(
      seen.filter(({ fromUs, toUs }) => fromUs <= atUs && (toUs ?? atUs) > atUs - 300),
    );
  }
  expect(list.clients).toEqual(["c1", "c2", "c3"]);
});
