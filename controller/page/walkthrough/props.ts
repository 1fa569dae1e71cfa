import type { Step } from "../../tester/report/walkthrough/model.ts";

/** The steps, the index of the current one, and the way to another. */
export type StepsProps = { readonly steps: readonly Step[]; readonly at: number; go(to: number): void };
