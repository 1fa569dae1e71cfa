/** Kafka's protocol, as boards and benches see it. */

import type { Protocol } from "../gateway.ts";
import { KafkaGateway } from "./gateway.ts";
import { type KafkaSettings, kafkaDefaults } from "./settings.ts";

/** The entry in the list of protocols. */
export const kafka: Protocol<KafkaSettings, "kafka"> = {
  name: "kafka",
  title: "Kafka clients",
  port: 9_092,
  defaults: kafkaDefaults,
  namesAddresses: true,
  create: (host, settings) => new KafkaGateway(host, settings),
};
