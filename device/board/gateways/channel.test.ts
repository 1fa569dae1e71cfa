import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { type Json, parseJson } from "../../json.ts";
import { Channel, createChannel } from "./channel.ts";
import { slotBytes } from "./slot.ts";

const messages = fc.oneof(fc.json({ stringUnit: "binary" }).map(parseJson), fc.constant("x".repeat(slotBytes)));

describe("given a channel", () => {
  test.each([0, 2 ** 31 - 5])(
    "when short and long messages follow %i others, then they arrive in order",
    async (earlier) => {
      const { sender, receiver } = open(earlier);
      const property = fc.property(fc.array(fc.tuple(messages, fc.nat(2))), (steps) => {
        const waiting: Json[] = [];
        for (const [message, receives] of steps) {
          sender.send(message);
          waiting.push(message);
          for (let count = 0; count < receives; count += 1) expect(receiver.receive(0)).toEqual(waiting.shift());
        }
        for (const message of [...waiting, undefined]) expect(receiver.receive(0)).toEqual(message);
      });
      await fc.assert(property);
    },
  );

  test("when the slot ends at any place of a message, then the message arrives unchanged", () => {
    const { sender, receiver } = open();
    const rest = parseJson('[-1.5e300, null, {"kind": "\\u0000\\ud800"}, [], true, "longer than a dozen"]');
    for (let length = 0; length <= slotBytes / 2; length += 1) {
      const message = ["\xff".repeat(length), rest];
      sender.send(message);
      expect(receiver.receive(0)).toEqual(message);
    }
  });

  test("when a field is named __proto__, then it stays a field", () => {
    const { sender, receiver } = open();
    sender.send(parseJson('{"__proto__":[1]}'));
    expect(JSON.stringify(receiver.receive(0))).toBe('{"__proto__":[1]}');
  });
});

function open(earlierMessages = 0): { readonly sender: Channel; readonly receiver: Channel } {
  const [near, far] = createChannel();
  new Int32Array(near.outgoing, 0, 2).fill(earlierMessages);
  onTestFinished(() => near.port.close());
  return { sender: new Channel(near), receiver: new Channel(far) };
}
