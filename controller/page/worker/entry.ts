/** The entry point of the worker that starts with the page. */

import { connect } from "./connect.ts";
import { Runs } from "./runs.ts";

connect(Runs);
