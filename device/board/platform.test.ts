import { describe, expect, test } from "vitest";
import { Platform, type System } from "./platform.ts";

const macTemporaryFolder = "/var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T";

function platformOf(name: NodeJS.Platform, parts: Partial<System> = {}): Platform {
  return new Platform({
    name,
    userId: name === "win32" ? null : 501,
    environment: {},
    temporaryFolder: () => (name === "darwin" ? macTemporaryFolder : "/var/tmp"),
    isFile: () => false,
    kill: () => undefined,
    run: () => undefined,
    ...parts,
  });
}

const [linux, macOs, windows] = [platformOf("linux"), platformOf("darwin"), platformOf("win32")];
const all = [linux, macOs, windows];

describe("files", () => {
  test("only Linux has durable writes, and only Windows cannot flush a folder", () => {
    expect(all.map((each) => each.hasDurableWrites)).toEqual([true, false, false]);
    expect(all.map((each) => each.canFlushFolders)).toEqual([true, true, false]);
  });

  test("only Windows locks a file by opening it, and cannot replace an open one", () => {
    expect(all.map((each) => each.canReplaceOpenFiles)).toEqual([true, true, false]);
    expect(all.map((each) => each.exclusiveOpenFlag !== null)).toEqual([false, false, true]);
  });

  test("a link to a folder is relative, except for a junction of Windows", () => {
    expect(macOs.linkToSibling("/runs/one")).toEqual({ target: "one", type: "dir" });
    expect(windows.linkToSibling("C:\\runs\\one")).toEqual({ target: "C:\\runs\\one", type: "junction" });
  });

  test("given the mode and owner that Windows reports for every file, then only Windows takes it for private", () => {
    const stats = { mode: 0o666, uid: 0 };
    expect(all.map((each) => each.isOpenToOthers(stats))).toEqual([true, true, false]);
    expect(all.map((each) => each.isOwn(stats))).toEqual([false, false, true]);
    expect([macOs.isOpenToOthers({ mode: 0o700 }), macOs.isOwn({ uid: 501 })]).toEqual([false, true]);
  });
});

describe("sockets", () => {
  test("given Windows, then each folder has a named pipe of its own", () => {
    const [one, other] = ["C:\\Temp\\a", "C:\\Temp\\b"].map((folder) => windows.socketIn(folder, "control"));
    expect(one).toMatch(/^\\\\\.\\pipe\\[\w-]+$/);
    expect(one).not.toBe(other);
  });

  test("given a path with more bytes than the system allows, then there is no socket", () => {
    const folder = `/${"é".repeat(48)}`;
    expect(linux.socketIn(folder, "control")).toBe(`${folder}/control`);
    expect(macOs.socketIn(folder, "control")).toBeNull();
    expect(linux.socketIn(`${folder}abc`, "control")).toBeNull();
  });

  test("given macOS, then OpenSSH's socket fits into its folder", () => {
    const nameDuringSetup = `${"c".repeat(40)}.${"r".repeat(16)}`;
    expect(macOs.socketIn(macOs.sshSocketFolder ?? macTemporaryFolder, nameDuringSetup)).not.toBeNull();
    expect([linux.sshSocketFolder, windows.sshSocketFolder]).toEqual(["/var/tmp/adrift-ssh-501", null]);
  });
});

describe("processes", () => {
  function callsToKill(name: NodeJS.Platform, exitCode: number | null): readonly string[] {
    const calls: string[] = [];
    const kill = (pid: number): never => {
      calls.push(`kill ${pid}`);
      throw new Error("ESRCH");
    };
    const run: System["run"] = (program, args) => calls.push([program, ...args].join(" "));
    platformOf(name, { kill, run }).killGroup({ pid: 7, exitCode, signalCode: null });
    return calls;
  }

  test("given a running child, then its group is killed, or on Windows its tree", () => {
    expect(callsToKill("darwin", null)).toEqual(["kill -7"]);
    expect(callsToKill("win32", null)).toEqual(["taskkill /pid 7 /t /f", "kill 7"]);
    expect([macOs.ownGroup, windows.ownGroup]).toEqual([{ detached: true }, { windowsHide: true }]);
  });

  test("given an ended child, then the rest of its group is killed, but on Windows its id is left alone", () => {
    expect(callsToKill("linux", 0)).toEqual(["kill -7"]);
    expect(callsToKill("win32", 0)).toEqual([]);
  });

  test("only Windows cannot pause a process", () => {
    expect(all.map((each) => each.whyNoPause)).toEqual([null, null, expect.stringContaining("simulated bench")]);
  });
});

describe("programs", () => {
  test("given Windows, then a command is found with its ending, and a shell script of the same name is not", () => {
    const files = ["C:\\node\\npx", "C:\\node\\npx.cmd", "D:\\py\\python3.11.exe"];
    const found = platformOf("win32", { environment: { PATH: "C:\\node;D:\\py" }, isFile: (p) => files.includes(p) });
    expect(["npx", "python3.11", "python3.11.exe", "ruby"].map((name) => found.findProgram(name))).toEqual([
      "C:\\node\\npx.cmd",
      "D:\\py\\python3.11.exe",
      "D:\\py\\python3.11.exe",
      null,
    ]);
  });

  test("given macOS, then the first file of exactly that name is found", () => {
    const isFile = (path: string): boolean => ["/a/go.exe", "/b/go", "/c/go"].includes(path);
    expect(platformOf("darwin", { environment: { PATH: "/a:/b:/c" }, isFile }).findProgram("go")).toBe("/b/go");
  });

  test("each desktop has its program for addresses", () => {
    const desktop = platformOf("linux", { environment: { WAYLAND_DISPLAY: "wayland-0" } });
    expect([...all, desktop].map((each) => each.browserOpener)).toEqual([null, "open", "explorer", "xdg-open"]);
    const wsl = platformOf("linux", { environment: { WSL_DISTRO_NAME: "Ubuntu", DISPLAY: ":0" } });
    expect(wsl.browserOpener).toBe("explorer.exe");
  });
});
