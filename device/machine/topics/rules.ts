/** The rules of the machine `topics`, each a pure function, so that a mutant can replace one. */

import type { TopicSettings } from "./settings.ts";
import { type Board, type BoardNumber, type Partition, replicationFactorOf, type Topic } from "./state.ts";

/** The correct rules. */
export const topicsRules = {
  /** The replicas that may lead, the best first. Only those of ISR and ELR are known to have all committed records. */
  candidates({ replicas, isr, elr, lastLeader }: Partition, settings: TopicSettings): readonly BoardNumber[] {
    const complete = [...isr, ...elr];
    if (complete.length === 0 && lastLeader !== null) complete.push(lastLeader);
    return settings.uncleanElections ? [...complete, ...replicas] : complete;
  },

  /** A board enters an ISR only with its current epoch: it may have lost records since an earlier one (KIP-903). */
  mayEnterIsr(board: Board, fetchedWithEpoch: number): boolean {
    return !board.isFenced && board.epoch === fetchedWithEpoch;
  },

  /** A restarted board still has all records that it had acknowledged only if it flushed them first (KIP-966). */
  survivesRestart(settings: TopicSettings): boolean {
    return settings.flushFirst;
  },

  /** A topic keeps its replication factor while it has fewer replicas, and gets them back when boards are added. */
  wantedReplicas(topic: Topic, _partition: Partition): number {
    return replicationFactorOf(topic);
  },
};

/** The set of rules that the machine uses. */
export type TopicsRules = typeof topicsRules;
