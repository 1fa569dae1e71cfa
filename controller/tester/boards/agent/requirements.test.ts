import { expect, test } from "vitest";
import { whyNotStartable } from "./requirements.ts";

const raspberryPi = {
  system: "linux",
  architecture: "arm64",
  hasCommand: (name: string) => ["python3", "/usr/bin/env"].includes(name),
} as const;

function elf(machine: number): Buffer {
  const head = Buffer.concat([Buffer.from("\x7fELF"), Buffer.alloc(60)]);
  head.writeUInt16LE(machine, 18);
  return head;
}

test.each([
  ["python3", "", null],
  ["ruby", "", 'no command "ruby"'],
  ["./node", "#!/usr/bin/env python3\n", null],
  ["./node", "#!/usr/bin/env -S ruby -w\n", 'no command "ruby"'],
  ["./node", "#!/opt/python\n", 'no command "/opt/python"'],
  ["./node", elf(183), null],
  ["./node", elf(62), "built for Linux on x64. Build it for Linux on arm64."],
  ["./node", Buffer.from("cffaedfe".padEnd(64, "0"), "hex"), "built for macOS"],
])("a Raspberry Pi checks the command %s (case %#)", (name, content, problem) => {
  const files = [{ path: "lab/node", isExecutable: true, base64: Buffer.from(content).toString("base64") }];
  const found = whyNotStartable({ command: [name], folder: "lab", files }, raspberryPi);
  expect(found).toEqual(problem === null ? null : expect.stringContaining(problem));
});
