/** Shows the failures of `adrift lab` in the browser. */

import type { LoopbackServer } from "../../../device/broker/loopback-server.ts";
import { openBrowser } from "../../base/browser.ts";
import { portsFrom } from "../../base/ports.ts";
import type { Shell } from "../../base/shell.ts";
import { recordCommand, silentFollower } from "../../course/any-language/command-session.ts";
import { readProgramFiles, readSources } from "../../course/any-language/program-files.ts";
import type { LabFailure } from "../../course/grade.ts";
import type { Lab } from "../../course/lab.ts";
import { type TerminalRun, terminalRunFile } from "../../course/terminal/terminal-run.ts";
import type { Workspace } from "../../course/workspace.ts";
import { pageAddress } from "../../page/access/token.ts";
import { LabsFolder } from "../../page/labs-folder.ts";
import { servePage } from "../../page/server.ts";
import type { SiteFile } from "../../page/site.ts";
import { findCommand } from "../../tester/programs/find-program.ts";

/** Where the page is served, and whether a browser is opened. */
export type PageOptions = { readonly port: number; readonly browser: boolean };

/** The page of one lab. Its server starts on first use. */
export class LabPage {
  readonly #shell: Shell;
  readonly #lab: Lab;
  readonly #workspace: Workspace;
  readonly #options: PageOptions;
  readonly #site = new Map<string, SiteFile>();
  #server: LoopbackServer | null = null;

  constructor(shell: Shell, lab: Lab, workspace: Workspace, options: PageOptions) {
    this.#shell = shell;
    this.#lab = lab;
    this.#workspace = workspace;
    this.#options = options;
  }

  /** Opens the run of a failure, and returns its address. */
  async show(failure: LabFailure): Promise<string> {
    const run = await this.#runOf(failure);
    if (run !== null) this.#site.set(terminalRunFile, { type: "application/json", content: JSON.stringify(run) });
    this.#server ??= await this.#serve();
    const view = run === null ? "code" : "run";
    const address = `${pageAddress(this.#server.port)}labs.html#${this.#lab.number}/${view}`;
    const isWanted = this.#options.browser && !this.#shell.noteInterruption().isRequested;
    if (isWanted && this.#shell.out.isTerminal) openBrowser(address);
    return address;
  }

  async close(): Promise<void> {
    await this.#server?.close();
  }

  async #serve(): Promise<LoopbackServer> {
    // Imported lazily: most sessions need no page.
    const { readSite } = await import("../../page/site.ts");
    for (const [name, file] of await readSite(null)) this.#site.set(name, file);
    return await servePage(this.#site, await portsFrom(this.#options.port)(), null, this.#shell.folder);
  }

  /** `null` if the page can edit the program. It then finds the code and the failing case in `my-labs`. */
  async #runOf(failure: LabFailure): Promise<TerminalRun | null> {
    const { path, command: words } = this.#workspace;
    const lab = this.#lab.name;
    if (words !== null) {
      const find = () => ({ command: findCommand(undefined, words, path), path, folder: path });
      const recorded = await recordCommand(find, failure, silentFollower(this.#shell));
      const stoppedIn = recorded.failure.place?.split(":", 1) ?? [];
      return { ...recorded, lab, files: readProgramFiles(this.#workspace, stoppedIn) };
    }
    const bundle = await this.#workspace.bundle();
    // The file was saved a moment ago, with a mistake that the page will show.
    if ("problem" in bundle) return null;
    const files = readSources(path, [this.#lab.file, ...JSON.parse(bundle.map).sources]);
    return files.length === 1 && new LabsFolder(this.#shell.folder).shares(`lab ${lab}`)
      ? null
      : { failure, bundle, lab, files };
  }
}
