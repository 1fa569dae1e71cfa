/** The entry point of the worker that has all parts, and also runs many seeds. */

import { connect, later, reply } from "./connect.ts";
import { Explanations } from "./explain.ts";
import { Runs } from "./runs.ts";
import { SeedWork } from "./seed-work.ts";
import { wholeParts } from "./whole-parts.ts";

connect(new Runs(reply, later, wholeParts));
connect(new SeedWork(reply, later));
connect(new Explanations(reply, later));
