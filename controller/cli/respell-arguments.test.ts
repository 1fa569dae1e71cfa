import { Command, Option } from "commander";
import { expect, test } from "vitest";
import { respellArguments } from "./respell-arguments.ts";

const program = new Command();
program
  .command("run")
  .argument("[words...]")
  .option("--seed <number>")
  .option("--dry-run")
  .option("--replicas <count>")
  .addOption(new Option("--replication <kind>").choices(["push", "pull"]))
  .addOption(new Option("--vs <peer>").choices(["etcd"]));
program.command("test").argument("[program...]").option("--seed <number>");

test.each([
  ["Run --Seed 1 --dryRun", "run --seed 1 --dry-run"],
  ["run –-seed 1 —dry‑run –seed=2", "run --seed 1 --dry-run --seed=2"],
  ["run\u00a0--seed\u00a01", "run --seed 1"],
  ["run --vs Etcd", "run --vs etcd"],
])("%s is %s", (typed, meant) => {
  expect(respellArguments(program, typed.split(" "))).toEqual(meant.split(" "));
});

test.each(["run Run –5 a\u00a0b -seed --sead", "run --seed —dry-run", "run -- —seed --Seed", "test node –-seed 1"])(
  "%s stays as it is",
  (typed) => {
    expect(respellArguments(program, typed.split(" "))).toEqual(typed.split(" "));
  },
);

test.each([
  ["run --replication KRaft", 'Did you mean "pull"?'],
  ["run --replication-factor=3", "Did you mean --replicas?"],
])("%s gets our word", (typed, advice) => {
  expect(() => respellArguments(program, typed.split(" "))).toThrow(advice);
});
