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
import { readText, serialsSchema } from "../course/work/code-file.ts";
import { tiedTo } from "../course/work/progress.ts";
import { supplyFile } from "../course/work/supplied-file.ts";
import { includes, onDisk, reasons, type Version } from "../course/work/versions.ts";
import { editorSettings, labsFolderName, Workspace } from "../course/workspace.ts";
import { type FolderWork, finished, isLab, type StepWork } from "./labs/store/step-work.ts";

const stepsMax = 10_000;
const earlierSchema = z.object({ check: labSchema.shape.checks.element.shape.check, again: z.json() });
const progressSchema = z.strictObject({
  isPassed: z.boolean(),
  // An earlier release may have stored the failure of a check that no longer exists.
  earlier: earlierSchema.nullable().catch(null),
  code: z.number().nullable().exactOptional(),
  release: z.string().max(100).exactOptional(),
});

/** A browser's work on one step, and in `shared` what it last read from the folder. */
export const changeSchema = z.object({
  id: z.string().regex(/^.{1,300}$/),
  source: z.string().max(1_000_000, "The code has more than a million characters. Shorten it.").optional(),
  author: z.string().max(100).default("browser"),
  serial: z.number().default(0),
  serials: serialsSchema,
  prediction: z.string().optional(),
  // A verdict on a program with other files is a terminal's, which the browser has only read.
  progress: progressSchema.optional().catch(undefined),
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
    const workspace = this.#workspace(id);
    workspace.upgradeProgress();
    const code = workspace.codeFile();
    if (existsSync(code.latestPath)) code.noteChange();
    this.#leaveToOwner([workspace.path, code.versionsFolder]);
    return code.versions;
  }

  /** Applies a change, and returns the step's work as the folder has it then. */
  write(change: Change): StepWork {
    if (!isLab(change.id)) return change.progress?.isPassed === true ? this.#finish(change.id) : {};
    const workspace = this.#workspace(change.id);
    if (workspace.source === null) workspace.prepare();
    workspace.upgradeProgress();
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
function merge(change: Change, workspace: Workspace): void {
  const { source, author, serial, prediction, progress, versions, shared } = change;
  const code = workspace.codeFile();
  const present = code.noteChange();
  for (const version of versions) code.add(version);
  const isLate = includes(present.serials, change);
  if (source !== undefined && source !== shared.source && source !== present.source && !isLate) {
    // The browser may not have the response to the previous change yet, from this tab or another.
    const serials = { ...change.serials, ...(author !== onDisk && serial > 0 && { [author]: serial }) };
    if (includes(serials, present) || present.source === shared.source || workspace.isStart(present.source))
      code.replace({ source, author, serial, serials }, "edit");
    else code.add({ source, atMs: Date.now(), reason: "conflict" });
  }
  const mayPredict = [null, shared.prediction].includes(workspace.prediction) && prediction !== workspace.prediction;
  if (mayPredict && prediction !== undefined && /^[a-z]$/.test(prediction)) workspace.predict(prediction);
  const isSameProgram = workspace.command === null && workspace.source === (source ?? workspace.start);
  if (progress !== undefined && isSameProgram) workspace.progress = tiedTo(workspace.source, progress);
}

function workIn(workspace: Workspace): StepWork {
  if (!workspace.exists) return {};
  const { source, prediction, progress } = workspace;
  const { latest } = workspace.codeFile();
  const serials = latest?.source === source ? latest?.serials : undefined;
  return { source: source ?? undefined, serials, prediction: prediction ?? undefined, progress };
}
