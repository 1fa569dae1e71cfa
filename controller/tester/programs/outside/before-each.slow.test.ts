import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { runBeforeEach } from "./before-each.ts";

const cleanup = { watch: () => undefined, forget: () => undefined };
const hanging = "setInterval(() => {}, 1000)";

function reset(source: string, limitMs = 120_000, isInterrupted = false): Promise<void> {
  const text = `"${process.execPath}" -e "${source}"`;
  return runBeforeEach({ text, folder: tmpdir(), limitMs }, cleanup, () => isInterrupted);
}

test("a command that fails leaves no verdict, and its output is shown without passwords", async () => {
  await expect(reset("console.error('no redis://me:secret@db'); process.exitCode = 3")).rejects.toMatchObject({
    kind: "unknown",
    message: expect.stringMatching(/exit status 3\. Its last output:\n {2}no redis:\/\/me:\*{3}@db$/),
  });
});

test("a command that hangs is ended at its limit", async () => {
  await expect(reset(hanging, 100)).rejects.toThrow("has not ended within 0.1 s");
});

test("an interruption ends the command without an error", async () => {
  await expect(reset(hanging, undefined, true)).resolves.toBeUndefined();
});
