import { expect, test } from "vitest";
import { sourceImports } from "./lint/source-imports.fixture.ts";

/** `own`: the files in or named like its folders, also for its lab and for its comparison of speed. */
const services = [
  {
    system: "Redis",
    own: /(?:^|[/-])(?:redis|cache)[/.-]|\/labs\/11-/,
    folders: /\/(?:redis|cache)\//,
  },
  {
    system: "Kafka",
    own: /(?:^|[/-])(?:kafka|event-log)[/.-]|\/labs\/12-|^device\/(?:partitions|machine\/topics|machine\/groups)\//,
    folders: /\/(?:kafka|event-log)\/|^device\/(?:partitions|machine\/topics|machine\/groups)\//,
  },
];

const lists = [
  "controller/benchmark/peers.ts",
  "controller/cli/services/commands.ts",
  "controller/page/stories/all.ts",
  "controller/page/tab/services/panels.ts",
  "controller/experiment/services/services.ts",
  "device/board/configuration/configuration-schema.ts",
  "device/gateway/protocols.ts",
  "device/machine/machines.ts",
  "sim/services/services.ts",
];

test.each(services)("shared code imports the service for $system clients only through lists", ({ own, folders }) => {
  const importers = sourceImports.filter(({ file, target }) => folders.test(target) && !own.test(file));
  expect(importers).not.toEqual([]);
  expect(importers.filter(({ file }) => !lists.includes(file))).toEqual([]);
});
