/** Elle's models `list-append` and `rw-register`. */

import type { Json } from "../../../device/json.ts";
import { checkIsolation } from "../isolation/isolation.ts";
import { consistencyModels, defaultConsistencyModel, isConsistencyModel } from "../isolation/levels.ts";
import type { Data, Step } from "../isolation/transaction.ts";
import { type JepsenOperation, OperationError } from "./event.ts";
import type { Model } from "./model.ts";
import { certainAt } from "./reads.ts";

/** Transactions that read lists and append to them. */
export const listAppend: Model = transactionModel("list-append", "lists", "append");

/** Transactions that read and write registers. */
export const rwRegister: Model = transactionModel("rw-register", "registers", "w");

function transactionModel(name: string, data: Data, write: "append" | "w"): Model {
  const isStep = (step: Json): step is Step & Json => {
    if (!Array.isArray(step) || step.length < 2 || step.length > 3) return false;
    // An invocation may leave out the value of a read.
    const [kind, , value = null] = step;
    if (kind !== "r") return kind === write && step.length === 3;
    return data === "registers" || value === null || Array.isArray(value);
  };
  const stepsOf = ({ outcome, value, result }: JepsenOperation): readonly Step[] | null => {
    const steps = outcome === "ok" ? result : value;
    return Array.isArray(steps) && steps.every(isStep) ? steps : null;
  };
  const transactionOf = (operation: JepsenOperation) => {
    const { outcome, process, invokePosition } = operation;
    const steps = stepsOf(operation);
    if (steps === null) {
      const forms = `[:r key ${data === "lists" ? "list" : "value"}] or [:${write} key value]`;
      throw new OperationError(operation, `the value of a transaction must be a list of steps, each ${forms}`);
    }
    return { steps, outcome, process, invokedAt: invokePosition, completedAt: certainAt(operation), operation };
  };
  return {
    name,
    consistencyModels,
    fits: (operations) =>
      operations.every((operation) => stepsOf(operation) !== null) &&
      operations.some((operation) => stepsOf(operation)?.some(([kind]) => kind === write)),
    check: (operations, { consistencyModels: names = [defaultConsistencyModel] }) => {
      const models = names.filter(isConsistencyModel);
      if (models.length === 0 || models.length < names.length) throw new RangeError(`cannot check "${names.join()}"`);
      const found = checkIsolation(operations.map(transactionOf), { data, models, writesFollowReads: false });
      const shown = found.shown.map(({ operation }) => operation);
      return { name: found.name, verdict: found.verdict, reason: found.reason, operations: shown };
    },
  };
}
