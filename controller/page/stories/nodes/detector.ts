/** Failure detectors: a slow node and a dead one look the same. */

import {
  eventuallyPerfectDetector,
  heartbeatDetector,
  heartbeatMs,
} from "../../../../device/algorithms/detector/index.ts";
import { Heartbeats } from "./heartbeats.ts";
import { type NodeStep, step } from "./node-story.ts";

export function* detector(): Iterable<NodeStep> {
  yield* fixedTimeout();
  yield* growingTimeout();
}

function* fixedTimeout(): Iterable<NodeStep> {
  const dead = new Heartbeats(heartbeatDetector(300));
  dead.beat();
  yield step(dead.script, {
    title: "Heartbeats",
    text: `Node n1 must find out whether n2 still runs. Like the leader in the election, n2 sends a heartbeat, every ${heartbeatMs} ms. n1 measures the silence since the last one.`,
  });
  dead.crash();
  yield step(dead.script, {
    title: "A timeout",
    act: { prompt: "A node cannot report its own crash. Switch n2 off.", button: "Switch n2 off", target: "n2" },
    text: `After ${dead.view.silenceMs} ms of silence, its timeout, n1 suspects that n2 is dead. This is a failure detector, like the health check of a load balancer.`,
    focus: ["n1"],
  });

  const slow = new Heartbeats(heartbeatDetector(300));
  slow.script.takeClip();
  slow.pause(300);
  yield step(slow.script, {
    title: "A slow node",
    predict: {
      question:
        "Once more, but n2 stays alive. Its program only pauses, as in a long garbage collection. What does n1 do after 300 ms?",
      choices: [
        ["It still trusts n2", !slow.view.suspects],
        ["It suspects n2", slow.view.suspects],
      ],
    },
    text: "You can see that n2 is only paused. n1 sees 300 ms of silence, exactly as before. A slow node, a cut cable and a dead node all look the same.",
    claims: { "n1 sees the same": JSON.stringify(slow.view) === JSON.stringify(dead.view) },
    focus: ["n1"],
  });
  slow.beat();
  yield step(slow.script, {
    title: "A false suspicion",
    text: "n2 continues, and its heartbeat shows that the suspicion was false. Had n1 taken over the work of n2 meanwhile, both would now be doing it.",
    claims: { "n1 was wrong once": slow.mistakes === 1 && !slow.view.suspects },
  });
}

function* growingTimeout(): Iterable<NodeStep> {
  const pair = new Heartbeats(eventuallyPerfectDetector(300));
  pair.script.takeClip();
  pair.pause(400);
  pair.beat();
  yield step(pair.script, {
    title: "Learn from mistakes",
    text: `The same again, with a new rule: after each false suspicion, n1 doubles its timeout, here to ${pair.view.timeoutMs} ms.`,
    focus: ["n1"],
  });
  pair.pause(400);
  yield step(pair.script, {
    title: "Eventually perfect",
    text: "n2 pauses for 400 ms, and n1 still trusts it. If pauses and delays have any limit, the false suspicions end some day. Such a detector is called eventually perfect.",
    claims: { "n1 trusts n2": !pair.view.suspects },
  });
  pair.beat();
  pair.script.takeClip();
  pair.crash();
  yield step(pair.script, {
    title: "The price",
    text: `Now n2 really dies, and n1 needs ${pair.view.silenceMs} ms to notice. Even now it cannot be sure: this might be a longer pause. So a system must stay correct when a suspicion is false.`,
    focus: ["n1"],
  });
}
