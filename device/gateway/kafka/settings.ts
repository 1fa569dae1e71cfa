/** The settings of the event log on one board. They should be the same on all boards. */

/** The settings besides the address. */
export type KafkaSettings = {
  /** `auto.create.topics.enable`: whether a client's question for an unknown topic may create it. */
  readonly autoCreateTopics: boolean;
  /** `num.partitions`: for a topic whose creator names no number. */
  readonly partitions: number;
  /** `default.replication.factor`: likewise. A cluster with fewer boards uses them all. */
  readonly replicas: number;
};

/** The defaults. */
export const kafkaDefaults: KafkaSettings = { autoCreateTopics: true, partitions: 1, replicas: 3 };
