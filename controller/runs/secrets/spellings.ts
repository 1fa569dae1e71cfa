/** The forms in which a secret may appear in a run. */

import { escaped as asUnicodeEscape } from "../../../device/printable.ts";
import { escaped as asHtml } from "../../experiment/report/markup.ts";
import type { Secret } from "./rule.ts";

/** One form of a secret. Its `id` ends with the name of the encoding, if it has one. */
export type Spelling = Secret & {
  /** Whether it could as well be one of Adrift's own words or numbers. */
  readonly isWord: boolean;
  /** Whether it is so short that it counts only between other words. */
  readonly isBounded: boolean;
};

const asJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const asForm = (text: string): string => new URLSearchParams({ "": text }).toString().slice(1);
const asPercent = (sign: string): string => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`;
const asUrl = (text: string): string => encodeURIComponent(Buffer.from(text).toString());

/** Stored runs have these names, so none may change. Where libraries disagree about an encoding, it has several. */
const escapes: Readonly<Record<string, (text: string) => string>> = {
  json: asJson,
  json2: (text) => asJson(asJson(text)),
  "json-python": (text) => asJson(text).replaceAll(/[^ -~]/g, asUnicodeEscape),
  "json-go": (text) => asJson(text).replaceAll(/[<>&]/g, asUnicodeEscape),
  "json-php": (text) => asJson(text).replaceAll("/", "\\/"),
  inspected: (text) => text.replaceAll(/['\\]/g, "\\$&"),
  html: asHtml,
  "html-hex": (text) => asHtml(text).replaceAll("&#39;", "&#x27;"),
  url: asUrl,
  "url-strict": (text) => asUrl(text).replaceAll(/[!'()*]/g, asPercent),
  "url-path": (text) => encodeURI(Buffer.from(text).toString()),
  "url-query": (text) => Object.assign(new URL("http://host"), { search: text }).search.slice(1),
  "url-login": (text) => Object.assign(new URL("http://host"), { password: text }).password,
  form: asForm,
  shell: (text) => text.replaceAll("'", "'\\''"),
  latin1: (text) => Buffer.from(text).toString("latin1"),
};

/** All forms of a secret, the plain one first. Several may have the same text. */
export function spellingsOf(secret: Secret): readonly Spelling[] {
  const { id, text, reach } = secret;
  const isBounded = text.length < 8 || /^[\d.]+$/.test(text);
  const plain = { ...secret, isBounded, isWord: isBounded || /^(?:[a-z_ -]{0,28}|[A-Z]{0,12})$/.test(text) };
  if (reach === "password") return [plain];
  const escaped = Object.entries(escapes).map(([name, encode]) => ({
    ...plain,
    id: `${id}:${name}`,
    text: encode(text),
  }));
  const encoded = reach === "whole" ? [] : binaryForms(Buffer.from(text));
  return [
    plain,
    ...escaped,
    ...encoded.map(([name, form]) => ({
      id: `${id}:${name}`,
      text: form,
      reach,
      isBounded: false,
      isWord: form.length < 8,
    })),
  ];
}

/** In base64, the characters of a text depend on its offset. Those at its ends also depend on its neighbours, and are left out. */
function binaryForms(bytes: Buffer): readonly (readonly [name: string, form: string])[] {
  const inBase64 = (["base64", "base64url"] as const).flatMap((encoding) =>
    [0, 1, 2].map((offset) => {
      const whole = Buffer.concat([Buffer.alloc(offset), bytes]).toString(encoding);
      const own = whole.slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + bytes.length) * 4) / 3));
      return [`${encoding}-${offset}`, own] as const;
    }),
  );
  return [...inBase64, ["hex", bytes.toString("hex")]];
}
