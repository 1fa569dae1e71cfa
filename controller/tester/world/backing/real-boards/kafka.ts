/** Kafka on real boards. */

import { findTopics } from "../../../../experiment/services/event-log/watch.ts";
import { firstRequest } from "../kafka-settings.ts";
import type { Setup } from "./setup.ts";

/** It has the settings of any board. */
export const kafka: Setup = {
  settings: {},
  start: { request: firstRequest, findJoined: async (ask) => (await findTopics(ask)).boards },
};
