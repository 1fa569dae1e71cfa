/** The event log's endpoint for Kafka's clients. `codec/` has the wire format, which simulated clients use too. */

export { KafkaGateway, type KafkaOptions } from "./gateway.ts";
export type { KafkaHost } from "./host.ts";
export { limits } from "./limits.ts";
export { type KafkaSettings, kafkaDefaults } from "./settings.ts";
