import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { createOutputFilter } from "../../base/terminal.ts";
import type { Person } from "./cutter-context.ts";
import { personAt, personAtAny } from "./person.ts";

const never = new AbortController().signal;

test("given a terminal, when Enter is pressed, then the request resolves as entered, and the bell has rung", async () => {
  const { input, output, person } = terminal();
  const asked = person.ask("Pull the cable pi-1. Then press Enter.", never);
  input.write("\n");
  expect(await asked).toBe("entered");
  expect(createOutputFilter([])(String(output.read()))).toBe("\u0007Pull the cable pi-1. Then press Enter.\n");
});

test("given a terminal, when the request is aborted, then it resolves as outdated, and the next one works", async () => {
  const { input, person } = terminal();
  const observed = new AbortController();
  const asked = person.ask("Pull it.", observed.signal);
  observed.abort();
  expect(await asked).toBe("outdated");
  const next = person.ask("Plug it in.", never);
  input.write("\n");
  expect(await next).toBe("entered");
});

test("given a terminal that is closed, then the person is absent", async () => {
  const { input, person } = terminal();
  const asked = person.ask("Pull it.", never);
  input.end();
  expect(await asked).toBe("absent");
});

test("given a person who presses Ctrl-C, then this request ends, and later ones are not shown", async () => {
  let hasLeft = false;
  const { output, person } = terminal(true, () => hasLeft);
  const asked = person.ask("Pull it.", never);
  output.read();
  hasLeft = true;
  expect(await asked).toBe("declined");
  expect(await person.ask("Plug it in.", never)).toBe("declined");
  expect(output.read()).toBeNull();
});

test("given a request on a terminal and on a page, when Ctrl-C is pressed, then it ends on both", async () => {
  let hasLeft = false;
  const { person } = terminal(true, () => hasLeft);
  const onPage: Person = {
    ask: (_request, signal) => new Promise((resolve) => signal.addEventListener("abort", () => resolve("outdated"))),
  };
  const asked = personAtAny([person, onPage]).ask("Pull it.", never);
  hasLeft = true;
  expect(await asked).toBe("declined");
});

test("given no terminal, then the person is absent", async () => {
  const { person } = terminal(false);
  expect(await person.ask("Pull it.", never)).toBe("absent");
});

function terminal(isTTY = true, hasLeft?: () => boolean) {
  const input = Object.assign(new PassThrough(), { isTTY });
  const output = Object.assign(new PassThrough(), { isTTY });
  return { input, output, person: personAt(input, output, hasLeft) };
}
