/** The HTTP side of a model file: checks the generator's requests, and decides what each response means. */

import { stringifyExact } from "../../../../device/node/exact-json.ts";
import { type Body, isDefinite } from "../../../../device/node/message.ts";
import { isPlain } from "../../../check/own-model/data.ts";
import { ModelError } from "../../../check/own-model/model.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import {
  type HttpEnding,
  httpTypeOf,
  isHttpResponse,
  isOpenStream,
  isReadinessRequest,
  responseOf,
  withHiddenHeaders,
} from "../../../check/workloads/http-calls.ts";
import { withPlainNumbers } from "../../../check/workloads/plain-numbers.ts";

type Outcome = Call["outcome"];

/** A call whose outcome the model file has changed. `ending` is the JSON text of an `HttpEnding`. */
export type ChangedOutcome = { readonly request: Body; readonly ending: string; readonly outcome: Outcome };

/** Returns the model file's outcome, or `undefined` for the default. Each call of `endingOf` gives a new copy. */
type ChooseOutcome = (endingOf: () => HttpEnding, request: Body) => Outcome | undefined;

const token = /^[\w!#$%&'*+.^`|~-]+$/;
/** The client sets these itself. */
const framingHeaders = /^(?:connection|content-length|expect|transfer-encoding|upgrade)$/i;

/** The outcomes of the HTTP calls of a workload, over all its runs. */
export class HttpOutcomes {
  readonly #choose: ChooseOutcome;
  readonly #changed: Map<string, ChangedOutcome>;

  /** @param known The changes of a stored run, which a replay has instead of the model file. */
  constructor(choose: ChooseOutcome, known: readonly ChangedOutcome[] = []) {
    this.#choose = choose;
    this.#changed = new Map(known.map((each) => [keyOf(each), each]));
  }

  /** @param answer `null` after a timeout. */
  outcomeOf(request: Body, answer: Body | null): Outcome {
    if (answer?.type === "error" && isDefinite(answer["code"])) return "fail";
    const ending = endingOf(answer);
    const usual = ending.status === undefined || ending.status >= 500 ? "info" : "ok";
    if (isReadinessRequest(request)) return usual;
    const headers = answer !== null && isHttpResponse(answer) ? answer.headers : undefined;
    const plain = { request, ending: stringifyExact(ending) };
    const whole = () => ({ request, ending: stringifyExact({ ...ending, headers }) });
    const known = this.#changed.size > 0 && (this.#changed.get(keyOf(plain)) ?? this.#changed.get(keyOf(whole())));
    if (known) return known.outcome;
    // Headers belong to a change only if they were read, since some differ in each run.
    let hasReadHeaders = false;
    const readHeaders = () => {
      hasReadHeaders = true;
      return structuredClone(headers);
    };
    const outcome = this.#choose(() => withHiddenHeaders(withPlainBody(ending), readHeaders), request) ?? usual;
    const call = hasReadHeaders ? whole() : plain;
    if (outcome !== usual) this.#changed.set(keyOf(call), { ...call, outcome });
    return outcome;
  }

  /** The changes that concern these requests. */
  changesOf(requests: readonly Body[]): readonly ChangedOutcome[] {
    const texts = new Set(requests.map((request) => JSON.stringify(request)));
    return [...this.#changed.values()].filter(({ request }) => texts.has(JSON.stringify(request)));
  }
}

/** Checks what `outcomeOf` has returned. @throws {ModelError} */
export function checkedOutcome(outcome: unknown, { error }: HttpEnding): Outcome | undefined {
  if (outcome === "ok" && error !== undefined) {
    throw new ModelError(`outcomeOf returned "ok" after a ${error}, which has no response. Return "fail" or "info".`);
  }
  if (outcome === undefined || outcome === "ok" || outcome === "fail" || outcome === "info") return outcome;
  throw new ModelError(
    `outcomeOf returned ${JSON.stringify(outcome)}. It must return "ok", "fail", "info" or undefined.`,
  );
}

/** The message of a generated HTTP request; or what is wrong with it, to follow "generate returned". */
export function httpMessageOf(fields: Readonly<Record<string, unknown>>): Body | string {
  const { method, path, headers = {}, readEvents = 0 } = fields;
  if (typeof method !== "string" || !/^[A-Z][A-Z-]*$/.test(method) || method === "CONNECT") {
    return `the method ${JSON.stringify(method)}. Use one such as "GET" or "POST", in capitals`;
  }
  if (typeof path !== "string" || !path.startsWith("/") || /\p{Surrogate}/u.test(path)) {
    return `the path ${JSON.stringify(path)}. A path begins with "/", and has no host: each client asks its own node`;
  }
  if (typeof readEvents !== "number" || !Number.isInteger(readEvents) || readEvents < 0) {
    return `readEvents: ${JSON.stringify(readEvents)}. Give the number of events that the client reads, such as 1`;
  }
  if (!isPlain(headers)) return 'headers that are not an object, such as { accept: "text/plain" }';
  for (const [name, value] of Object.entries(headers)) {
    if (framingHeaders.test(name)) return `the header "${name}", which the client sets itself. Remove it`;
    if (!token.test(name) || typeof value !== "string" || /[^\t -~]/.test(value)) {
      return `the header ${JSON.stringify(name)}. Its name must be one word, and its value a string of printable ASCII`;
    }
  }
  const given = Object.entries(fields).filter(([field, value]) => field !== "type" && value !== undefined);
  return { type: httpTypeOf({ method, path }), ...Object.fromEntries(given) };
}

function endingOf(answer: Body | null): HttpEnding {
  if (answer === null || isOpenStream(answer)) return { error: "timeout" };
  return isHttpResponse(answer) ? responseOf(answer) : { error: "reset" };
}

function withPlainBody(ending: HttpEnding): HttpEnding {
  return ending.body === undefined ? ending : { status: ending.status ?? 0, body: withPlainNumbers(ending.body) };
}

function keyOf({ request, ending }: Omit<ChangedOutcome, "outcome">): string {
  return JSON.stringify([request, ending]);
}
