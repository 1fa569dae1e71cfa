/** Redis's commands on keys: values, numbers, keys and hashes. */

export { notAnInteger, outOfMemory, parseInteger, syntaxError, wrongArity, wrongType } from "./arguments.ts";
export { Glob } from "./glob.ts";
export { type Command, isSteps, type Keyspace, type Steps, type Wait } from "./keyspace.ts";
export { commands, hasArity, keysOf } from "./table.ts";
export { unknownCommand } from "./unknown.ts";
