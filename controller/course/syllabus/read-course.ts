/** Completes the course with what the labs' folders contain. */

import { readdirSync, readFileSync } from "node:fs";
import { parse } from "yaml";
import { adrift } from "../../base/invocation.ts";
import { chapters, labOrder } from "./chapters.ts";
import type { Chapter, CourseStep } from "./course.ts";

const labsFolder = new URL("../../../docs/labs/", import.meta.url);

/** Reads the course. Unlike `readLabs`, it does not load the labs' checks, which would delay every report. */
export function readCourse(): readonly Chapter[] {
  const names = readdirSync(labsFolder);
  const stepOf = (number: number): CourseStep => {
    const name = names.find((each) => Number.parseInt(each, 10) === number) ?? "";
    const text = readFileSync(new URL(`${name}/lab.yaml`, labsFolder), "utf8");
    const { title, minutes, file } = parse(text.match(/^(?:title|minutes|file): .*$/gm)?.join("\n") ?? "");
    const inTerminal = file.endsWith(".yaml") && {
      task: "Start the lab with this command. It gives you the file to change.",
      commands: [`${adrift} lab ${number}`],
    };
    return {
      id: `lab ${name}`,
      kind: "write",
      title,
      minutes,
      address: `labs.html#${number}`,
      lab: { number, name },
      ...inTerminal,
      ...labOrder[number],
    };
  };
  const complete = (step: CourseStep | number): CourseStep => (typeof step === "number" ? stepOf(step) : step);
  return chapters.map(({ title, question, isBasic, steps, optional }) => {
    const main = steps.map((step): CourseStep => ({ ...complete(step), ...(isBasic && { isBasic }) }));
    const offered = optional.map((step): CourseStep => ({ ...complete(step), isOptional: true }));
    return { title, question, steps: [...main, ...offered] };
  });
}
