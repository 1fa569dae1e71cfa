/**
 * A process that writes a log until it is killed: `node writer.mjs DATA`. It prints `ready`, and after each durable
 * save a line `<last index> <term>`. The entries depend only on index and term.
 */

import { writeSync } from "node:fs";
import { openStorage } from "../../storage/index.ts";
import { batch, boot, snapshotAt, startCompaction } from "../../storage/storage.fixture.ts";
import type { Storage } from "../../storage/storage.ts";
import { openDataFolder } from "./data-folder.ts";
import { openFileDisk } from "./file-disk.ts";
import { entryAt, segmentBytesMax, voteIn } from "./written.fixture.ts";

const folder = await openDataFolder(process.argv[2] ?? "");
const disk = await openFileDisk(folder.logFolder);
openStorage(
  disk,
  boot,
  { segmentBytesMax },
  () => {},
  (opened) => {
    if (opened.kind !== "ready") throw new Error(JSON.stringify(opened));
    const { storage, recovered } = opened;
    print("ready");
    endOfLog = recovered.entries.at(-1)?.index ?? recovered.snapshot?.index ?? 0;
    // Several saves at the same time, so that flushes are shared.
    for (let lane = 0; lane < 3; lane += 1) write(storage, recovered.hardState.term + 1);
  },
);

let term = 0;
let saves = 0;
let endOfLog = 0;

/** Saves a few entries, sometimes with a new term and vote, and then calls itself again. */
function write(storage: Storage, termMin: number): void {
  saves += 1;
  const votes = saves % 7 === 1;
  term = Math.max(term, termMin);
  if (votes) term += 1;
  const termOfEntries = term;
  const first = endOfLog + 1;
  const entries = Array.from({ length: saves % 4 }, (_, at) => entryAt(first + at, termOfEntries));
  const lastIndex = first - 1 + entries.length;
  endOfLog = lastIndex;
  const hardState = votes ? { term, votedFor: voteIn(term) } : null;
  storage.save(batch({ hardState, entries }), (result) => {
    if (!result.ok) throw new Error(result.error.message);
    print(`${lastIndex} ${termOfEntries}`);
    if (saves % 50 === 0 && entries.length > 0) {
      startCompaction(storage, snapshotAt(lastIndex, termOfEntries), 20, (compacted) => {
        if (!compacted.ok) throw new Error(compacted.error.message);
      });
    }
    write(storage, termMin);
  });
}

function print(line: string): void {
  writeSync(1, `${line}\n`);
}
