/** The entry point of the worker that starts with the page. The `Engine` sends it only runs that need no further parts. */

import { connect, later, reply } from "./connect.ts";
import { Runs } from "./runs.ts";

connect(
  new Runs(reply, later, { services: [], simServices: [], mutants: [], planner: missing, createHardware: missing }),
);

function missing(): never {
  throw new Error("This run needs whole-worker.js.");
}
