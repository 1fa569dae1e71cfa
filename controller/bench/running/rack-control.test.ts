import { expect, onTestFinished, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { readRack } from "./find-rack.ts";
import { findRackControl } from "./rack-control.ts";

test("given a built-in rack, which has no file in the folder, then no command is found to hold its cutters", async () => {
  const folder = temporaryFolder();
  vi.stubEnv("XDG_STATE_HOME", folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { path } = await readRack("rack:three-pis", folder);
  expect(await findRackControl(path)).toBeNull();
});
