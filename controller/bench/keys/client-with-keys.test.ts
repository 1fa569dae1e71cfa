import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { clientWithKeys } from "./client-with-keys.ts";

const bench = parseBench("boards: 3", "bench.yaml");

let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
  for (const name of ["authority", "controller", "broker", "pi-1", "pi-2", "pi-3"]) addKeys(name);
});

function addKeys(name: string): void {
  for (const file of [`${name}.pem`, `${name}.key.pem`]) writeFileSync(join(folder, file), "");
}

test("finds the default client before others, and the controller if no client has keys", () => {
  expect(clientWithKeys(folder, bench)).toBe("controller");
  writeFileSync(join(folder, "aaron.pem"), "without its private key");
  addKeys("anna");
  expect(clientWithKeys(folder, bench)).toBe("anna");
  addKeys("client");
  expect(clientWithKeys(folder, bench)).toBe("client");
});
