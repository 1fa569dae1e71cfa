/** The limits of consumer groups. They are part of the replicated behaviour, so all boards need the same ones. */

/** Sizes are estimates that also bound the length as JSON. */
export const groupLimits = {
  groupsMax: 1_000,
  membersMax: 200,
  /** The length of the id of a group, member, instance or client, and of the name of a protocol or topic. */
  nameLengthMax: 255,
  /** The protocols that one member supports. */
  protocolsMax: 16,
  /** One member with its metadata and its assignment, in format 3. From format 4 on, it may fill its group. */
  memberBytesMaxOfFormat3: 64_000,
  /** All members of a group, which one command stores. */
  membersBytesMax: 400_000,
  /** The length of the text that a client may store with an offset, as in Kafka. */
  offsetMetadataLengthMax: 4_096,
  /** The offsets of one group: about 8,000 without metadata. */
  offsetsBytesMax: 1_000_000,
  /** No offset is added to a machine of this size. */
  stateBytesMax: 32_000_000,
  /** The steps of one command. */
  stepsMax: 256,
  /** A group without members is deleted after the cluster has run for so many hours without its use: a week, as in Kafka. */
  retentionHours: 168,
} as const;
