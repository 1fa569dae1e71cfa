/** The clock of runs in real time. Tests replace it by virtual time. */

/** The controller's clocks, and a timer. */
export type Time = {
  /** Monotonic time in microseconds. */
  nowUs(): number;
  /** Wall-clock time in microseconds since 1970. */
  wallUs(): number;
  sleep(us: number): Promise<void>;
};

/** This machine's clocks. */
export const realTime: Time = {
  nowUs: () => Math.floor(performance.now() * 1_000),
  wallUs: () => Date.now() * 1_000,
  sleep: (us) => new Promise((resolve) => setTimeout(resolve, us / 1_000)),
};

/** Polls a condition until it holds. Returns false after `withinUs`. */
export async function waitUntil(condition: () => boolean | Promise<boolean>, withinUs: number, time: Time) {
  const untilUs = time.nowUs() + withinUs;
  while (!(await condition())) {
    if (time.nowUs() >= untilUs) return false;
    await time.sleep(pollEveryUs);
  }
  return true;
}

const pollEveryUs = 50_000;
