/** The settings of `cjson`. */

/** The values of each setting, by the name of the function that changes them. */
export type JsonSettings = {
  readonly encode_sparse_array: [converts: boolean, ratio: number, safe: number];
  readonly encode_max_depth: [number];
  readonly decode_max_depth: [number];
  readonly encode_number_precision: [number];
  /** Has no effect. */
  readonly encode_keep_buffer: [boolean];
  readonly encode_invalid_numbers: [boolean | "null"];
  readonly decode_invalid_numbers: [boolean];
};

/** The settings with which each script begins. */
export function defaultJsonSettings(): JsonSettings {
  return {
    encode_sparse_array: [false, 2, 10],
    encode_max_depth: [1_000],
    decode_max_depth: [1_000],
    encode_number_precision: [14],
    encode_keep_buffer: [true],
    encode_invalid_numbers: [false],
    decode_invalid_numbers: [true],
  };
}
