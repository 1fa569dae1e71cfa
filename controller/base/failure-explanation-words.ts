/** Plain words for the invariants whose names use the terms of a paper or a service. Results in JSON keep the names. */

const plainWords: ReadonlyMap<string, string> = new Map([
  ["election safety", "a term has at most one leader"],
  ["log matching", "logs that share an entry agree on all entries before it"],
  ["leader completeness", "a new leader has all committed entries"],
  ["state machine safety", "boards apply only committed entries"],
  ["exactly once", "a request takes effect only once"],
  ["a match index is true", "a leader counts only copies that exist"],
  ["a card of another cluster is kept out", "the data of another cluster is kept out"],
  ["nothing is applied under an old token", "changes of a replaced leader take no effect"],
  ["no number of an entry is missing or repeated", "each change is applied once, and in order"],
  ["a batch gives the state that its leader had", "the log gives the values that the leader had"],
  ["no reply precedes the commit of its change", "a reply waits until its change is committed"],
  ["no message precedes the commit of its change", "a published message waits until its change is committed"],
  ["a snapshot keeps the replies of ONCE", "a snapshot remembers which requests have run"],
  ["FETCH keeps no result from before a write", "a fetched value is not stored after a later write"],
  ["a leader loses at most lagMax changes", "a leader risks no more changes than its limit allows"],
  ["acks=all is answered only below the high watermark", "acks=all confirms only committed records"],
  ["a partition's leader was in the ISR or ELR", "only a replica with all committed records may lead"],
  [
    "a board enters the ISR only by a fetch of its current epoch",
    "a restarted replica must catch up before it counts as in sync",
  ],
  ["ISR and ELR have all records below the high watermark", "every replica that may lead has all committed records"],
  [
    "the high watermark advances as far as the ISR has acknowledged",
    "a record is committed once all in-sync replicas have it",
  ],
  ["the high watermark that clients see never falls", "a record that clients saw as committed stays committed"],
  ["consumers read only below the high watermark", "consumers read only committed records"],
  ["an acknowledgement names the offset of its batch", "an acknowledgement names the offset of its records"],
  ["a producer's batch is in a log only once", "a record that a producer repeats is stored only once"],
  ["a compacted log has no value whose tombstone is gone", "a deleted key stays deleted"],
  ["only members of the current generation commit offsets", "only a group's current members save its position"],
  ["a partition has one owner in each generation", "a group gives a partition to one consumer at a time"],
  ["a committed offset never falls below an earlier generation's", "a group's position survives a rebalance"],
]);

/** What an invariant demands, for a reader. Most names state that themselves. */
export function invariantInWords(name: string): string {
  return plainWords.get(name) ?? name;
}
