/**
 * Reads `cmdline.txt` and `config.txt` as a Raspberry Pi does. Its firmware cannot run in tests, so the rules come from
 * https://www.raspberrypi.com/documentation/computers/: "Conditional filters", `cmdline` and `os_prefix` in config_txt.html, and
 * the kernel command line in configuration.html.
 */

/** The kernel's command line, which is a single line, and the parameters on further lines, which have no effect. */
export function splitCommandLine(text: string): { readonly line: string; readonly ignored: string } {
  const [line = "", ...others] = linesOf(text);
  return { line, ignored: others.join(" ") };
}

/** The files that a `config.txt` includes. */
export function includedFiles(configuration: string): readonly string[] {
  return activeLines(configuration).flatMap((line) => /^include\s+(\S+)/.exec(line)?.[1] ?? []);
}

/** The setting that makes the firmware read another file instead of `cmdline.txt`; `null` without one. */
export function commandLineOverride(configuration: string): string | null {
  const override = /^(cmdline\s*=(?!\s*\/?cmdline\.txt(\s|$))|os_prefix\s*=)\s*\S/i;
  return activeLines(configuration).find((line) => override.test(line)) ?? null;
}

/** The lines that may apply to an ordinary boot of a 64-bit model. */
function activeLines(configuration: string): readonly string[] {
  const active: string[] = [];
  let isOldModel = false;
  let isDisabled = false;
  for (const line of linesOf(configuration)) {
    const filter = /^\[(.*?)\]/.exec(line)?.[1]?.toLowerCase();
    if (filter === undefined) {
      if (!isOldModel && !isDisabled) active.push(line);
      continue;
    }
    // A model replaces the previous model. Filters of different types combine, until [all].
    if (/^(all|pi|cm)/.test(filter)) isOldModel = ["pi1", "pi2", "cm1"].includes(filter);
    if (["all", "none", "tryboot"].includes(filter)) isDisabled = filter !== "all";
  }
  return active;
}

function linesOf(text: string): readonly string[] {
  const lines = text.split("\n").map((line) => line.trim());
  return lines.filter((line) => line !== "" && !line.startsWith("#"));
}
