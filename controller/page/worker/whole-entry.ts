/** The entry point of the worker that also runs many seeds. */

import { connect } from "./connect.ts";
import { Runs } from "./runs.ts";
import { SeedWork } from "./seed-work.ts";

connect(Runs);
connect(SeedWork);
