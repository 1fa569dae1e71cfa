import { setFlagsFromString } from "node:v8";
import { defineConfig, type UserWorkspaceConfig } from "vitest/config";
import { QuietReporter } from "./test/quiet-reporter.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** Whether a test tries many cases, which takes longer: `vitest.system.config.ts` repeats the tests that ask. */
    isThorough: boolean;
  }
}

// With V8's defaults, 40 % of the processor time optimizes code whose tests are almost over. The workers inherit these flags.
setFlagsFromString("--no-turbo-inlining");
setFlagsFromString("--no-parallel-scavenge");
setFlagsFromString("--min-semi-space-size=16");

const usual = {
  environment: "node",
  // See docs/decisions/0032-node-loads-the-tests.md.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  setupFiles: ["test/modules.ts", "test/seed.ts"],
  provide: { isThorough: false },
  pool: "threads",
  // A worker loads each module once, not once for each test file. So a test must restore whatever it replaces.
  isolate: false,
  // One more than the cores of a small machine: many tests wait for something.
  maxWorkers: 3,
  // A deadline only ends what hangs: a test must also pass on a machine that is busy with other work.
  expect: { poll: { timeout: 120_000 } },
  testTimeout: 300_000,
  hookTimeout: 300_000,
} as const;

function project(name: string, files: string, ...except: readonly string[]): UserWorkspaceConfig {
  const include = [`{device,hardware,sim,controller,test}/${files}`];
  return { test: { ...usual, name, include, exclude: ["**/node_modules/**", "**/dist/**", ...except] } };
}

/** The tests that need only Node. `npm test` runs the quick ones, and `npm run test:slow` the campaigns and whole commands. */
export default defineConfig({
  test: {
    passWithNoTests: false,
    reporters: process.env["GITHUB_ACTIONS"] === "true" ? ["default", "github-actions"] : [new QuietReporter()],
    projects: [project("quick", "**/*.test.ts", "**/*.{slow,system}.test.ts"), project("slow", "**/*.slow.test.ts")],
  },
});
