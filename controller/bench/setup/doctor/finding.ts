/** The result of a check: the state of one thing, and what to do about it. */

/** The state of a thing. `unchecked`: the check itself was not possible. */
export type Condition = "ok" | "warning" | "wrong" | "unchecked";

/** The result for one thing. */
export type Finding = {
  readonly condition: Condition;
  /** The thing: `broker (mqtt://192.168.7.2:1883)`, `pi-3`, `keys/pi-1.pem`. */
  readonly where: string;
  /** Its state: a few words if it is ok, otherwise a sentence. */
  readonly what: string;
  /** What to do now; `null` if there is nothing to do. */
  readonly advice: string | null;
  /** Remarks about a thing that is ok. */
  readonly remarks: readonly string[];
};

/** It works. */
export function ok(where: string, what: string, remarks: readonly string[] = []): Finding {
  return { condition: "ok", where, what, advice: null, remarks };
}

/** It works, but not reliably or not well. */
export function warning(where: string, what: string, advice: string): Finding {
  return { condition: "warning", where, what, advice, remarks: [] };
}

/** It must be fixed before a run. */
export function wrong(where: string, what: string, advice: string | null): Finding {
  return { condition: "wrong", where, what, advice, remarks: [] };
}

/** The check was not possible. */
export function unchecked(where: string, what: string, advice: string | null): Finding {
  return { condition: "unchecked", where, what, advice, remarks: [] };
}
