/**
 * A reply carries its error only as a string. These parts of it identify the refusals that a client handles, so they belong to
 * the protocol: boards and clients of other releases depend on them.
 */

/** Part of the refusal of a query whose node may be read only with a password. */
export const needsPassword = "may be read only with a password";
