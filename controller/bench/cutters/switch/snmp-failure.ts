/** Translates the errors of net-snmp into a cause and what to do. */

import { localNetworkAdvice } from "../../../../device/mqtt/system-advice.ts";
import type { SwitchManagement } from "../../../../hardware/bench.ts";
import { slowAdvice } from "../../../base/patience.ts";
import { CutterFailure } from "../cutter.ts";
import type { Secrets } from "./switch-password.ts";

/** What is needed to log in to an agent. */
export type Login = { readonly management: SwitchManagement; readonly secrets: Secrets };

/** The request that failed. */
export type FailedRequest = {
  /** What it should change: `close the port gi1`; `null` if it only reads. */
  readonly change: string | null;
  /** Whether the agent had sent anything in this session. An SNMP v3 agent answers the first message without a login. */
  readonly hasAnswered: boolean;
};

/** Why a request failed. `ignored`: the agent answered an earlier message, but not this one. */
export type SnmpCause =
  | "silent"
  | "ignored"
  | "unknown user"
  | "security level"
  | "authentication"
  | "privacy"
  | "forbidden"
  | "rejected"
  | "invalid";

/** A request has failed. */
export class SnmpFailure extends CutterFailure {
  readonly reason: SnmpCause;

  constructor(error: Error, request: FailedRequest, login: Login) {
    const reason = causeOf(error, request);
    const advice = error.name === "RequestTimedOutError" ? ` ${slowAdvice()}` : localNetworkAdvice(error.message);
    const text = explain(reason, error, request, login) + advice;
    super(`The switch at ${login.management.address} ${text}`, { cause: error });
    this.reason = reason;
  }
}

const causes: readonly (readonly [RegExp, SnmpCause])[] = [
  [/Unknown User Name/, "unknown user"],
  [/Unsupported Security Level/, "security level"],
  [/Wrong Digest|Authentication digest/, "authentication"],
  // A Cisco SG300 reports a wrong cipher as a wrong time.
  [/Decrypt|Not In Time Window/i, "privacy"],
  [/^RequestFailedError (NoAccess|NotWritable|ReadOnly|AuthorizationError|NoSuchName)/, "forbidden"],
  [/^RequestFailedError/, "rejected"],
  [/ E(NETUNREACH|HOSTUNREACH|HOSTDOWN|NETDOWN)/, "silent"],
];

function causeOf({ name, message }: Error, { hasAnswered }: FailedRequest): SnmpCause {
  if (name === "RequestTimedOutError") return hasAnswered ? "ignored" : "silent";
  return causes.find(([pattern]) => pattern.test(`${name} ${message}`))?.[1] ?? "invalid";
}

function explain(reason: SnmpCause, error: Error, { change }: FailedRequest, { management, secrets }: Login): string {
  const { file } = secrets;
  const hasUsers = management.protocol === "snmp-v3";
  const login = hasUsers ? `the user ${management.user}` : "the community";
  const wrongPrivacy = `the pass-phrase for privacy (the last line) in ${file} is wrong, or the algorithm for privacy`;
  switch (reason) {
    case "silent":
      return hasUsers
        ? "does not answer. It is off or unreachable, or SNMP v3 is disabled there."
        : `does not answer. It is off or unreachable, SNMP v2c is disabled there, or the community in ${file} is wrong, ` +
            "since switches do not answer then.";
    case "ignored":
      if (change !== null) {
        return `answers reads, but did not confirm the request to ${change} in time. It is slow, or ${login} has no write access.`;
      }
      return hasUsers
        ? `answers, but ignores the requests of ${login}. Most likely ${wrongPrivacy}. Some switches also ignore an unknown ` +
            "user or a wrong first line."
        : "stopped answering.";
    case "unknown user":
      return `has no SNMP v3 user "${management.user}". Create it there, or correct "user" in the bench's file.`;
    case "security level":
      return (
        `does not allow this security level for ${login}. Give that user authentication and privacy, or write ` +
        '"privacy: none" if the switch offers no privacy.'
      );
    case "authentication":
      return `rejects ${login}: the pass-phrase in the first line of ${file} is wrong, or the algorithm for authentication.`;
    case "privacy":
      return `cannot decrypt the requests of ${login}: ${wrongPrivacy}.`;
    case "forbidden":
      return change === null
        ? `gives ${login} no read access (${error.message}). Give it a view that includes 1.3.6.1.2.1.`
        : `gives ${login} no write access, so it cannot ${change} (${error.message}). Give it a write view that includes ` +
            "1.3.6.1.2.1. Some switches can only be read by SNMP.";
    case "rejected":
      return `rejected the request to ${change ?? "read"} (${error.message}).`;
    case "invalid":
      return `sent an invalid response: ${error.message}.`;
    default:
      return reason satisfies never;
  }
}
