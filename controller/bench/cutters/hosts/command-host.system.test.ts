import { expect, test } from "vitest";
import { openHost } from "./command-host.ts";

test("long output arrives whole, or the command fails", async () => {
  const host = openHost("controller", { kind: "here" });
  const print = (bytes: number) =>
    host.run(["head", "-c", String(bytes), "/dev/zero"], "", new AbortController().signal);
  expect((await print(5_000_000)).out.length).toBe(5_000_000);
  await expect(print(65 << 20)).rejects.toThrow("reaches the limit of 64 MiB");
});
