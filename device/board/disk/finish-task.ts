/** Disk operations as promises. */

import type { DiskResult, Done } from "../../storage/disk.ts";
import { run, type Task } from "../../storage/task.ts";
import { DataFolderError } from "./data-folder-error.ts";

/** Starts an operation. Rejects with a `DataFolderError` if it fails. */
export async function resultOf<Value>(start: (done: Done<Value>) => void): Promise<Value> {
  const result = await new Promise<DiskResult<Value>>(start);
  if (!result.ok) throw new DataFolderError(result.error.message);
  return result.value;
}

/** Likewise for a task. */
export function finishTask<Value>(task: Task<Value>): Promise<Value> {
  return resultOf((done) => run(task, done));
}
