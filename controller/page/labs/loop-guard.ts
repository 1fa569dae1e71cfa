/** The function that a learner's loops call on each iteration, so that the worker can stop endless ones. */
export const loopGuard = "adriftLoop";
