/** One lab, and the forms in which learners hand it in. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import AdmZip from "adm-zip";
import { readLabs } from "../lab-folders.ts";
import { formatSavedWork } from "../syllabus/saved-work.ts";

export const labs = readLabs();
export const lab = labs[7];
export const [start, answer] = ["start", "answer"].map((kind) => readFileSync(join(lab.path, kind, lab.file), "utf8"));
export const program = `my-labs/${lab.name}/${lab.file}`;

export function writeIn(folder: string, name: string, content: string | Buffer): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), content);
  return name;
}

export function zipOf(files: Record<string, string | Buffer>): Buffer {
  const zip = new AdmZip();
  // The library would correct a name that it is given at first.
  for (const [at, [name, content]] of Object.entries(files).entries()) zip.addFile(`${at}`, content).entryName = name;
  return zip.toBuffer();
}

export const workOf = (name: string, source: string) =>
  formatSavedWork({ name, labs: { [lab.name]: { source, prediction: "a", isPassed: true } }, stories: [] });
export const moodle = (learner: string) => `${learner}_assignsubmission_file`;
