import { mkdirSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { packCommand } from "./shipment.ts";

const folder = useTemporaryFolder();
const others = [
  "notes.txt",
  "switch.password",
  "keys/controller.key.pem",
  "runs/1/a.py",
  ".venv/b.py",
  "node",
  "large.bin",
];
for (const path of ["raft.py", "adrift.py", "lib/log.py", "lib/table.csv", ...others]) {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), "");
}

function packed(words: readonly string[], from = folder) {
  const { files, ...rest } = packCommand(words, from);
  return { ...rest, paths: files.map(({ path }) => path).toSorted() };
}

test("a script is sent with the files of its language, and without results, hidden files and secrets", () => {
  const command = ["python3", "-u", "raft.py"];
  expect(packed(command)).toEqual({ command, folder: "", paths: ["adrift.py", "lib/log.py", "raft.py"] });
});

test("a binary is sent alone, and a folder whole", () => {
  expect(packed([join(folder, "node"), "lib"])).toMatchObject({
    command: ["./node", "lib"],
    paths: ["lib/log.py", "lib/table.csv", "node"],
  });
  expect(packed(["node", "."]).paths.join()).not.toMatch(/password|pem/);
});

test("a file above the current folder keeps its place", () => {
  expect(packed([join(folder, "node")], join(folder, "lib"))).toEqual({
    command: ["./../node"],
    folder: "lib",
    paths: ["node"],
  });
});

test("more than 64 MiB are refused, with the rule", () => {
  truncateSync(join(folder, "large.bin"), 65 << 20);
  expect(() => packed(["python3", "raft.py", "large.bin"])).toThrow(/4 files with 65 MiB, but boards accept/);
});
