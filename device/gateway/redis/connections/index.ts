/** The connections of Redis's clients on the board that answers them. */

export { Connections, type ConnectionsSettings } from "./connections.ts";
