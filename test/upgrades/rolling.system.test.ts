import { describeRollingUpdates } from "./rolling.suite.ts";
import { releases } from "./stored.fixture.ts";

describeRollingUpdates(releases.slice(-1));
