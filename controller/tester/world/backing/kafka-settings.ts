/** How the Kafka of `--with` is started, whether its boards are simulated or real. */

/** The service starts only at its first request. This is ApiVersions in version 0, without a client id. */
export const firstRequest: Uint8Array = Uint8Array.of(0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 0, 0xff, 0xff);
