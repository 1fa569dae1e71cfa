import { realpathSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { writeProject } from "../programs/project.fixture.ts";
import { checkEnvironmentsForRack, withEnvironments } from "./environments.ts";
import { packCommand } from "./shipment.ts";

const home = realpathSync(useTemporaryFolder());
const at = (path: string) => join(home, path);
const folder = at("shop");
writeProject(home, {
  "shop/app.py": "",
  "shop/src/orders.py": "",
  "shop/env/pyvenv.cfg": `home = ${at("uv/bin")}\n`,
  "shop/env/bin/python": "",
  "shop/env/lib/python3.13/site-packages/flask.py": "",
  "shop/env/lib/python3.13/site-packages/shop.pth": `import os\n${at("shop/src")}\n${at("secrets")}\n`,
  "uv/lib/python3.13/os.py": "",
  "secrets/key": "",
  "poetry/pyvenv.cfg": `home = ${at("bin")}\n`,
  "poetry/bin/gunicorn": "",
});
const activated = [at("poetry/bin"), at("bin")].join(delimiter);

const packed = (words: readonly string[], searchPath = "") =>
  withEnvironments(packCommand(words, folder), { words, folder, searchPath });

test("an environment is linked instead of copied, and shared with its interpreter and the project's editable packages", () => {
  const { command, files, sharedFolders } = packed(["env/bin/python", "app.py"]);
  expect(command).toEqual(["env/bin/python", "app.py"]);
  expect(files.map(({ path, link }) => link ?? path)).toEqual(["app.py", "src/orders.py", at("shop/env")]);
  expect(sharedFolders).toEqual(["shop/env", "shop/src", "uv"].map(at));
});

test.each([
  ["activated", ["gunicorn"], activated],
  ["named in a shell line", ["sh", "-c", `exec ${at("poetry/bin/gunicorn")} app:app`], ""],
])("an environment elsewhere that is %s is shared, but not the home around it", (_, words, searchPath) => {
  expect(packed(words, searchPath).sharedFolders).toEqual(["poetry", "shop/env", "shop/src", "uv"].map(at));
});

test("a rack refuses a named environment, and warns if the command is that of an activated one", () => {
  const warnings: string[] = [];
  const check = (...words: string[]) =>
    checkEnvironmentsForRack({ words, folder, searchPath: activated }, (text) => warnings.push(text));
  expect(() => check("env/bin/python", "app.py")).toThrow("Create one under /opt on each board");
  check("node", "server.js");
  check("gunicorn", "app:app");
  expect(warnings).toEqual([expect.stringContaining(`cannot use the virtual environment ${at("poetry")}.`)]);
});
