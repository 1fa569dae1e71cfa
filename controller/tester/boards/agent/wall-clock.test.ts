import { expect, test } from "vitest";
import { missingLibrary } from "./wall-clock.ts";

test.each([
  ["/usr/bin/apt", "apt install"],
  ["/boot/firmware/adrift.image", "Adrift's image"],
  ["/usr/bin/dnf", "the system's packages"],
])("given a machine with %s and without libfaketime, then the advice names %s", (file, advice) => {
  expect(missingLibrary((path) => path === file)).toContain(advice);
});
