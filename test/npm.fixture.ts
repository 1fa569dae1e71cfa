/** Packs and installs the package as a user does. */

import { cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { spawnSync } from "cross-spawn";
import { builtPackage } from "../controller/base/command.fixture.ts";

const root = join(import.meta.dirname, "..");

/** The environment of a user's shell, without what npm and Vitest add for these tests. */
export const userEnv = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_(?!config_(?:reg|cache))|^VITEST/.test(name)),
  ),
  PATH: (process.env["PATH"] ?? "")
    .split(delimiter)
    .filter((path) => !path.endsWith(".bin"))
    .join(delimiter),
};

/**
 * Runs `npm pack` in a copy of the checkout, and returns the path of the tarball, in `destination`. The copy's build script only
 * copies the build that all system tests share, so the tarball lacks `dist` if npm does not call that script.
 */
export async function pack(destination: string): Promise<string> {
  const copy = join(destination, "checkout");
  const files = runIn(root, "git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]).split("\0");
  for (const file of files.filter((each) => each !== "" && existsSync(join(root, each)))) {
    cpSync(join(root, file), join(copy, file));
  }
  const built = JSON.stringify(join(await builtPackage(), "dist"));
  const script = `import { cpSync } from "node:fs";\ncpSync(${built}, "dist", { recursive: true });\n`;
  writeFileSync(join(copy, "scripts/build.mjs"), script);
  runIn(copy, "npm", ["pack", "--pack-destination", destination]);
  return join(destination, readdirSync(destination).find((file) => file.endsWith(".tgz")) ?? "no tarball");
}

/** Runs `npm install` in a new project. */
export function install(project: string, ...args: readonly string[]): void {
  mkdirSync(project);
  writeFileSync(join(project, "package.json"), JSON.stringify({ private: true, type: "module" }));
  runIn(project, "npm", ["install", "--prefer-offline", "--no-audit", "--no-fund", ...args]);
}

/** Runs a program and returns its standard output. If it fails, the error contains all output. */
export function runIn(cwd: string, command: string, options: readonly string[]): string {
  const { error, status, stdout, stderr } = spawnSync(command, options, { cwd, env: userEnv, encoding: "utf8" });
  if (status !== 0) throw new Error(`${command} ${options.join(" ")} failed:\n${stdout}${stderr}`, { cause: error });
  return stdout;
}
