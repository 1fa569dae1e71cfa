import { mutants } from "../../../sim/mutants.ts";
import { allParts } from "../../experiment/parts.ts";
import type { WorkerParts } from "./interactive-run.ts";

/** The parts of `whole-worker.js`, which can simulate every run. */
export const wholeParts: WorkerParts = { ...allParts, mutants };
