/** Keeps the passwords of addresses out of messages. */

/** As in a URL parser, the last `@` before the path ends the password. */
const inUrl = /(:\/\/[^\s:@/]*:)(?!\$)[^\s@]+(?:@[^\s@/]*)*(?=@)/g;
const asSetting = /(password\s*=\s*)(?!["']?\$)(?:'[^']*'|"[^"]*"|[^\s&;'"]+)/gi;

/** Replaces the password in each URL, and after each `password=`. One that a shell would take from a variable stays. */
export function withoutPasswords(text: string): string {
  return text.replaceAll(inUrl, "$1***").replaceAll(asSetting, "$1***");
}
