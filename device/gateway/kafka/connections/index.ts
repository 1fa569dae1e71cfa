/** The connections of Kafka's clients: frames in, responses out in the order of their requests, in bounded memory. */

export type { OpenRequest } from "./connection.ts";
export { Connections, type Handlers } from "./connections.ts";
