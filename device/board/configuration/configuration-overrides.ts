/**
 * Environment variables that override `board.yaml`, for containers, services and benches that start many boards from
 * one file: `ADRIFT_DATA`, `ADRIFT_LOG_LEVEL`, `ADRIFT_METRICS_PORT` and `ADRIFT_BROKER_<NAME>`.
 */

import { resolve } from "node:path";
import type { BoardConfiguration } from "./configuration.ts";
import { brokerUrl, dataFolder, logLevel, metricsPort } from "./configuration-schema.ts";

/** A configuration with overrides applied. */
export type OverriddenConfiguration = {
  readonly configuration: BoardConfiguration;
  /** The variable that has set a field, by the field's path, such as `brokers[0].url`. */
  readonly variables: ReadonlyMap<string, string>;
  /** Messages about invalid variables. */
  readonly problems: readonly string[];
};

const brokerPrefix = "ADRIFT_BROKER_";

/** Overrides the file's settings with those of the environment. Empty variables are ignored. */
export function readOverrides(
  fromFile: BoardConfiguration,
  environment: Readonly<Record<string, string | undefined>>,
): OverriddenConfiguration {
  const variables = new Map<string, string>();
  const problems: string[] = [];

  function read<Value>(variable: string, place: string, schema: Schema<Value>, current: Value, parse = asText): Value {
    const text = environment[variable];
    if (text === undefined || text === "") return current;
    const result = schema.safeParse(parse(text));
    if (!result.success) {
      problems.push(`${variable}: The variable is ${JSON.stringify(text)}, but ${result.error.issues[0]?.message}.`);
      return current;
    }
    variables.set(place, variable);
    return result.data;
  }

  const names = new Map(fromFile.brokers.map(({ name }) => [brokerVariable(name), name]));
  for (const variable of Object.keys(environment)) {
    if (!variable.startsWith(brokerPrefix) || names.has(variable)) continue;
    problems.push(`${variable}: There is no such broker; the known variables are ${[...names.keys()].join(", ")}.`);
  }
  const configuration: BoardConfiguration = {
    ...fromFile,
    data: resolve(read("ADRIFT_DATA", "data", dataFolder, fromFile.data)),
    logLevel: read("ADRIFT_LOG_LEVEL", "logLevel", logLevel, fromFile.logLevel),
    metricsPort:
      environment["ADRIFT_METRICS_PORT"] === "none"
        ? null
        : read<number | null>("ADRIFT_METRICS_PORT", "metricsPort", metricsPort, fromFile.metricsPort, asNumber),
    brokers: fromFile.brokers.map(({ name, url }, at) => ({
      name,
      url: read(brokerVariable(name), `brokers[${at}].url`, brokerUrl, url),
    })),
  };
  return { configuration, variables, problems };
}

/** The variable for a broker's URL, such as `ADRIFT_BROKER_LEFT_HAND` for `left-hand`. */
function brokerVariable(broker: string): string {
  return `${brokerPrefix}${broker.toUpperCase().replaceAll("-", "_")}`;
}

/** The part of zod's schema type that this file needs. */
type Schema<Value> = {
  safeParse(
    input: unknown,
  ):
    | { readonly success: true; readonly data: Value }
    | { readonly success: false; readonly error: { readonly issues: readonly { readonly message: string }[] } };
};

function asText(text: string): unknown {
  return text;
}

function asNumber(text: string): unknown {
  return /^\d{1,9}$/.test(text) ? Number(text) : text;
}
