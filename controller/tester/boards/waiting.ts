/** How the parts of a run on boards wait, and end it early. */

/** Thrown by every wait of a run that must end. */
export class Stopped extends Error {
  override readonly name = "Stopped";
}

/** A run's time. */
export type Waiting = {
  /** Microseconds since the run's start. */
  nowUs(): number;
  /** Waits for a condition. Returns false after `withinUs`. @throws {Stopped} */
  until(condition: () => boolean | Promise<boolean>, withinUs?: number): Promise<boolean>;
};

/** Waits for work that may take long, such as a person's. The work continues if the run ends. @throws {Stopped} */
export async function completed<Value>(work: Promise<Value>, { until }: Waiting): Promise<Value> {
  let isSettled = false;
  void Promise.allSettled([work]).then(() => {
    isSettled = true;
  });
  await until(() => isSettled);
  return work;
}
