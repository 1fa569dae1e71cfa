/** Divides the seeds of a campaign among machines, and merges their results. Starting the shards is left to other programs. */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { readTextFile } from "../../../device/board/text-file.ts";
import { isObject } from "../../../device/json.ts";
import { parseObject } from "../../../device/transport/fields.ts";
import { unreadable } from "../../base/named-files.ts";
import { UserError } from "../../base/shell.ts";
import { listed, shortened } from "../../base/words.ts";
import { addTotals } from "../../experiment/fuzz/totals.ts";
import type { CampaignSettings } from "./campaign.ts";
import type { SeedResults } from "./results.ts";

/** One of `count` parts of a campaign. `index` counts from 1. */
export type Shard = { readonly index: number; readonly count: number };

/** The seeds of a whole campaign, and whether it measures its strength. */
export type WholeCampaign = Pick<CampaignSettings, "from" | "seedsMax" | "replication" | "measuresStrength">;

/** What a merge needs of a shard. Only the same code reads it, so it is not a stored format. */
type ShardRecord = Shard & { readonly code: string; readonly whole: WholeCampaign; readonly results: SeedResults };

/** A shard's part: consecutive seeds, which contain every kind of seed. @throws {UserError} if shards would be empty */
export function partOf({ from, seedsMax, replication }: WholeCampaign, { index, count }: Shard): WholeCampaign {
  if (count > seedsMax) throw new UserError(`${count} shards need at least ${count} seeds. Raise --seeds.`);
  const endOf = (shard: number): number => Math.floor((seedsMax * shard) / count);
  return {
    from: from + endOf(index - 1),
    seedsMax: endOf(index) - endOf(index - 1),
    replication,
    measuresStrength: false,
  };
}

/** The field `shard` of a shard's JSON document. @param code the `codeHash` at the shard's start */
export function shardField(shard: Shard, code: string, whole: WholeCampaign, campaign: SeedResults): object {
  const { totals, failed, interrupted, wallSeconds, cores } = campaign;
  const record: ShardRecord = { ...shard, code, whole, results: { totals, failed, interrupted, wallSeconds, cores } };
  return { ...record, checksum: checksumOf(record) };
}

/** Reads the shards' documents. @throws {UserError} unless they have each seed of one campaign exactly once */
export function mergeShards(
  folder: string,
  names: readonly string[],
): WholeCampaign & { readonly merged: SeedResults } {
  const code = codeHash();
  const shards = names.map((name) => ({ name, ...readShard(folder, name, code) }));
  const [first] = shards;
  if (first === undefined) throw new UserError("Give --merge the files of all shards.");
  const files = new Map<number, string>();
  for (const { name, index, count, whole } of shards) {
    if (count !== first.count || JSON.stringify(whole) !== JSON.stringify(first.whole)) {
      throw new UserError(
        `${name} and ${first.name} are shards of different campaigns. Give all shards the same options.`,
      );
    }
    if (files.has(index))
      throw new UserError(`${files.get(index)} and ${name} are both shard ${index}. Leave one out.`);
    files.set(index, name);
  }
  const missing = Array.from({ length: first.count }, (_, at) => at + 1).filter((index) => !files.has(index));
  if (missing.length > 0) {
    const which = shortened(listed(missing.map((index) => `${index}/${first.count}`)), 200);
    throw new UserError(`There is no verdict without all shards. Add the files of these: ${which}.`);
  }
  const merged = shards
    .map(({ results }) => results)
    .reduce((one, other) => ({
      totals: addTotals(one.totals, other.totals),
      failed: one.failed.concat(other.failed),
      interrupted: false,
      wallSeconds: Math.max(one.wallSeconds, other.wallSeconds),
      cores: one.cores + other.cores,
    }));
  return { ...first.whole, merged };
}

function readShard(folder: string, name: string, code: string): ShardRecord {
  let text: string;
  try {
    text = readTextFile(resolve(folder, name));
  } catch (error) {
    throw unreadable(name, error);
  }
  const field = parseObject(text)?.["shard"] ?? null;
  const { checksum, ...content } = isObject(field) ? field : { checksum: null };
  if (checksum !== checksumOf(content)) {
    throw new UserError(
      `${name} is not the complete output of a shard. Run that shard again, with --shard and --json.`,
    );
  }
  const record = content as unknown as ShardRecord;
  if (record.code !== code) {
    throw new UserError(
      `${name} is from other code than this. Use the same commit, or the same package, on all machines.`,
    );
  }
  if (record.results.interrupted) {
    throw new UserError(`${name}: shard ${record.index}/${record.count} was stopped before its end. Run it again.`);
  }
  return record;
}

/** The folders whose code writes a shard's record or decides a seed's result: all that campaigns may import. */
export const decisiveFolders: readonly string[] = [
  "device",
  "hardware",
  "sim",
  "controller/runs/campaign",
  "controller/experiment",
  "controller/check",
  "controller/base",
];

/** Identifies the code of campaigns. A version would not: yesterday's clean shard says nothing about today's checkout. */
export function codeHash(): string {
  const hash = createHash("sha256");
  for (const folder of decisiveFolders.map((path) => new URL(`../../../${path}/`, import.meta.url))) {
    const paths = readdirSync(folder, { recursive: true, encoding: "utf8" }).map((path) => path.replaceAll("\\", "/"));
    for (const path of paths.sort())
      if (/^[^.]+\.([jt]s|yaml)$/.test(path)) hash.update(readFileSync(new URL(path, folder)));
  }
  return hash.digest("hex").slice(0, 16);
}

function checksumOf(record: object): string {
  return createHash("sha256").update(JSON.stringify(record)).digest("hex").slice(0, 16);
}
