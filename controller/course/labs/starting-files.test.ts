import { expect, test } from "vitest";
import { findLab, readLabs } from "../lab-folders.ts";
import { readProgram } from "../lab-programs.ts";
import { Workspace } from "../workspace.ts";

const labs = readLabs().filter(({ file }) => file.endsWith(".ts"));

/** The bodies of a program's top-level functions. Names are numbered, so that a renamed copy is equal. */
function bodiesIn(source: string): readonly string[] {
  return [...source.matchAll(/^(?:export )?(?:default )?function.*?\{\r?\n(.*?)^\}/gms)].map(([, body = ""]) => {
    const names: readonly string[] = body.match(/\w+/g) ?? [];
    // Short bodies, such as `return a > b`, would be equal by chance.
    return (names.length > 5 ? body.replace(/\w+/g, (name) => `${names.indexOf(name)}`) : body).replace(/\s/g, "");
  });
}

test.each(labs)("no starting file has a function that lab $number asks for", (lab) => {
  const given = bodiesIn(readProgram(lab, `start/${lab.file}`));
  const asked = bodiesIn(readProgram(lab, `answer/${lab.file}`)).filter((body) => !given.includes(body));
  const telling = labs.filter((other) =>
    bodiesIn(readProgram(other, `start/${other.file}`)).some((body) => asked.includes(body)),
  );
  expect(telling.map(({ number }) => number)).toEqual([]);
});

test("the starting file of version 0.4.0 counts as untouched, until it is changed", () => {
  const released = `import type { Bench } from "adrift-raft/labs";

/** Five boards, and a Raft that commits each entry as soon as a majority has it. Make it apply "A", then lose it. */
export default function schedule(bench: Bench) {
  bench.lead("n1");
  bench.write("n1", "A");
  bench.copy("n1", "n2");
  bench.cut("n1");
  bench.lead("n5");
}`;
  const workspace = new Workspace(findLab("6"), "unused");
  expect(workspace.isStart(released)).toBe(true);
  expect(workspace.isStart(released.replace("n5", "n4"))).toBe(false);
  expect(workspace.isStart(released.replace("lose it.", "lose it. 多数派"))).toBe(false);
});
