/** Decides which texts of a variable are secret. `docs/reference/files/runs.md` has the rule for users. */

import { existsSync } from "node:fs";
import { orElse } from "../../base/file-system.ts";
import { replaceCommandPasswords } from "../../tester/programs/outside/passwords.ts";
import type { Variable } from "./variables.ts";

/** A variable's value, or a part of it. `id` says how to get the text from the variable again. */
export type Secret = {
  readonly id: string;
  readonly text: string;
  /**
   * Where it is hidden. `password`: only where it stands as one, since it is too usual to mean anything elsewhere.
   * `whole`: wherever all of it is, since the rest of a URL is public. `pieces`: also where only a piece of it is.
   */
  readonly reach: "password" | "whole" | "pieces";
};

const secretName = /PASSW|SECRET|(?:PASS(?:PHRASE)?|.PWD|PW|TOKEN|KEY|AUTH|CREDENTIAL|SALT|PIN|COMMUNITY)S?_?\d*$/i;
/** What systems, shells, package managers and CI services set. */
const systemName =
  /^(?:_|\w*PATH|\w*(?:HOME|DIR)|(?:OLD)?PWD|USER(?:NAME)?|LOGNAME|(?:HOST|COMPUTER)NAME|SHELL|(?:COLOR)?TERM\w*|LANG\w*|TZ|EDITOR|LS_COLORS|NODE_(?:ENV|OPTIONS|VERSION)|(?:LC|XDG|SSH|SUDO|npm|ADRIFT|GITHUB|RUNNER|CI|PROCESSOR)_\w+)$/i;
/** Usual settings and default passwords. To hide such a word everywhere would only show which one it is. */
const usualWord =
  /^(?:true|false|null|none|test(?:ing)?|admin|root|guest|user|pass(?:word)?|secret|example|default|localhost|production|development|postgres(?:ql)?|mysql|redis|kafka|zookeeper)$/i;
const host = String.raw`(?:[a-z\d-]+\.)+[a-z]{2,}|[\d.]{7,15}(?<=\.\d+\.\d+)|[\w.-]+(?=:\d)|\[[\da-f:]+\]`;
const addresses = new RegExp(String.raw`^(?:(?:${host})(?::\d{1,5})?(?:,|$))+$`);

const lengthMin = { withSecretName: 4, withAnyName: 8 } as const;

/** The secrets in a variable. Those that name a part come last. */
export function secretsOf({ id, name, value }: Variable): readonly Secret[] {
  const passwords: string[] = [];
  replaceCommandPasswords(value, (password) => {
    passwords.push(password);
    return "***";
  });
  const isUrl = /^[\w+:]+:\/\//.test(value);
  const isSystems = systemName.test(name);
  const tokens = isUrl && !isSystems ? tokensIn(value) : [];
  const parts = [...passwords.flatMap((each) => [each, orElse(() => decodeURIComponent(each), each)]), ...tokens];
  const ofParts = [...new Set(parts)].map((text, at) => secretOf(`${id}:part${at + 1}`, text));
  if (isUrl) return parts.length === 0 ? [] : [{ id, text: value, reach: "whole" }, ...ofParts];
  if (secretName.test(name) && !isPath(value)) return [secretOf(id, value), ...ofParts];
  if (isSystems || value.length < lengthMin.withAnyName || addresses.test(value) || isPath(value)) return ofParts;
  return [parts.length > 0 ? { id, text: value, reach: "whole" } : secretOf(id, value), ...ofParts];
}

/** A text that is known to be a password. */
export function secretOf(id: string, text: string): Secret {
  const isUsual = text.length < lengthMin.withSecretName || usualWord.test(text);
  return { id, text, reach: isUsual ? "password" : "pieces" };
}

/** What may be a key in a URL, as in that of a webhook or in Sentry's DSN. */
function tokensIn(url: string): readonly string[] {
  const [, user = "", rest = ""] = /:\/\/(?:([^:@/]*)[^@/]*@)?[^/?]*(.*)/s.exec(url) ?? [];
  const words = `${user} ${rest}`.match(/[\w%+-]{8,}/g) ?? [];
  const inQuery = Array.from(rest.matchAll(/[?&]([\w-]+)=([^&]+)/g)).flatMap(([, name = "", value = ""]) =>
    secretName.test(name) ? value : [],
  );
  return [...inQuery, ...words.filter((word) => word.length >= 16 || /\d|[a-z][A-Z]/.test(word))];
}

/** A key in base64 may begin with a slash too, so the top folder must exist. */
function isPath(value: string): boolean {
  const top = /^(?:\/[^/]+\/|[a-z]:\\|\.\.?[/\\])/i.exec(value)?.[0];
  return existsSync(top ?? (/[./\\]/.test(value) ? value : ""));
}
