/** The guided stories in their order. The first screen loads this list, so it imports nothing. */

export const storyList = [
  { id: "copies", title: "Why copies", question: "Why is one computer not enough?", minutes: 3, lab: 2 },
  { id: "election", title: "An election", question: "Who takes over when the leader is gone?", minutes: 4, lab: 5 },
  { id: "split-vote", title: "A split vote", question: "What if no candidate wins?", minutes: 2, lab: 5 },
  { id: "write", title: "A write", question: "When is a value safe?", minutes: 3, lab: 7 },
  { id: "split", title: "Two against three", question: "What if the network splits?", minutes: 4, lab: 8 },
  { id: "figure-8", title: "Figure 8", question: "Can an entry on a majority still be lost?", minutes: 4, lab: 6 },
  { id: "pre-vote", title: "Pre-vote", question: "What do real systems add to the paper?", minutes: 3, lab: 3 },
  { id: "lock", title: "A lock whose holder sleeps", question: "Is a lock enough?", minutes: 3, lab: 9 },
  { id: "cache", title: "Answer first or copy first", question: "What does a fast answer cost?", minutes: 3, lab: 11 },
  { id: "acks", title: "The event log", question: "Which records can be lost?", minutes: 3, lab: 12 },
  { id: "pull", title: "Push and pull", question: "What if followers fetch the entries?", minutes: 3, lab: 13 },
] as const;

/** `lab` is the number of the lab that continues the story. */
export type ListedStory = (typeof storyList)[number];
export type StoryId = ListedStory["id"];

/** The address of a step. Steps count from 1. */
export function storyLink(id: StoryId, step = 1): string {
  return `#story/${id}/${step}`;
}
