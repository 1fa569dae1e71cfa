/** Broadcasts that tolerate liars, as long as fewer than a third of the nodes lie and no node can forge a sender. */

export { bracha } from "./bracha.ts";
export { consistent } from "./consistent.ts";
