/** A project with an exported function runs as under plain Node: in this process, as processes, and on boards. */

import { execFile } from "node:child_process";
import { readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { writeProject } from "../../tester/programs/project.fixture.ts";

const folder = useTemporaryFolder();
const command = fileURLToPath(new URL("../../../bin/adrift.mjs", import.meta.url));

writeProject(folder, {
  "node_modules/framework/package.json": "{}",
  "node_modules/framework/index.js": `exports.log = (text) => require("node:fs").writeSync(1, text + "\\n");
    exports.importFile = (url) => import(url);
    exports.requireFile = (path) => require(path);`,
  "src/motto.txt": "hello",
  "src/state.ts": "export const state = { starts: 0 };",
  "src/plugins/start.ts": 'import { state } from "../state"; state.starts += 1;',
  "src/route.mjs": 'export { state } from "./state.ts";',
  "src/echo.ts": `import { readFileSync } from "node:fs";
    import { log } from "framework";
    import { state } from "./state.js";
    for (const name of ["start"]) require("./plugins/" + name);
    export default ({ id }) => {
      console.log("\\u001b[31m" + readFileSync(new URL("motto.txt", import.meta.url)));
      process.stdout.write(id + " has started " + state.starts + " time\\n");
      log("logged");
      return { echo: ({ echo }) => ({ echo }) };
    };`,
  "src/fail.ts": "interface Unused {}\n\nexport function fail(): never {\n  throw new Error();\n}",
  "src/failing.ts": 'import { fail } from "./fail"; export default () => ({ echo: fail });',
  "src/failing-late.ts": 'await null; export { default } from "./failing";',
  "src/printing.ts": `import { state } from "./state";
    state.starts += 1;
    export default ({ id }) => {
      console.log("\\u001b[31mhello");
      process.stdout.write(id + " has started " + state.starts + " time\\nlogged\\n");
      return { echo: ({ echo }) => ({ echo }) };
    };`,
  "src/waiting.ts": `import { execFileSync } from "node:child_process";
    import { importFile, requireFile } from "framework";
    import { state } from "./state";
    export { default } from "./echo";
    const loaded = [await importFile(new URL("route.mjs", import.meta.url).href), requireFile(__dirname + "/state.ts")];
    if (loaded.some((each) => each.state !== state)) throw new Error("The state exists twice.");
    execFileSync(process.execPath, ["--print", "'child'"], { stdio: "inherit" });`,
});

/** A real process, since the test is about what reaches its standard output. */
async function testEcho(options: string) {
  const args = `test -w echo --node-count 2 --time-limit 0.5 --json --log-stderr ${options}`.split(" ");
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [command, ...args], { cwd: folder });
  const result = JSON.parse(stdout);
  return { result, stderr, log: readFileSync(join(result.run, "n1.log"), "utf8") };
}

const printed = "\u001b[31mhello\nn1 has started 1 time\nlogged\n";

test.each([
  ["src/printing.ts", "virtual", printed],
  ["src/echo.ts", "virtual", printed],
  ["src/waiting.ts", "virtual", `child\n${printed}`],
  ["src/waiting.ts --real", "real", `child\n${printed}`],
  ["src/waiting.ts --bench local", "real", `child\n${printed}`],
])("%s finds its files and modules, and its output goes to the log", async (options, time, expected) => {
  const { result, stderr, log } = await testEcho(options);
  expect(result).toMatchObject({ verdict: "valid", time, difference: null });
  expect(log).toContain(expected);
  expect(stderr).toContain("n1 | \\u001b[31mhello\n");
});

test.each(["src/failing.ts", "src/failing-late.ts"])("the failure of %s has the line of its source", async (file) => {
  const { stdout } = await testEcho(file).catch((failure) => failure);
  expect(JSON.parse(stdout).failure.lastErrors.join("\n")).toContain(join(realpathSync(folder), "src", "fail.ts:4:9"));
});
