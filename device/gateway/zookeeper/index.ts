/** The endpoint for ZooKeeper's clients. */

export { ZooKeeperGateway } from "./gateway.ts";
export { type GatewayRules, gatewayRules } from "./rules.ts";
export { type GatewayLimits, type GatewaySettings, gatewayLimits } from "./settings.ts";
