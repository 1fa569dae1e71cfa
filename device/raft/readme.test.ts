import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

const readme = read("README.md");

test("the README's tables of Figure 2 name exactly the functions of rules.ts, in the same order", () => {
  const secondCells = captures(readme, /^\|[^|]+\|([^|]+)\|/gm);
  const named = new Set(secondCells.flatMap(namesIn));
  expect([...named]).toEqual(captures(read("rules.ts"), /^function (\w+)/gm));
});

test("every name beside a link in the README is declared in the linked file", () => {
  const links = [...readme.matchAll(/\]\(([^)]+\.ts)\): ([^;|]+)/g)];
  expect(links).not.toEqual([]);
  for (const [, path = "", names = ""] of links) {
    const source = read(path);
    const declared = [
      ...captures(source, /^(?:export )?(?:function|type) (\w+)/gm),
      // Fields and methods
      ...captures(source, /^ {2}(?:readonly )?(\w+)(?:\(.*\))?: /gm),
    ];
    for (const name of namesIn(names)) expect(declared, path).toContain(name);
  }
});

function read(path: string): string {
  return readFileSync(new URL(path, import.meta.url), "utf8");
}

function namesIn(markdown: string): string[] {
  return captures(markdown, /`(\w+)`/g);
}

function captures(text: string, pattern: RegExp): string[] {
  return Array.from(text.matchAll(pattern), ([, capture = ""]) => capture);
}
