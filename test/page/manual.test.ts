import { expect, test } from "vitest";
import { fileOf, pathOf } from "../../controller/course/syllabus/course.ts";
import { readCourse } from "../../controller/course/syllabus/read-course.ts";
import { readTabLabs } from "../../controller/page/lab-files.ts";
import { renderManual } from "../../scripts/manual.mjs";

test("the page's manual has each guide with its section and its commands, and the target of each link", () => {
  const { manual, sources } = renderManual();
  const guided = pathOf(readCourse()).filter(({ guide }) => guide);
  for (const { guide, commands = [] } of guided) {
    for (const command of commands) expect(manual[fileOf(guide)]).toContain(command);
  }
  const texts = [
    ...Object.values(manual),
    ...readTabLabs()
      .flatMap((lab) => [lab, ...lab.stages])
      .map(({ task }) => task),
  ];
  const linked = texts.join().match(/(?<=["(]#manual\/)[^")]+/g);
  const dead = [...guided.map(({ guide }) => guide.replace(/[^#]+/, fileOf)), ...linked].filter((place) => {
    const [file, section] = place.split("#");
    return !(sources[file] ?? manual[file]?.includes(section ? `data-section="${section}"` : ""));
  });
  expect(dead).toEqual([]);
});
