/** The entry point of the language service's worker. It reads learners' code, and never runs it. */

import type { Question } from "./protocol.ts";
import { createTypeService, type TypeSources } from "./service.ts";

/** Inserted by `scripts/type-service.mjs`. */
declare const adriftTypeSources: TypeSources;

const service = createTypeService(adriftTypeSources);

addEventListener("message", ({ data: { method, parameters }, ports: [port] }: MessageEvent<Question>) => {
  try {
    port?.postMessage(Reflect.apply(service[method], service, parameters));
  } catch {
    // TypeScript can fail on half-written code. The next edit asks again.
    port?.postMessage(null);
  }
});
postMessage("ready");
