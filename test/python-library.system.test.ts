import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { expect, test } from "vitest";
import { lacks } from "./parts.fixture.ts";

const program = `
import select
del select.select
from adrift import Node
node = Node()
node.start(lambda: node.after(1, lambda: node.send("c1", {"type": "timer"})))
node.on("echo")(lambda body, src: {})
node.run()`;

test.skipIf(lacks("python3"))(
  "given no select for pipes, as on Windows, then a node has timers in real time",
  async () => {
    const child = spawn("python3", ["-B", "-c", program], {
      cwd: new URL("../device/program/libraries", import.meta.url),
    });
    const ended = once(child, "close");
    child.stdin.write('{"src":"c1","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}\n');
    const types: string[] = [];
    for await (const line of createInterface({ input: child.stdout })) {
      types.push(JSON.parse(line).body.type);
      if (types.at(-1) === "timer") child.stdin.end('{"src":"c1","body":{"type":"echo","msg_id":2}}\n');
    }
    expect(types).toEqual(["init_ok", "timer", "echo_ok"]);
    expect(await ended).toEqual([0, null]);
  },
);
