import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { personAtAny } from "../../bench/cutters/person.ts";
import { PagePerson } from "./page-person.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const never = new AbortController().signal;
const task = { cable: "pi-3", to: "pull" } as const;

test("given a served page, then it shows the request until it is answered or no longer applies", async () => {
  const person = new PagePerson(60_000);
  expect(await person.ask("Pull it.", never, task)).toBe("absent");
  person.isPresent = true;
  const asked = person.ask("Pull it.", never, task);
  expect(person.request).toEqual({ text: "Pull it.", task });
  person.answer("entered");
  expect(await asked).toBe("entered");

  const observed = new AbortController();
  const next = person.ask("Plug it in.", observed.signal);
  observed.abort();
  expect([await next, person.request]).toEqual(["outdated", null]);
});

test("given no answer within a minute, then the request is declined", async () => {
  const person = new PagePerson(60_000);
  person.isPresent = true;
  const asked = person.ask("Pull it.", never, task);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await asked).toBe("declined");
});

test("given a terminal and a page, then both show the request, and either answers it", async () => {
  const [terminal, page] = [new PagePerson(60_000), new PagePerson(60_000)];
  const both = personAtAny([terminal, page]);
  page.isPresent = true;
  const withoutTerminal = both.ask("Pull it.", never, task);
  await vi.advanceTimersByTimeAsync(0);
  page.answer("entered");
  expect(await withoutTerminal).toBe("entered");

  terminal.isPresent = true;
  const asked = both.ask("Plug it in.", never, task);
  expect(page.request).toEqual(terminal.request);
  terminal.answer("entered");
  expect(await asked).toBe("entered");
  expect(page.request).toBeNull();

  const left = both.ask("Pull it.", never, task);
  terminal.isPresent = false;
  page.isPresent = false;
  expect(await left).toBe("absent");
});
