/** The names that learning platforms give to the entries of an export. */

/** The learner or group that a platform names. Canvas's pattern is not certain: `cs_101_2026_all.zip` fits it too. */
export type Owner = { readonly name: string; readonly id: string | null; readonly isCertain: boolean };

/** From Moodle's `mod/assign/classes/downloader.php`. The default group has no id. */
const moodle = /^(?<name>.+?)(?:_(?<id>\d+))?_assignsubmission_[a-z]+(?:_(?<file>.*))?$/;

/** From Canvas's `lib/content_zipper.rb`. The second number identifies the file. A date is not an id. */
const canvas =
  /^(?<name>(?:(?!_\d+_)[^\sA-Z.])+?)(?:_LATE|_late)?_(?!\d{4}_\d\d_\d\d\D)(?<id>\d+)_(?:\d+_|(?=(?:text|link)\.html$))(?<file>.+)$/;
const anonymousCanvas = /^(?:LATE_)?(?<name>anon)_(?<id>[^\W_]+)_(?:\d+_|(?=(?:text|link)\.html$))(?<file>.+)$/;

/** Splits an entry's name into its owner and the name that the learner gave it. */
export function parseExportName(entry: string, parent: string): { owner: Owner | null; name: string } {
  for (const pattern of [moodle, anonymousCanvas, canvas]) {
    const { name, id = null, file } = pattern.exec(entry)?.groups ?? {};
    if (name !== undefined) return { owner: { name, id, isCertain: pattern !== canvas }, name: file || entry };
  }
  const id = githubLoginOf(entry, parent.replace(/\.zip$/i, ""));
  return { owner: id === null ? null : { name: entry, id, isCertain: true }, name: entry };
}

/** `gh classroom clone` writes `SLUG-submissions/SLUG-LOGIN`, and Classroom Assistant `TITLE-DATE-TIME/LOGIN`. */
function githubLoginOf(entry: string, parent: string): string | null {
  if (entry === parent || entry.includes(".")) return null;
  const [, prefix] = /^(.+-)submissions$/.exec(parent) ?? [];
  if (prefix !== undefined && entry.startsWith(prefix)) return entry.slice(prefix.length);
  return /-\d\d-\d\d-\d{4}(?:-\d\d){3}$/.test(parent) ? entry : null;
}
