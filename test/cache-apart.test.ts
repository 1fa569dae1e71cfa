import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const root = fileURLToPath(new URL("..", import.meta.url));

/** The cache's own files: those in or named like its folders, also for its lab and for its comparison of speed. */
const own = /(?:^|[/-])(?:redis|cache)[/.-]/;

const listsAndSchemas = [
  "controller/benches/speed/choices.ts",
  "controller/benches/speed/peers.ts",
  "controller/cli/local/protocol-options.ts",
  "controller/page/tab/services/panels.ts",
  "controller/services/services.ts",
  "device/board/configuration/configuration-schema.ts",
  "device/gateway/protocols.ts",
  "device/machine/machines.ts",
  "hardware/protocols.ts",
  "sim/services/services.ts",
];

const shared = ["controller", "device", "hardware", "sim"]
  .flatMap((room) =>
    readdirSync(join(root, room), { recursive: true }).map((path) => `${room}/${path}`.replaceAll("\\", "/")),
  )
  .filter((path) => /\.tsx?$/.test(path) && !/\.(?:test|fixture|suite)\.tsx?$/.test(path))
  .filter((path) => !own.test(path) && !listsAndSchemas.includes(path))
  .map((path) => ({ path, text: readFileSync(join(root, path), "utf8") }));

test("no shared source file names Redis", () => {
  expect(shared.length).toBeGreaterThan(100);
  expect(
    shared.filter(({ text }) => /redis(?![a-z])/i.test(text.replace(/[A-Z]/g, " $&"))).map(({ path }) => path),
  ).toEqual([]);
});

test("no shared source file imports the cache's folders", () => {
  const imports = shared.flatMap(({ path, text }) =>
    Array.from(text.matchAll(/(?:from |import\()"(\.[^"]+)"/g), ([, target = ""]) => ({
      path,
      target: join(dirname(path), target),
    })),
  );
  expect(imports.filter(({ target }) => /\/(?:redis|cache)\//.test(target))).toEqual([]);
});
