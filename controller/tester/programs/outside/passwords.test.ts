import { expect, test } from "vitest";
import { withoutPasswords } from "./passwords.ts";

test.each([
  ["postgres://me:p@ss@db/app?user=a@b", "postgres://me:***@db/app?user=a@b"],
  ["redis://:one@a,redis://:two@b", "redis://:***@a,redis://:***@b"],
  ["host=db password='a b' user=me", "host=db password='***' user=me"],
  ["postgres://me:$SECRET@db", "postgres://me:$SECRET@db"],
])("%s is shown as %s", (text, shown) => {
  expect(withoutPasswords(text)).toBe(shown);
});
