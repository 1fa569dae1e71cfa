import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";
import { spawnGuarded } from "./guarded-command.ts";

/** A program that starts another one. Both keep the output open until they end, so its end shows that both have. */
const idle = "console.log('ready'); setTimeout(() => {}, 120_000)";
const nested = `require("node:child_process").spawnSync(process.execPath, ["-e", "${idle}"], { stdio: "inherit" })`;

test("given a command that has started a program, when it gets SIGKILL, then both end", async () => {
  const command = spawnGuarded(process.execPath, ["-e", nested], { stdio: ["ignore", "pipe", "inherit"] });
  await new Promise((resolve) => command.process.stdout?.once("data", resolve));
  command.signal("SIGKILL");
  const [code] = await once(command.process, "close");
  expect(code).not.toBe(0);
});

test("given such a command, when the process that started it is killed, then both end", async () => {
  const script = `
    import { spawnGuarded } from "${new URL("guarded-command.ts", import.meta.url)}";
    spawnGuarded(process.execPath, ["-e", ${JSON.stringify(nested)}], { stdio: "inherit" });`;
  const holder = spawn(process.execPath, ["--input-type=module", "-e", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  await once(holder.stdout, "data");
  holder.kill("SIGKILL");
  await once(holder, "close");
  expect(holder.stdout.readableEnded).toBe(true);
});
