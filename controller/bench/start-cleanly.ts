/** Undoes the steps of a start in reverse order, when what was started ends or when a later step fails. */

import type { BenchClosing } from "../base/bench.ts";

/** Registers how to undo a step. */
export type AtEnd = (undo: () => Promise<unknown>) => void;

/**
 * Calls `start`, which registers how to undo each of its steps. If it fails, they are undone at once, otherwise by `close`.
 *
 * @param start its second argument takes sentences about what could not be undone, which `close` returns
 */
export async function startCleanly<Started>(
  start: (atEnd: AtEnd, leftovers: string[]) => Promise<Started>,
): Promise<Started & { close(): Promise<BenchClosing> }> {
  const steps: (() => Promise<unknown>)[] = [];
  const leftovers: string[] = [];
  let closing: Promise<BenchClosing> | null = null;

  /** A step that cannot be undone does not prevent the others. */
  async function undoAll(): Promise<BenchClosing> {
    const errors: unknown[] = [];
    for (const undo of steps.toReversed()) {
      try {
        await undo();
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
    return { leftovers };
  }

  function close(): Promise<BenchClosing> {
    closing ??= undoAll();
    return closing;
  }

  try {
    return { ...(await start((undo) => steps.push(undo), leftovers)), close };
  } catch (error) {
    await close().catch(() => undefined);
    throw error;
  }
}

/** Runs `use`, and then undoes its steps. */
export async function withCleanup<Result>(use: (atEnd: AtEnd) => Promise<Result>): Promise<Result> {
  const { result, close } = await startCleanly(async (atEnd) => ({ result: await use(atEnd) }));
  await close();
  return result;
}
