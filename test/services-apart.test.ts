import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";

const root = fileURLToPath(new URL("..", import.meta.url));

/** `own`: the files in or named like its folders, also for its lab and for its comparison of speed. */
const services = [
  {
    system: "Redis",
    own: /(?:^|[/-])(?:redis|cache)[/.-]/,
    folders: /\/(?:redis|cache)\//,
    // Lab 20 runs the real one.
    namesakes: [
      "controller/course/labs/20-the-real-thing/real-servers.ts",
      "controller/course/labs/20-the-real-thing/checks.ts",
    ],
  },
  {
    system: "Kafka",
    own: /(?:^|[/-])(?:kafka|event-log)[/.-]|^device\/(?:partitions|machine\/topics|machine\/groups)\//,
    folders: /\/(?:kafka|event-log)\/|^device\/(?:partitions|machine\/topics|machine\/groups)\//,
    // Maelstrom has a workload of this name. Pull replication and its mutants credit Kafka's Raft.
    namesakes: [
      "controller/tester/workload/",
      "controller/cli/trial/",
      "device/raft/",
      "sim/pull-mutants.ts",
      "controller/page/stories/pull.ts",
      "controller/course/syllabus/chapters.ts",
    ],
  },
];

const listsAndSchemas = [
  "controller/base/packages.ts",
  "controller/course/syllabus/papers.ts",
  "controller/benchmark/choices.ts",
  "controller/benchmark/peers.ts",
  "controller/cli/local/protocol-options.ts",
  "controller/cli/services/commands.ts",
  "controller/page/stories/all.ts",
  "controller/page/tab/services/panels.ts",
  "controller/experiment/services/services.ts",
  "device/board/configuration/configuration-schema.ts",
  "device/gateway/protocols.ts",
  "device/machine/machines.ts",
  "device/spelling/foreign-words.ts",
  "device/spelling/protocol-settings.ts",
  "hardware/protocols.ts",
  "sim/services/services.ts",
];

const sources = ["controller", "device", "hardware", "sim"]
  .flatMap((room) =>
    readdirSync(join(root, room), { recursive: true }).map((path) => `${room}/${path}`.replaceAll("\\", "/")),
  )
  .filter((path) => /\.tsx?$/.test(path) && !/\.(?:test|fixture|suite)\.tsx?$/.test(path))
  .filter((path) => !listsAndSchemas.includes(path))
  .map((path) => ({ path, text: readFileSync(join(root, path), "utf8") }));

describe.each(services)("the service for the clients of $system", ({ system, own, folders, namesakes }) => {
  const others = sources.filter(({ path }) => !own.test(path));

  test("no other source file names that system", () => {
    const name = new RegExp(`${system}(?![a-z])`, "i");
    const naming = others.filter(({ text }) => name.test(text.replace(/[A-Z]/g, " $&"))).map(({ path }) => path);
    expect(others.length).toBeGreaterThan(100);
    expect(naming.filter((path) => !namesakes.some((folder) => path.startsWith(folder)))).toEqual([]);
  });

  test("no other source file imports its folders", () => {
    const imports = others.flatMap(({ path, text }) =>
      Array.from(text.matchAll(/(?:from |import\()"(\.[^"]+)"/g), ([, target = ""]) => ({
        path,
        target: join(dirname(path), target),
      })),
    );
    expect(imports.filter(({ target }) => folders.test(target))).toEqual([]);
  });
});
