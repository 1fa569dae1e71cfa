/** Checks the advised commands that no test runs from their message: the command line must accept them. */

import { readFileSync } from "node:fs";
import { Command } from "commander";
import { afterAll, afterEach, test, vi } from "vitest";
import { commandsIn, User } from "./user.fixture.ts";

/** Their commands are mere examples, or need a certain rack, a fixed port or options that only the owner knows. */
const files = [
  "controller/bench/local/init-cluster.ts",
  "controller/bench/setup/restore/call.ts",
  "controller/bench/setup/adopt/plan/amendments.ts",
  "controller/bench/setup/adopt/plan/matching.ts",
  "controller/bench/setup/adopt/plan/plan.ts",
  "controller/bench/setup/adopt/plan/remarks.ts",
  "controller/bench/setup/adopt/plan/removal-plan.ts",
  "controller/cli/help.ts",
  "controller/cli/demo.ts",
  "controller/cli/keys/init.ts",
  "controller/cli/lab/lab.ts",
  "controller/cli/local/ticker.ts",
  "controller/bench/setup/members/change.ts",
  "controller/cli/members/members.ts",
  "controller/bench/setup/members/plan.ts",
  "controller/cli/services/event-log/commands.ts",
  "controller/bench/cluster/misplaced-data.ts",
  "controller/bench/cutters/leases/cutters.ts",
  "controller/bench/cutters/open-cutter.ts",
  "controller/course/syllabus/course-text.ts",
  "controller/course/syllabus/read-course.ts",
  "controller/course/syllabus/terminal-tasks.ts",
  "controller/page/labs/lab-list.tsx",
  "controller/page/tab/compare/choices.tsx",
  "controller/page/tab/rules/rules.tsx",
  "controller/page/tab/start/chapters.tsx",
  "controller/page/tab/tools/editor.tsx",
  "controller/experiment/planner/suggestions.ts",
  "controller/tester/boards/remote-cluster.ts",
  "controller/runs/real-time.ts",
  "controller/bench/setup/backup/rack-folder.ts",
  "controller/bench/setup/deploy/together.ts",
  "controller/bench/setup/doctor/systems.ts",
  "device/board/broker-main.ts",
  "device/replica/data-directory/obstacles.ts",
];

const user = new User();
afterAll(() => user.leave());
afterEach(() => vi.restoreAllMocks());

test.each(files)("the command line accepts the commands in %s", async (file) => {
  const { action } = Command.prototype;
  vi.spyOn(Command.prototype, "action").mockImplementation(function (this: Command) {
    return action.call(this, () => undefined);
  });
  const text = readFileSync(file, "utf8")
    .replaceAll(/^ *(\/\/|\/?\*).*/gm, "")
    .replaceAll(
      /\$\{(?:(?:bench|rack|client)Command|spell)\((.*?)\)\}/g,
      (_, words) => `npx adrift ${words.replaceAll(/[",]/g, "")} --bench lab.yaml`,
    )
    .replaceAll(/\$\{adrift(?:Elsewhere)?\}|(?<=>)adrift/g, "npx adrift")
    .replaceAll(/\$\{`(.*?)`\.padEnd\(\d+\)\}/g, "$1  ")
    .replaceAll(/\$?\{[\w.+ ()[\]]+\}/g, "1")
    .replaceAll("\\n", "\n");
  for (const command of commandsIn(text.replaceAll(/^import .*/gm, ""))) await user.type(command, 0);
});
