/** All of `my-labs`, as the page reads and changes it. No path comes from the page, and no link is followed. */

import { appendFileSync, existsSync, lstatSync, mkdirSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { messageOf } from "../../device/errors.ts";
import { orElse } from "../base/file-system.ts";
import { leaveToOwner } from "../base/whole-file.ts";
import { labSchema } from "../course/lab.ts";
import { readLabs } from "../course/lab-folders.ts";
import { readFinishedSteps, stepsFile } from "../course/syllabus/read-progress.ts";
import { readText } from "../course/work/code-file.ts";
import { supplyFile } from "../course/work/supplied-file.ts";
import { reasons, type Version } from "../course/work/versions.ts";
import { editorSettings, labsFolderName, Workspace } from "../course/workspace.ts";
import { type FolderWork, finished, isLab, type StepWork } from "./labs/store/step-work.ts";

const stepsMax = 10_000;
const earlierSchema = z.object({ check: labSchema.shape.checks.element.shape.check, again: z.json() });

/** A browser's work on one step, and in `shared` what it last read from the folder. */
export const changeSchema = z.object({
  id: z.string().regex(/^.{1,300}$/),
  source: z.string().max(1_000_000, "The code has more than a million characters. Shorten it.").optional(),
  author: z.string().max(100).default("browser"),
  serial: z.number().default(0),
  prediction: z.string().optional(),
  // An earlier release may have stored the failure of a check that no longer exists.
  progress: z.object({ isPassed: z.boolean(), earlier: earlierSchema.nullable().catch(null) }).optional(),
  versions: z.array(z.object({ source: z.string(), atMs: z.int().min(0), reason: z.enum(reasons) })).default([]),
  shared: z.object({ source: z.string().optional(), prediction: z.string().optional() }).default({}),
});
type Change = z.infer<typeof changeSchema>;

export class LabsFolder {
  readonly #path: string;
  readonly #labs = new Map(readLabs().map((lab) => [`lab ${lab.name}`, lab]));

  /** @param parent The folder in which the command runs. */
  constructor(parent: string) {
    this.#path = join(parent, labsFolderName);
  }

  /** Reads all work, and begins no lab. One unreadable lab does not hide the others. */
  read(): FolderWork {
    // A read-only folder must still open.
    orElse(() => this.#upgradeEditorSettings(), undefined);
    const steps = Object.fromEntries(this.#finishedSteps().map((id) => [id, finished]));
    const problems: string[] = [];
    for (const id of this.#labs.keys()) {
      try {
        const workspace = this.#workspace(id);
        if (workspace.followEarlier()) this.#leaveToOwner([workspace.path]);
        steps[id] = workIn(workspace);
      } catch (error) {
        problems.push(messageOf(error));
      }
    }
    return { path: this.#path, steps, problems: [...new Set(problems)] };
  }

  /** Whether the page may use a lab folder. */
  shares(id: string): boolean {
    return orElse(() => this.#workspace(id).exists, false);
  }

  /** A lab's earlier versions. */
  versions(id: string): readonly Version[] {
    const code = this.#workspace(id).codeFile();
    if (existsSync(code.latestPath)) code.noteChange();
    this.#leaveToOwner([code.versionsFolder]);
    return code.versions;
  }

  /** Applies a change, and returns the step's work as the folder has it then. */
  write(change: Change): StepWork {
    if (!isLab(change.id)) return change.progress?.isPassed === true ? this.#finish(change.id) : {};
    const workspace = this.#workspace(change.id);
    if (workspace.source === null) workspace.prepare();
    merge(change, workspace);
    const { versionsFolder } = workspace.codeFile();
    this.#leaveToOwner([this.#path, workspace.path, versionsFolder]);
    return workIn(workspace);
  }

  /** Releases before 0.5.0 had the types of labs in another folder. */
  #upgradeEditorSettings(): void {
    const path = join(this.#path, "tsconfig.json");
    this.#refuseLinks(path);
    if (!readText(path)?.includes("/labs/types.")) return;
    supplyFile(path, editorSettings(this.#path));
    this.#leaveToOwner([this.#path]);
  }

  #finish(id: string): StepWork {
    const ids = this.#finishedSteps();
    if (ids.length >= stepsMax) throw new Error(`${join(this.#path, stepsFile)} is full. Remove some of its lines.`);
    mkdirSync(this.#path, { recursive: true });
    if (!ids.includes(id)) appendFileSync(join(this.#path, stepsFile), `${id}\n`);
    this.#leaveToOwner([this.#path]);
    return finished;
  }

  #finishedSteps(): readonly string[] {
    this.#refuseLinks(join(this.#path, stepsFile));
    return readFinishedSteps(this.#path);
  }

  #workspace(id: string): Workspace {
    const lab = this.#labs.get(id);
    if (lab === undefined) throw new Error(`There is no ${id}. Reload the page.`);
    const workspace = new Workspace(lab, join(this.#path, lab.name));
    for (const path of workspace.sharedPaths) this.#refuseLinks(path);
    if (lab.continues !== undefined) this.#refuseLinks(join(this.#path, lab.continues.lab, lab.file));
    return workspace;
  }

  #refuseLinks(path: string): void {
    if (path !== this.#path) this.#refuseLinks(dirname(path));
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats === undefined || stats.isFile() || stats.isDirectory()) return;
    throw new Error(`${path} is a link or a special file, which the page does not use. Replace it with a copy.`);
  }

  /** The page of a bench in namespaces is served under `sudo`, but the learner's editor runs without it. */
  #leaveToOwner(folders: readonly string[]): void {
    const paths = folders
      .filter(existsSync)
      .flatMap((folder) => [".", ...readdirSync(folder)].map((name) => join(folder, name)));
    const isRoots = (path: string): boolean => {
      const stats = lstatSync(path, { throwIfNoEntry: false });
      return stats?.uid === 0 && !stats.isSymbolicLink();
    };
    leaveToOwner(dirname(this.#path), paths.filter(isRoots));
  }
}

/** A browser replaces only what it has seen or written itself. Otherwise, its code becomes a version. */
function merge({ source, author, serial, prediction, progress, versions, shared }: Change, workspace: Workspace): void {
  const code = workspace.codeFile();
  const present = code.noteChange();
  for (const version of versions) code.add(version);
  if (source !== undefined && source !== shared.source && source !== present.source) {
    // The response to this tab's previous change may have been lost.
    const isOwn = present.author === author && present.serial < serial;
    if (isOwn || present.source === shared.source || workspace.isStart(present.source))
      code.replace({ source, author, serial }, "edit");
    else code.add({ source, atMs: Date.now(), reason: "conflict" });
  }
  const mayPredict = [null, shared.prediction].includes(workspace.prediction) && prediction !== workspace.prediction;
  if (mayPredict && prediction !== undefined && /^[a-z]$/.test(prediction)) workspace.predict(prediction);
  const isSameProgram = workspace.command === null && workspace.source === (source ?? workspace.start);
  if (progress !== undefined && isSameProgram) workspace.progress = progress;
}

function workIn({ exists, source, prediction, progress }: Workspace): StepWork {
  return exists ? { source: source ?? undefined, prediction: prediction ?? undefined, progress } : {};
}
