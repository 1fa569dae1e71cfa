/** What `adrift flash` changes in a system's own files. */

/** The new texts by their paths, and a sentence for each setting of the card's owner that they affect. */
export type SystemChange = { readonly texts: Readonly<Record<string, string>>; readonly notices: readonly string[] };

/** The system's settings for a board. */
export type SystemSettings = {
  /** Its name on the network. */
  readonly hostname: string;
  /** A fixed IPv4 address; `null` with DHCP. */
  readonly address: string | null;
  /** The id of this writing of a card. */
  readonly card: string;
  /** The kernel's command line with the board's settings, without a line break. */
  readonly commandLine: string;
};
