/** Checks that a board can start a program, so that a missing interpreter is not judged as the program's mistake. */

import { posix } from "node:path";
import type { Shipment } from "../protocol.ts";

/** What a board offers. */
export type Machine = {
  readonly system: NodeJS.Platform;
  readonly architecture: string;
  hasCommand(name: string): boolean;
};

/** Processors by their number in an ELF file, with Node's names. */
const architectures: { readonly [machine: number]: string } = {
  3: "ia32",
  40: "arm",
  62: "x64",
  183: "arm64",
  243: "riscv64",
};
/** A 64-bit Linux also runs the programs of its 32-bit predecessor. */
const predecessors: { readonly [architecture: string]: string } = { x64: "ia32", arm64: "arm" };

/** Why the program cannot start, as a sentence without its subject, the board; `null` if it can. */
export function whyNotStartable({ command: [name = ""], folder, files }: Shipment, machine: Machine): string | null {
  const file = name.includes("/") ? files.find(({ path }) => path === posix.join(folder, name)) : undefined;
  const head = Buffer.from(file?.base64.slice(0, 512) ?? "", "base64");
  const missing = (file === undefined ? [name] : interpretersIn(head)).find((each) => !machine.hasCommand(each));
  if (missing !== undefined) {
    return `has no command "${missing}" that an ordinary user can run. Install it there, or test a compiled program.`;
  }
  const { system, architecture } = machine;
  const builtFor = targetOf(head);
  const runs = [architecture, predecessors[architecture]].map((each) => `Linux on ${each}`);
  if (system !== "linux" || builtFor === null || runs.includes(builtFor)) return null;
  return `cannot run ${name}, which was built for ${builtFor}. Build it for ${runs[0]}.`;
}

/** The commands in a script's first line: `#!/usr/bin/env python3` needs two. */
function interpretersIn(head: Buffer): readonly string[] {
  const [, line] = /^#![ \t]*([^\n]+)/.exec(head.toString("utf8")) ?? [];
  const [first, ...words] = line?.split(/[ \t]+/) ?? [];
  if (first === undefined) return [];
  return first.endsWith("/env") ? [first, ...words.filter((word) => /^[^-][^=]*$/.test(word)).slice(0, 1)] : [first];
}

/** The system for which a binary was built; `null` for other files. */
function targetOf(head: Buffer): string | null {
  if (head.length < 20) return null;
  const magic = head.toString("hex", 0, 4);
  if (magic === "7f454c46") return `Linux on ${architectures[head.readUInt16LE(18)] ?? "another CPU architecture"}`;
  if (magic === "cffaedfe" || magic === "cafebabe") return "macOS";
  return magic.startsWith("4d5a") ? "Windows" : null;
}
