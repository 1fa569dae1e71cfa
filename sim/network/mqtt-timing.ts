/**
 * Timing of TCP and MQTT, measured with MQTT.js, aedes and Mosquitto on Linux with a keep-alive of 1 s, in
 * microseconds.
 */

/** Bounds in microseconds, both included, between which each value is drawn. */
export type RangeUs = readonly [minUs: number, maxUs: number];

/** From a cut to the endpoint's timeout, because its ping gets no answer. */
export function endpointGivesUpUs(keepAliveSeconds: number): RangeUs {
  return [700_000 * keepAliveSeconds, 800_000 * keepAliveSeconds];
}

/** From a cut to the broker's timeout, because it receives no ping: at most one and a half keep-alives. */
export function brokerGivesUpUs(keepAliveSeconds: number): RangeUs {
  return [900_000 * keepAliveSeconds, 1_500_000 * keepAliveSeconds];
}

/** From a lost connection or a refused attempt to the next attempt: `reconnectPeriod` with jitter. */
export const reconnectUs: RangeUs = [200_000, 220_000];

/** The timeout of an attempt that gets no CONNACK. */
export const connectTimeoutUs: RangeUs = [1_000_000, 1_000_000];

/** From the start of a process to its first attempt to connect. */
export const firstConnectUs: RangeUs = [100, 5_000];

/** From a heal to TCP's next retransmission: its timeout is at least 200 ms. */
export const retransmitUs: RangeUs = [500, 200_000];

/** Between two waiting packets after a heal. */
export const drainPeriodUs: RangeUs = [20, 20];

/** From a reconnect to the arrival of packets that waited on the previous connection. */
export const staleReplayUs: RangeUs = [1_000, 50_000];
