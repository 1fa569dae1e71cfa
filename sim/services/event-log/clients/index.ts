/** Pure clients that speak Kafka's protocol, on simulated and on real benches. */

export { EventLogClient } from "./client.ts";
export type { LogWorkload } from "./context.ts";
