/** Reads the labs from their folders. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { findWord, plainWord } from "../../device/spelling/words.ts";
import { readYamlFile } from "../../hardware/yaml-file.ts";
import { adrift } from "../base/invocation.ts";
import { UserError } from "../base/shell.ts";
import { type Lab, labSchema } from "./lab.ts";

const labsFolder = fileURLToPath(new URL("../../docs/labs/", import.meta.url));

/** All labs, by number. */
export function readLabs(): readonly Lab[] {
  const names = readdirSync(labsFolder).filter((name) => existsSync(join(labsFolder, name, "lab.yaml")));
  return names.map((name) => readLab(join(labsFolder, name))).sort((a, b) => a.number - b.number);
}

function readLab(path: string): Lab {
  const file = join(path, "lab.yaml");
  const { value } = readYamlFile(readFileSync(file, "utf8"), file, labSchema);
  const name = basename(path);
  return { ...value, number: Number.parseInt(name, 10), name, path };
}

/** @throws {UserError} if there is no lab with this number or name */
export function findLab(given: string): Lab {
  const labs = readLabs();
  const typed = plainWord(given).replace(/^0(?=\d$)/, "");
  const lab = labs.find(({ number, name }) => typed === String(number) || findWord(given, [name]) === name);
  if (lab !== undefined) return lab;
  const numbers = labs.map(({ number }) => number).join(", ");
  throw new UserError(`There is no lab "${given}". There are labs ${numbers}: "${adrift} lab" lists them.`);
}
