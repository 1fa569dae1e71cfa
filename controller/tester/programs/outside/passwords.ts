/** Finds the passwords in addresses and commands. Each pattern has the password in a group of that name. */

/** Digits before a path are a port. A password ends before the next URL, which keeps the search linear. */
const afterUser = String.raw`://[^\s:@/"<>[\]]*:(?!\d+[/?#,;')\]\\…])(?<password>(?:(?!://)[^\s@"<>…]){1,4096}`;
/** As in a URL parser, the last `@` before the path ends the password. */
const inUrl = new RegExp(String.raw`${afterUser}(?:@[^\s@/"<>]*)*)@`, "dg");
const inCutUrl = new RegExp(`${afterUser})…`, "dg");
/** As in `https://TOKEN@github.com`. */
const asUser = /:\/\/(?<password>[\w-]{20,})@/dg;
/** Go's driver for MySQL has no scheme. */
const beforeTcp = /(?<=(?:^|[\s"'=])\w+):(?<password>[^\s"]{1,256})@(?:tcp|unix)\(/dg;

/** A value with or without quotes. */
const value = String.raw`["']?(?<password>(?<=')[^'\n]+(?=')|(?<=")[^"\n]+(?=")|[^\s&;'"<>]+)`;
const pattern = (before: string, flags = ""): RegExp => new RegExp(before + value, `dg${flags}`);

/** A login form has `password=` too, but none of these settings beside it. */
const connection = String.raw`(?:\b(?:host|dbname|server|database|data source|user id) ?= ?[^&\s]+[\s;]|\b(?!http)\w+://)`;
const setting = String.raw`\b(?:password|pwd) ?= ?`;
const inConnectionString = pattern(`${setting}(?:(?<=${connection}.{0,200})|(?=.{0,200}${connection}))`, "i");

const inAnyText = [inUrl, inCutUrl, asUser, beforeTcp, inConnectionString];
/** Spares most texts the other patterns. */
const mayHavePassword = /:\/\/|@(?:tcp|unix)\(|(?:password|pwd) ?=/i;
const secretName = String.raw`(?:pass(?:word|wd|phrase)?|(?<=\w)pwd|secret|token|api[_-]?key|cli_auth)`;
const inCommands = [
  ...inAnyText,
  pattern(String.raw`${secretName}(?<!bypass)\s*=\s*`, "i"),
  pattern(String.raw`--[\w-]*${secretName}(?<!bypass|-no-\w+) +(?!-)`),
  pattern("(?:Bearer|Basic|[Kk]ey:) "),
  pattern(String.raw`\b(?:redis-cli\b[^;|&]* -a +|(?:mysql|mariadb)\w*\b[^;|&]* -p|mongo\w*\b[^;|&]* -p +)`),
  pattern(String.raw`\bcurl\b[^;|&]* (?:-u|--user) *["']?[^\s:]+:`),
];

/** A shell's variable, or a mask. */
const standIn = /^\$(?:[A-Z_][A-Z\d_]*$|[{(])|^\*+$/;

/** Replaces the passwords of URLs and connection strings. */
export function replacePasswords(text: string, replace: (password: string) => string): string {
  return mayHavePassword.test(text) ? replaceAll(text, inAnyText, replace) : text;
}

/** Also replaces those that only a command shows to be passwords, as in `PGPASSWORD=x psql` and `--password x`. */
export function replaceCommandPasswords(command: string, replace: (password: string) => string): string {
  return replaceAll(command, inCommands, replace);
}

/** For messages that quote a command or its output. */
export function withoutPasswords(text: string): string {
  return replaceCommandPasswords(text, () => "***");
}

function replaceAll(text: string, patterns: readonly RegExp[], replace: (password: string) => string): string {
  return patterns.reduce((rest, each) => {
    let [result, end] = ["", 0];
    for (const { indices } of rest.matchAll(each)) {
      const [from, to] = indices?.groups?.["password"] ?? [end, end];
      const password = rest.slice(from, to);
      if (standIn.test(password)) continue;
      result += rest.slice(end, from) + replace(password);
      end = to;
    }
    return result + rest.slice(end);
  }, text);
}
