/** The names that a model file may export. An ignored one, such as a misspelt `finalReads`, could hide a bug. */

import { suggestion } from "../../../hardware/suggestion.ts";
import { listed } from "../../base/words.ts";
import { excerpt } from "../../check/history/history.ts";
import { isPlain } from "../../check/own-model/data.ts";
import { modelFields, requireModel } from "../../check/own-model/guarded-model.ts";
import { type Model, ModelError } from "../../check/own-model/model.ts";
import { defaultDemands } from "../../tester/plan/workloads/workload.ts";

/** Those beside the default export. `adrift check` accepts them too, since it takes the same file. */
const namedExports = [
  ...["generate", "finalReads", "mayWait", "outcomeOf", "nodesWithClients", "readinessRequest", "timeoutMs"],
  ...Object.keys(defaultDemands),
];

const suggest = (name: string): string => suggestion(name, [...namedExports, ...modelFields]);

/** The model among the exports of a file. @throws {ModelError} if it is malformed, or an export is unknown */
export function modelIn(exported: Readonly<Record<string, unknown>>): Model<unknown, unknown> {
  const { default: whole, __esModule: _, ...named } = exported;
  // In CommonJS, one object is both the default export and the named ones.
  const isShared = (name: string): boolean => isPlain(whole) && name in named && Object.is(whole[name], named[name]);
  for (const name of Object.keys(named)) {
    const isOfModel = modelFields.includes(name);
    if (isOfModel ? isShared(name) : namedExports.includes(name)) continue;
    const advice = isOfModel
      ? " Make that a field of the default export."
      : suggest(name) || " Remove the export, or move it to another file.";
    throw new ModelError(
      `It exports "${excerpt(name)}", which Adrift would ignore.${advice} Beside the model, it may export ${listed(namedExports)}.`,
    );
  }
  const misplaced = namedExports.find((name) => isPlain(whole) && name in whole && !isShared(name));
  if (misplaced !== undefined)
    throw new ModelError(`The model has the field "${misplaced}". Make that an export of its own, beside the model.`);
  const model =
    isPlain(whole) && namedExports.some(isShared)
      ? Object.fromEntries(Object.entries(whole).filter(([name]) => !namedExports.includes(name)))
      : whole;
  requireModel(model, suggest);
  return model;
}
