/** Unmounts the cards that a desktop has mounted. */

import { existsSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { printable } from "../../../../device/printable.ts";
import { UserError } from "../../../base/shell.ts";
import type { Drive } from "./drives.ts";
import { runTool, ToolError } from "./tools.ts";

/** No event announces that a desktop will not mount a partition, so this is an estimate. */
const automountMsMax = 2_000;

/** Unmounts all file systems of a drive, inner mounts first. @throws {UserError} if one is busy */
export async function unmount({ path, mountPoints }: Drive): Promise<void> {
  if (mountPoints.length === 0) return;
  await runTool(["umount", ...mountPoints.toSorted().reverse()]).catch((error: unknown) => {
    if (!(error instanceof ToolError)) throw error;
    throw new UserError(
      `${path} cannot be unmounted (${printable(error.message)}). Close the windows and terminals that use it, and unmount it.`,
    );
  });
}

/** When a written drive is closed, udev reads its partitions again, and a desktop mounts them through UDisks. */
export async function awaitAutomount(): Promise<void> {
  // Containers and WSL have no udev.
  await runTool(["udevadm", "settle", "--timeout=10"]).catch(() => undefined);
  if (existsSync("/run/udisks2")) await setTimeout(automountMsMax);
}
