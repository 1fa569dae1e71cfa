/** Redis's commands on keys: values, numbers, keys and hashes. */

export { notAnInteger, parseInteger, syntaxError, wrongArity, wrongType } from "./arguments.ts";
export { Glob } from "./glob.ts";
export { type Command, type Hash, isSteps, type Keyspace, type Page, type Steps } from "./keyspace.ts";
export { commands, hasArity, keysOf } from "./table.ts";
export { unknownCommand } from "./unknown.ts";
