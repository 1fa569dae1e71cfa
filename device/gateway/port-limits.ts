/** The limits of a port for clients that read slowly. Real and simulated ports have the same. */

/** A connection with more unsent bytes is not served further, since its client does not read either. */
export const waitingBytesMax = 64 * 1_024;

/** A connection with more unsent bytes is closed. Events arrive without a request, so they could collect without end. */
export const waitingBytesLimit = 8 * 1_024 * 1_024;
