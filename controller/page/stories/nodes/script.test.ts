import { expect, test } from "vitest";
import { durationMsOf, frameAt } from "./frames.ts";
import { step } from "./node-story.ts";
import { Script } from "./script.ts";

function relay() {
  const script = new Script({
    ids: ["n1", "n2"],
    clients: { you: ["n1"] },
    program: (node) => ({
      put({ value }) {
        node.send("n2", { type: "copy", value });
        return {};
      },
      copy: ({ value }) => node.save(value),
    }),
    panelOf: (id, world) => ({ value: `${world.savedBy(id)}` }),
    labelOf: ({ type }) => type,
  });
  script.request("you", "n1", { type: "put", value: 7 });
  script.deliver();
  script.takeClip();
  return script;
}

test("a client has its answer only when the script delivers it", () => {
  const script = relay();
  script.wait(1_000);
  expect(script.answerTo("you")).toBeNull();
  script.deliver({ to: "you" });
  expect(script.answerTo("you").type).toBe("put_ok");
});

test("a panel changes when the message arrives, and not while it travels", () => {
  const script = relay();
  script.deliver({ to: "n2" });
  const clip = script.takeClip();
  const shown = [0, 0.5, 1].map((share) => frameAt(clip, share * durationMsOf(clip)));
  expect(shown.map(({ machines }) => machines[1].value)).toEqual(["null", "null", "7"]);
  expect(shown.map(({ messages }) => messages[0]?.progress)).toEqual([undefined, 0.625, 1]);
});

test.each([
  ["a cut", (script) => script.cut(["n1"], ["n2"])],
  ["a dead receiver", (script) => script.crash("n2")],
])("%s stops a message", (_, fault) => {
  const script = relay();
  fault(script);
  script.deliver({ to: "n2" });
  expect(script.world.savedBy("n2")).toBeNull();
  expect(script.takeClip().at(-1).messages).toMatchObject([{ label: "copy", loss: "lost" }]);
});

test("only a held message outlives its sender", () => {
  const script = relay();
  script.hold({ to: "n2" });
  script.crash("n1");
  expect([script.count({ to: "n2" }), script.count({ to: "you" })]).toEqual([1, 0]);
});

test("a story that the run does not bear out is refused", () => {
  const script = relay();
  expect(() => script.deliver({ from: "n2" })).toThrow("The run has no message");
  expect(() => step(script, { title: "A", text: "", claims: { "it rains": false } })).toThrow("that it rains");
});
