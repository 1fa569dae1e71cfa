/**
 * Refuses code that waits with promises. A check runs thousands of cases without returning to the event loop, so nothing after
 * an `await` would run, and the verdict would be about another program.
 */

import type { Bundle, Mistake } from "./learner.ts";
import { createPlaceFinder } from "./places.ts";

const textsAndComments = /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|(["'])(?:\\.|(?!\1)[^\\\n])*\1?|`(?:\\[\s\S]|[^\\`])*`?/g;

/** The mistake of a script that uses `await` or `Promise`. It cannot be judged. */
export function findWaiting(bundle: Bundle): Mistake | null {
  return mistakeAt(bundle, /(?<![.\w$])(?:await\b(?!\s*:)|new\s+Promise\b|Promise\.)/);
}

/** The mistake of a script that has failed with an async function. One that never waits does no harm unless its result is used. */
export function findAsync(bundle: Bundle): Mistake | null {
  return mistakeAt(bundle, /(?<![.\w$])async\b\s*[\w$(*[]/);
}

/** Explains the other way. */
export function waitingMistake(code: string, place: string | null): Mistake {
  const otherWay = /\bload\([^)]/.test(code)
    ? "A thread is a `function*`, and waits with `yield`: `const old = yield load(name)`."
    : "Remove `async`, and return results directly. To wait, pass on what comes next as a function: instead of " +
      "`const answer = await ask(); use(answer)`, write `ask((answer) => use(answer))`. A node waits for some time with " +
      "`after(ms, () => …)`, and gets a reply in the handler of its type.";
  return {
    problem: `This code was not judged: \`async\`, \`await\` and \`Promise\` cannot run in a lab, because the simulator decides what runs next. ${otherWay}`,
    place,
  };
}

function mistakeAt({ code, map }: Bundle, words: RegExp): Mistake | null {
  const bare = code.replaceAll(textsAndComments, (text) => text.replaceAll(/./g, " "));
  const at = bare.search(words);
  if (at < 0) return null;
  const lines = bare.slice(0, at + 1).split("\n");
  return waitingMistake(bare, createPlaceFinder(map)(lines.length, lines.at(-1)?.length ?? 1));
}
