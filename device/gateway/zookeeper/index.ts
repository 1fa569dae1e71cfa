/** The endpoint for ZooKeeper's clients. */

export { ZooKeeperGateway } from "./gateway.ts";
export { type GatewayRules, gatewayRules } from "./rules.ts";
export {
  type GatewayEffects,
  type GatewayLimits,
  type GatewaySettings,
  gatewayLimits,
  type HostFigures,
  type Standing,
} from "./settings.ts";
