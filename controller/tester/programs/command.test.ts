import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { inVirtualTime, type ProgramCommand } from "./command.ts";

const server: ProgramCommand = { file: process.execPath, args: [], folder: ".", environment: {}, isServer: true };

describe("a server's command in virtual time", () => {
  it("has no flag with which V8 would reject the cached code of Node's modules", () => {
    const plain = { ...server, args: ["--print", "v8.cachedDataVersionTag()"] };
    const tagOf = ({ file, args }: ProgramCommand) => spawnSync(file, args, { encoding: "utf8" }).stdout;
    expect(tagOf(plain)).toMatch(/^\d+/);
    expect(tagOf(inVirtualTime(plain, {}))).toBe(tagOf(plain));
  });

  it("passes no flag of Node to a launcher", () => {
    expect(inVirtualTime({ ...server, file: "npm", args: ["start"] }, {}).args).toEqual(["start"]);
  });
});
