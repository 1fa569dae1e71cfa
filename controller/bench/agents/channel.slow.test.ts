import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Channel, type Segment } from "./channel.ts";

const line = fc.oneof(
  fc.string({ unit: "grapheme" }),
  fc.nat(100_000).map((length) => "😀".repeat(length)),
);
const event = fc.oneof(
  fc.record({ kind: fc.constant("write"), line }),
  fc.record({ kind: fc.constantFrom("tick", "deliver", "repeat", "lose"), pick: fc.nat() }),
);

test("given payloads that are lost, repeated and reordered, then every line arrives once and in order", async () => {
  await fc.assert(
    fc.property(fc.array(event, { size: "medium" }), async (events) => {
      const [written, received]: [string[], string[]] = [[], []];
      const underWay: (() => void)[] = [];
      const to = (end: () => Channel) => (segment: Segment) =>
        void underWay.push(() => end().receive(JSON.parse(JSON.stringify(segment))));
      const sender: Channel = new Channel(
        to(() => receiver),
        () => undefined,
      );
      const receiver: Channel = new Channel(
        to(() => sender),
        (each) => received.push(each),
      );
      const tick = async () => {
        await new Promise((resolve) => setImmediate(resolve));
        sender.tick();
        receiver.tick();
      };
      for (const each of events) {
        if (each.kind === "write") {
          written.push(each.line.replaceAll("\n", ""));
          sender.write(written.at(-1) ?? "");
        } else if (each.kind === "tick") await tick();
        else {
          const at = each.pick % Math.max(1, underWay.length);
          const [payload] = each.kind === "repeat" ? underWay.slice(at) : underWay.splice(at, 1);
          if (each.kind !== "lose") payload?.();
        }
      }
      while (!sender.isDrained) {
        await tick();
        while (underWay.length > 0) underWay.shift()?.();
      }
      expect(received.join("\n") === written.join("\n")).toBe(true);
    }),
    { numRuns: 25 },
  );
});
