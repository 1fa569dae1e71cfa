import { readdirSync, readFileSync } from "node:fs";
import { defineConfig } from "vitest/config";
import { nativeModules } from "./test/native-modules.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** The user's value of `NODE_EXTRA_CA_CERTS`, for tests that reach npm's registry. */
    extraCertificates: string;
  }
}

/**
 * The slow tests: what a user does, with real processes, devices, files and an installed package.
 *
 * - "side by side": most files, because their processes mostly wait.
 * - "light": files with one cluster each, whose boards must keep promises of time. Together they leave a core idle.
 * - "alone": files that occupy both cores, or look at all benches of this machine.
 * - "idle": files whose verdicts are `unknown` if the machine stalls, so nothing may run beside them.
 * - "unhurried": files whose processes need much processor time, but keep no promises of time.
 * - "computing": campaigns, and the quick tests that use `inject("isThorough")`, repeated with more cases.
 *
 * No test is retried: a lost write must not pass because the next attempt is lucky. The last two groups have a low priority, so that `.ci/run` can start them beside "light" and "alone".
 */
const all = "{device,hardware,sim,controller,test}/**/*.system.test.ts";
const thorough = ["device", "hardware", "sim", "controller", "test"]
  .flatMap((room) => readdirSync(room, { recursive: true, encoding: "utf8" }).map((path) => `${room}/${path}`))
  .filter((path) => path.endsWith(".test.ts") && readFileSync(path, "utf8").includes('inject("isThorough")'));
const campaigns = ["controller/fuzz/*.system.test.ts", "controller/cli/{damage,fuzz,campaign/campaign}.system.test.ts"];
const unhurried = [
  "test/{documents,package}.system.test.ts",
  "device/board/disk/kill.system.test.ts",
  "controller/{cli,setup}/cards/{flash,write-card}.system.test.ts",
];
const light = [
  "controller/benches/rack/*.system.test.ts",
  "controller/benches/netns/rack.system.test.ts",
  "controller/programs/boards/*.system.test.ts",
  "controller/setup/deploy/*.system.test.ts",
  "test/pull.system.test.ts",
  "test/rack/first-day.system.test.ts",
  "test/page/live.system.test.ts",
  "test/upgrades/rolling.system.test.ts",
  "test/{redis,zookeeper}/faults.system.test.ts",
  "test/kafka/safety/{faults,limits}.system.test.ts",
];
const idle = ["test/real-servers.system.test.ts"];
const alone = [
  "controller/benches/netns/netns.system.test.ts",
  "controller/benches/local/{experiments,one-client}.system.test.ts",
  "test/zookeeper/namespaces.system.test.ts",
];

const usual = {
  environment: "node",
  // Native code of serial ports ends a process in whose threads it is loaded.
  pool: "forks",
  env: {
    // With this variable, each process of Node 20 would first parse all certificates, which takes 70 ms.
    NODE_EXTRA_CA_CERTS: "",
    // Debian keeps programs such as mosquitto in folders that only root has in its PATH.
    PATH: `${process.env["PATH"]}:/usr/sbin:/sbin`,
  },
  // Deadlines only end what hangs: a test must also pass on a machine that is busy with other work.
  expect: { poll: { timeout: 120_000, interval: 10 } },
  testTimeout: 300_000,
  hookTimeout: 300_000,
} as const;

/** These tests get only the time that others leave, so their deadlines are far away. */
const lowPriority = { setupFiles: "test/low-priority.ts", testTimeout: 1_800_000, hookTimeout: 1_800_000 } as const;

const plugins = [nativeModules()];

export default defineConfig({
  test: {
    globalSetup: "controller/base/command.fixture.ts",
    passWithNoTests: false,
    provide: { extraCertificates: process.env["NODE_EXTRA_CA_CERTS"] ?? "" },
    projects: [
      {
        plugins,
        test: {
          ...usual,
          name: "side by side",
          include: [all],
          exclude: ["**/node_modules/**", ...campaigns, ...unhurried, ...light, ...alone, ...idle],
          maxWorkers: 3,
          sequence: { groupOrder: 0 },
        },
      },
      {
        plugins,
        test: {
          ...usual,
          name: "unhurried",
          ...lowPriority,
          include: unhurried,
          maxWorkers: 3,
          sequence: { groupOrder: 0 },
        },
      },
      {
        plugins,
        test: {
          ...usual,
          name: "computing",
          provide: { isThorough: true },
          ...lowPriority,
          // As in the quick tests: the simulator is loaded and optimized once for each worker.
          isolate: false,
          include: [...campaigns, ...thorough],
          maxWorkers: 3,
          sequence: { groupOrder: 0 },
        },
      },
      { plugins, test: { ...usual, name: "light", include: light, maxWorkers: 3, sequence: { groupOrder: 1 } } },
      { plugins, test: { ...usual, name: "alone", include: alone, maxWorkers: 1, sequence: { groupOrder: 2 } } },
      { plugins, test: { ...usual, name: "idle", include: idle, maxWorkers: 1, sequence: { groupOrder: 3 } } },
    ],
  },
});
