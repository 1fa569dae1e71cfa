/** Schemas as JSON Schema, which is the same for both of zod's interfaces. */

import { type $ZodType, type JSONSchema, toJSONSchema } from "zod/v4/core";

/** What a schema allows in one place. */
export type Shape = JSONSchema.JSONSchema;

/** The page's editor parses its text after every key. */
const shapesBySchema = new WeakMap<$ZodType, Shape>();

/** What a schema accepts as input. */
export function shapeOf(schema: $ZodType): Shape {
  const shape = shapesBySchema.get(schema) ?? toJSONSchema(schema, { io: "input", unrepresentable: "any" });
  shapesBySchema.set(schema, shape);
  return shape;
}

/** The members of a union, or the shape itself; none for a missing shape. */
export function alternatives(shape: unknown): readonly Shape[] {
  if (!isShape(shape)) return [];
  return (shape.anyOf ?? shape.oneOf)?.flatMap(alternatives) ?? [shape];
}

function isShape(shape: unknown): shape is Shape {
  return typeof shape === "object" && shape !== null;
}
