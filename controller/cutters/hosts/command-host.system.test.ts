import { existsSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { openHost } from "./command-host.ts";

/** Like SSH, it passes its input to the command but no signals, and its output ends with it. */
const simulatedSsh = `#!/bin/sh
for command; do :; done
exec 3<&0
sh -c "$command" <&3 >/dev/null 2>&1 &
wait $!
`;

test("given a command that is held over SSH, when it is ended, then it has finished on the other machine", async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, "ssh"), simulatedSsh, { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}${delimiter}${process.env["PATH"]}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
  });
  const host = openHost("lines", { kind: "ssh", host: "localhost", user: null });
  const held = host.hold(["sh", "-c", 'touch "$0/held"; cat; touch "$0/released"', folder]);
  await expect.poll(() => existsSync(join(folder, "held"))).toBe(true);
  await held.end();
  expect(await held.ended).toMatchObject({ status: 0 });
  expect(existsSync(join(folder, "released"))).toBe(true);
});

test("long output arrives whole, or the command fails", async () => {
  const host = openHost("controller", { kind: "here" });
  const print = (bytes: number) =>
    host.run(["head", "-c", String(bytes), "/dev/zero"], "", new AbortController().signal);
  expect((await print(5_000_000)).out.length).toBe(5_000_000);
  await expect(print(65 << 20)).rejects.toThrow("reaches the limit of 64 MiB");
});
