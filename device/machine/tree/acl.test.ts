import { expect, test } from "vitest";
import { isPermitted, storedAcl } from "./acl.ts";
import { type Acl, type Identity, permission } from "./node.ts";

const alice: readonly Identity[] = [["digest", "user-7:x"]];

/** A list of many users that counts how often the fields of its entries are read. */
function countingAcl(length: number): { readonly acl: Acl; readonly reads: () => number } {
  let reads = 0;
  const acl = Array.from({ length }, (_, at) => {
    return new Proxy([permission.read, "digest", `user-${at}:x`] as const, {
      get(entry, key) {
        reads += 1;
        return Reflect.get(entry, key);
      },
    });
  });
  return { acl, reads: () => reads };
}

test("given a long list with repeated entries, then each is stored once, in order, with linear work", () => {
  const { acl, reads } = countingAcl(500);
  const stored = storedAcl([...acl, ...acl], []);
  expect(reads()).toBeLessThan(50 * acl.length);
  expect(stored?.map(([, , id]) => id)).toEqual(acl.map(([, , id]) => id));
});

test("given a long list, then a client's further checks do not read it again, and another client gets its own result", () => {
  const { acl, reads } = countingAcl(500);
  expect(isPermitted(acl, permission.read, alice)).toBe(true);
  const before = reads();
  expect(isPermitted(acl, permission.write, alice)).toBe(false);
  expect(reads()).toBe(before);
  expect(isPermitted(acl, permission.read, [])).toBe(false);
});
