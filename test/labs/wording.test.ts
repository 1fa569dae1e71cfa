/** The words of the labs' tasks. */

import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { readLabs } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";

describe.each(readLabs())("lab $number, $title", (lab) => {
  const pages = readdirSync(lab.path).filter((name) => name.endsWith(".md"));
  const task = pages.map((page) => readProgram(lab, page)).join("\n");

  test("the limits of the checks are folded away", () => {
    expect(task.replace(/<details>.*?<\/details>/gs, "")).not.toMatch(/1,100|\bthe\schecks?\b/i);
  });

  test('"promise" appears only as code', () => {
    const prose = (task + readProgram(lab, "lab.yaml")).replace(/`.*?`|^ +promise:/gm, "");
    expect(prose).not.toMatch(/promise/i);
  });
});
