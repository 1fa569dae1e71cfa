"use strict";

/** @type {<Value>(value: Value | null | undefined) => Value} Asserts that a value is present, where the types cannot show it. */
function defined(value) {
  if (value === null || value === undefined)
    throw new TypeError("Adrift's preload lacks a value. Please report this bug.");
  return value;
}

module.exports = { defined };
