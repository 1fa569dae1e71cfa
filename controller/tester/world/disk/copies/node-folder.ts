/** All that one node has for itself on this machine: its data directory, its copy of the project, and its temporary files. */

import { mkdirSync } from "node:fs";
import { delimiter, join, sep } from "node:path";
import { namesIn, realPath, removePath } from "../../../../base/file-system.ts";
import { type ProgramCommand, preload } from "../../../programs/command.ts";
import { type Change, ProjectCopy } from "./project-copy.ts";
import type { ProjectSnapshot } from "./project-snapshot.ts";

/** The temporary folders in which loaders keep compiled code. They stay, since filling them costs more than a short run. */
const loaderCaches = /^(?:tsx-|node-compile-cache$|v8-compile-cache|jiti$)/;

/** What may stand before and after a path within a word, as in `--file=/a/b` or `/a:/b`. */
const boundary = String.raw`\s"'=,${delimiter}`;

/** The folder of one node. */
export class NodeFolder {
  readonly data: string;
  readonly temporary: string;
  readonly project: ProjectCopy;

  /** Makes a folder that does not exist yet. */
  constructor(snapshot: ProjectSnapshot, path: string) {
    this.data = join(path, "data");
    this.temporary = join(path, "tmp");
    for (const folder of [this.data, this.temporary]) mkdirSync(folder, { recursive: true });
    this.project = new ProjectCopy(snapshot, join(path, "copy"));
  }

  /** The command as it starts in this folder. Absolute paths into the project lead to the copy. */
  commandOf(command: ProgramCommand): ProgramCommand {
    const { data, temporary, project } = this;
    const folder = project.pathOf(realPath(command.folder));
    const mapped = this.#mapper(command.folder);
    // Adrift may be installed in the project, and Node's permission model would not follow the copy's link to it.
    const inCopy = (word: string) => word.split(preload).map(mapped).join(preload);
    const variables = Object.entries(command.environment).map(([name, value]) => [name, value && inCopy(value)]);
    const own = { ADRIFT_DATA: data, PWD: folder, TMPDIR: temporary, TMP: temporary, TEMP: temporary };
    // Otherwise npm would write to the home folder at each start, and the run would need an overlay.
    const ofNpm = { npm_config_logs_dir: temporary };
    return {
      ...command,
      file: inCopy(command.file),
      args: command.args.map(inCopy),
      folder,
      environment: { ...Object.fromEntries(variables), ...own, ...ofNpm },
      copy: { root: project.root + sep, original: project.snapshot.root.path, top: project.top },
    };
  }

  /** Makes it as new. */
  reset(changes: readonly Change[] = this.project.findChanges()): void {
    this.project.undo(changes);
    removePath(this.data);
    mkdirSync(this.data);
    mkdirSync(this.temporary, { recursive: true });
    for (const name of namesIn(this.temporary)) if (!loaderCaches.test(name)) removePath(join(this.temporary, name));
  }

  /** @param working The working directory as the user has written it, which may be through a link. */
  #mapper(working: string): (word: string) => string {
    const { mapped } = this.project.snapshot;
    const spellings = mapped.includes(realPath(working)) ? [...mapped, working] : mapped;
    if (spellings.length === 0) return (word) => word;
    const escaped = spellings.map(RegExp.escape).join("|");
    const paths = new RegExp(String.raw`(?<=^|[${boundary}]|:|://)(?:${escaped})(?=$|[${boundary}\\/])`, "g");
    return (word) => word.replace(paths, (folder) => this.project.pathOf(realPath(folder)));
  }
}
