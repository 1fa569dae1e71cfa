import { delimiter } from "node:path";
import { defineConfig } from "vitest/config";
import { groups } from "./test/groups.ts";

const usual = {
  environment: "node",
  // See docs/decisions/0032-node-loads-the-tests.md.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  // Native code of serial ports ends a process in whose threads it is loaded.
  pool: "forks",
  setupFiles: ["test/modules.ts", "test/seed.ts"],
  env: {
    // A test that has no mirror of its own fails, and does not download from nodejs.org.
    NODEJS_ORG_MIRROR: "no-mirror:",
    // Debian keeps programs such as mosquitto in folders that only root has in its PATH.
    PATH: [process.env["PATH"], "/usr/sbin", "/sbin"].join(delimiter),
  },
  // Deadlines only end what hangs: a test must also pass on a machine that is busy with other work.
  expect: { poll: { timeout: 120_000, interval: 10 } },
} as const;

/** The system tests: what a user does, with real processes, devices, files and an installed package. Each group is a project. */
export default defineConfig({
  test: {
    globalSetup: "controller/base/command.fixture.ts",
    passWithNoTests: false,
    projects: groups.map(({ name, files, filesAtOnce, minutesMax = 5, isThorough = false }, at) => ({
      test: {
        ...usual,
        name,
        include: [...files],
        exclude: ["**/node_modules/**", ...groups.slice(0, at).flatMap((earlier) => earlier.files)],
        provide: { isThorough },
        isolate: !isThorough,
        testTimeout: 60_000 * minutesMax,
        hookTimeout: 60_000 * minutesMax,
        maxWorkers: filesAtOnce,
        // A file that runs alone may start one cluster for each core with `describe.concurrent`.
        ...(filesAtOnce === 1 && { maxConcurrency: 2 }),
        sequence: { groupOrder: at + 1 },
      },
    })),
  },
});
