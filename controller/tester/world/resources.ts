/** Notices when this machine lacks the space, the files, the processes or the memory that the nodes of a run need. */

import { readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { errorCode } from "../../../device/errors.ts";
import { orElse } from "../../base/file-system.ts";
import { type Doubt, voiding } from "../programs/doubt.ts";
import type { ProgramFailure } from "../programs/failures.ts";

/** What is measured. */
export type Resources = {
  /** What TMPDIR has left. */
  free(): { readonly bytes: number; readonly inodes: number };
  /** Writes a small file there, which also shows a quota. Returns the error's code, or `null`. */
  tryWrite(): string | null;
  /** How many files a process may open. */
  readonly openFilesMax: number;
};

const lookEveryMs = 5;
const looksPerWrite = 50;
/** File systems reject writes shortly before their last block is used. */
const full = { bytes: 64 << 10, inodes: 1 } as const;
/** With less, a program may fill the disk and remove its file again between two looks. */
const scarce = { bytes: 32 << 20, inodes: 256, openFiles: 1_024 } as const;
/** With more, a log line about a full disk is about another disk. */
const roomyBytes = 1 << 30;

const noSpace = /ENOSPC|no space left on device|disk is full/i;
const noQuota = /EDQUOT|disk quota exceeded/i;
/** How the C library, libuv, Go, Python, Java and shells report a limit of the whole machine or user. */
const noProcess =
  /ENFILE|too many open files in system|pthread_create|uv_thread_create|failed to create new OS thread|can't start new thread|unable to create (?:new )?native thread|(?:spawn|fork)\b.*(?:EAGAIN|ENOMEM|resource temporarily unavailable)|can(?:no|')t fork/i;
const startErrors = ["EAGAIN", "EMFILE", "ENFILE", "ENOMEM"];
/** That of a shell whose command has got `SIGKILL`. */
const killedStatus = 137;

const spaceAdvice = "Free some space there, or set TMPDIR to another folder.";
const limitAdvice = "Raise the limits that ulimit -a shows, or end other programs.";

/** Watches from its creation until `stop`. The disks of `disk-full` are other file systems, so that fault does not count. */
export class ResourceWatch {
  /** The run's time, once it has one. */
  nowUs: () => number = () => 0;
  readonly #resources: Resources;
  readonly #timer = setInterval(() => this.look(), lookEveryMs).unref();
  #looks = 0;
  #lookedUs = 0;
  /** The times of the last two writes that have worked. A log line may come late, so it counts from the earlier one. */
  #writtenUs: readonly [number, number] = [0, 0];
  #leastBytes = Number.POSITIVE_INFINITY;
  /** The first doubt of each kind. */
  readonly #doubts: { exhausted?: Doubt; limited?: Doubt; scarce?: Doubt } = {};

  constructor(resources: Resources = thisMachine) {
    this.#resources = resources;
  }

  /** Whether the run must end. Adrift's own records of the nodes' files may be incomplete from then on. */
  get isExhausted(): boolean {
    return this.#doubts.exhausted !== undefined;
  }

  /** Called by a timer. */
  look(): void {
    const { bytes, inodes } = this.#resources.free();
    this.#leastBytes = Math.min(this.#leastBytes, bytes);
    if (bytes < full.bytes || inodes < full.inodes) this.#noteFull(this.#lookedUs);
    else if (bytes < scarce.bytes || inodes < scarce.inodes) {
      const reason = `TMPDIR (${tmpdir()}) is nearly full, which may be the cause. ${spaceAdvice}`;
      this.#doubts.scarce ??= { reason, causes: "outages", fromUs: this.#lookedUs };
    }
    this.#lookedUs = this.nowUs();
    this.#looks += 1;
    if (this.#looks % looksPerWrite === 0) this.#write();
  }

  /** Takes a line of a node's log. */
  noteLine(line: string): void {
    const [fromUs] = this.#writtenUs;
    if (noSpace.test(line)) this.look();
    if (noSpace.test(line) && this.#leastBytes < roomyBytes) this.#noteFull(fromUs);
    // Nothing confirms this line, and a service may have quotas of its own. So the run goes on.
    if (noQuota.test(line)) {
      const reason = `A node has logged an exceeded quota, which may be that of TMPDIR (${tmpdir()}). ${spaceAdvice}`;
      this.#doubts.limited ??= { reason, causes: "wrong answers", fromUs };
    }
    if (noProcess.test(line)) this.#noteLimit(fromUs);
  }

  /** Call it before the nodes' files are removed. @param failure What has ended the run, if anything. */
  stop(failure: ProgramFailure | null): readonly Doubt[] {
    clearInterval(this.#timer);
    const { ending, lastErrors = [] } = failure ?? {};
    for (const line of lastErrors) this.noteLine(line);
    if (ending?.kind === "unstarted" && startErrors.includes(ending.code ?? "")) this.#noteLimit(this.nowUs());
    if (ending?.kind === "exited" && (ending.signal === "SIGKILL" || ending.status === killedStatus)) {
      const reason =
        "No fault has killed it, so this machine may be out of memory. End other programs, or use fewer nodes.";
      this.#doubts.limited ??= { reason, causes: "outages", fromUs: this.#writtenUs[0] };
    }
    this.look();
    this.#write();
    const { openFilesMax } = this.#resources;
    if (openFilesMax < scarce.openFiles) {
      const reason = `A process may open only ${openFilesMax} files here, which may be the cause. ${limitAdvice}`;
      this.#doubts.scarce ??= { reason, causes: "outages" };
    }
    const { exhausted, limited, scarce: ofScarcity } = this.#doubts;
    return [exhausted, limited, ofScarcity].filter((doubt) => doubt !== undefined);
  }

  #write(): void {
    const code = this.#resources.tryWrite();
    const [, fromUs] = this.#writtenUs;
    if (code === "ENOSPC" || code === "EDQUOT") this.#noteFull(fromUs);
    else if (code === "EMFILE" || code === "ENFILE")
      this.#doubts.exhausted ??= voiding(`Adrift has run out of open files. ${limitAdvice}`, fromUs);
    else this.#writtenUs = [fromUs, this.nowUs()];
  }

  #noteFull(fromUs: number): void {
    const reason = `TMPDIR (${tmpdir()}), which has the nodes' files, ran out of space, inodes or quota. ${spaceAdvice}`;
    this.#doubts.exhausted ??= voiding(reason, fromUs);
  }

  #noteLimit(fromUs: number): void {
    const reason = `This machine has refused a node a process, a thread or a file. ${limitAdvice}`;
    this.#doubts.limited ??= { reason, causes: "outages", fromUs };
  }
}

const sample = new Uint8Array(16 << 10).fill(1);

const thisMachine: Resources = {
  free() {
    // Some file systems report a total of 0 for either.
    const disk = orElse(() => statfsSync(tmpdir()), null);
    return {
      bytes: disk?.blocks ? disk.bavail * disk.bsize : Number.POSITIVE_INFINITY,
      inodes: disk?.files ? disk.ffree : Number.POSITIVE_INFINITY,
    };
  },
  tryWrite() {
    const path = join(tmpdir(), `adrift-space-${crypto.randomUUID()}`);
    try {
      writeFileSync(path, sample, { flag: "wx", mode: 0o600 });
      return null;
    } catch (error) {
      return errorCode(error);
    } finally {
      orElse(() => rmSync(path, { force: true }), undefined);
    }
  },
  openFilesMax: Number(
    orElse(() => /^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "latin1"))?.[1], undefined) ??
      Number.POSITIVE_INFINITY,
  ),
};
