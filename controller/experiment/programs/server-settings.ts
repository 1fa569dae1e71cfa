/** What a test run with real servers can set, by options or in an experiment. */

/** The limits of a node that starts a server. Missing: the default. */
export type NetworkLimits = { readonly memoryMib?: number | undefined; readonly startSeconds?: number | undefined };

/** The settings of a test run with real servers. */
export type ServerSettings = NetworkLimits & { readonly allowsLostWrites?: boolean | undefined };
