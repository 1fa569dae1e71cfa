/** Gives each board the time when it connects. A rack has no time server, and a Raspberry Pi no battery for its clock. */

import type { Aedes } from "aedes";
import { decodeRequests } from "../transport/request-codec.ts";
import { encodeBrokerTime } from "../transport/time-codec.ts";
import { controllerName, parseTopic, topicsOf } from "../transport/topics.ts";
import { countSleep } from "./sleep-counter.ts";

/** Serves this machine's time, until the controller has given a board its own. Then a board that restarts gets that too. */
export async function serveTime(aedes: Aedes, cluster: string): Promise<void> {
  const sleptUs = countSleep();
  const elapsedUs = (): number => Math.floor(performance.now() * 1_000) + sleptUs();
  /** The controller's wall clock minus `elapsedUs`; `null` until the controller has set a board's. */
  let offsetUs: number | null = null;
  aedes.on("subscribe", (subscriptions) => {
    for (const { topic } of subscriptions) {
      if (parseTopic(cluster, topic)?.kind !== "time") continue;
      const wallUs = offsetUs === null ? Date.now() * 1_000 : elapsedUs() + offsetUs;
      const payload = encodeBrokerTime({ wallUs, isControllers: offsetUs !== null });
      aedes.publish({ cmd: "publish", qos: 0, dup: false, retain: false, topic, payload }, () => {});
    }
  });
  const overhear = ({ payload }: { readonly payload: string | Buffer }, done: () => void): void => {
    const decoded = payload.includes('"set"') ? decodeRequests(payload.toString(), { client: controllerName }) : null;
    for (const request of decoded?.ok === true ? decoded.value.requests : []) {
      if (request.type === "time" && request.set !== undefined) offsetUs = request.set.wallUs - elapsedUs();
    }
    done();
  };
  const requests = topicsOf(cluster).boardRequest("+", controllerName);
  await new Promise<void>((resolve) => aedes.subscribe(requests, overhear, resolve));
}
