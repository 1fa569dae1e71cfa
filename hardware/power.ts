/** The power sources of a bench, checked against the boards that they feed. */

import { checkManagement } from "./cutters.ts";
import type { Named, Placed } from "./entries.ts";
import { repeated } from "./entries.ts";
import type { PowerOutlet, PowerSource } from "./model.ts";
import type { BenchFile } from "./schema.ts";
import { unknownName } from "./suggestion.ts";
import type { Problems } from "./yaml-file.ts";

type PoweredEntry = Named & { readonly power?: string | undefined };

/** Parses the outlet of an entry, such as `poe:3`. */
export function outletOf({ power }: PoweredEntry): PowerOutlet | null {
  if (power === undefined) return null;
  const [name = "", channel = ""] = power.split(":");
  return { name, channel };
}

/** Returns the declared power sources and checks the boards' outlets. */
export function resolvePowerSources(
  file: BenchFile,
  boards: readonly Placed<PoweredEntry>[],
  problems: Problems,
): readonly PowerSource[] {
  const declared: readonly PowerSource[] = file.powerSources ?? [];
  const places = declared.map((entry, position) => ({ entry, path: ["powerSources", position] }));
  for (const { entry, path } of repeated(places)) {
    problems.add([...path, "name"], `Two power sources are called "${entry.name}"; each needs its own name.`);
  }
  for (const { entry, path } of places) if (entry.driver === "poe") checkManagement(entry, path, problems);

  const users = new Map<string, string>();
  for (const { entry, path } of boards) {
    const outlet = outletOf(entry);
    if (outlet === null || entry.power === undefined) continue;
    const names = declared.map(({ name }) => name);
    if (!names.includes(outlet.name)) {
      problems.add(
        [...path, "power"],
        `The power source of ${entry.name}: ${unknownName("power source", outlet.name, names)}`,
      );
    }
    const first = users.get(entry.power);
    if (first !== undefined) problems.add([...path, "power"], `${entry.power} already feeds ${first}.`);
    users.set(entry.power, entry.name);
  }
  return declared;
}
