import { describe, expect, test } from "vitest";
import { gateTests, selectTests } from "../../scripts/gate/selection.ts";

const systemTests = gateTests().filter(({ part }) => part !== "slow");
const campaign = "controller/experiment/fuzz/campaign.system.test.ts";

/** The files that run after these have changed, and their parts. */
function selectionFor(...changed) {
  const { tests } = selectTests(changed);
  return { tests, files: tests.map(({ file }) => file), parts: [...new Set(tests.map(({ part }) => part))] };
}

describe("the tests that a change can affect", () => {
  test("given a change to Raft, then all system tests run, and the slow tests of all that imports it", () => {
    const { tests, files } = selectionFor("device/raft/rules.ts");
    expect(tests).toEqual(expect.arrayContaining(systemTests));
    expect(files).toEqual(
      expect.arrayContaining([
        "device/board/board.slow.test.ts",
        "sim/hostile/run.slow.test.ts",
        "controller/page/sandbox.slow.test.ts",
      ]),
    );
  });

  test("given a change to the page, then its importers, the package and the site are tested, but no cluster", () => {
    const { files, parts } = selectionFor("controller/page/tab/main.tsx");
    expect(parts).toEqual(["slow", "gate-computing", "gate-waiting"]);
    expect(files).toEqual(
      expect.arrayContaining([
        "controller/page/sandbox.slow.test.ts",
        "controller/cli/open.slow.test.ts",
        "test/page/size.slow.test.ts",
        "test/page/debugger.system.test.ts",
        "test/package.system.test.ts",
        "test/site.system.test.ts",
      ]),
    );
    expect(files.filter((file) => /^(?:device|sim|test\/kafka)\//.test(file))).toEqual([]);
  });

  test.each(["docs/guide/own-api.md", "README.md", "device/raft/README.md", "docs/architecture.svg"])(
    "given a change to %s, then all that shows or runs documents is tested, but no cluster",
    (document) => {
      const { files, parts } = selectionFor(document);
      expect(files).toEqual(expect.arrayContaining(["test/site.system.test.ts", "test/library.system.test.ts"]));
      expect(parts).toEqual(["slow", "gate-computing", "gate-waiting"]);
    },
  );

  test.each(["device/program/libraries/adrift-rpc.go", "device/program/adapters/adapter.py"])(
    "given a change to %s, then the labs, the tester and the package are tested",
    (file) => {
      expect(selectionFor(file).files).toEqual(
        expect.arrayContaining([
          "controller/course/any-language/go.system.test.ts",
          "controller/course/grader/verdicts.system.test.ts",
          "test/real-servers/power-cut.system.test.ts",
          "test/package.system.test.ts",
          "test/site.system.test.ts",
        ]),
      );
    },
  );

  test("given a change to a lab's text, then the labs and the grader are tested, but not the campaign", () => {
    const { files } = selectionFor("docs/labs/05-votes/README.md");
    expect(files).toEqual(
      expect.arrayContaining([
        "controller/course/labs/labs.slow.test.ts",
        "controller/course/grader/verdicts.system.test.ts",
        "test/labs/slips.system.test.ts",
      ]),
    );
    expect(files).not.toContain(campaign);
  });

  test.each(["controller/cli/fuzz.ts", "controller/runs/campaign/campaign.ts", "device/json.ts", "hardware/bench.ts"])(
    "given a change to %s, which commands pass through, then all system tests run",
    (file) => expect(selectionFor(file).tests).toEqual(expect.arrayContaining(systemTests)),
  );

  test("given a test that imports more than its module may, then a change there runs it", () => {
    expect(selectionFor("controller/cli/program.ts").files).toContain(
      "controller/bench/setup/restore/restore.slow.test.ts",
    );
  });

  test("given a changed test, then it runs, with the check that each test has a part", () => {
    expect(selectionFor(campaign, "sim/deleted.slow.test.ts").files).toEqual([campaign, "test/groups.system.test.ts"]);
  });

  test("given no change, then no slow or system test runs", () => {
    expect(selectionFor().files).toEqual([]);
  });

  test.each([
    "package-lock.json",
    "package.json",
    "test/kafka/clients/package.json",
    ".ci/parts.sh",
    "scripts/build.mjs",
    "controller/base/shell.fixture.ts",
    "docs/reference/asyncapi.yaml",
    "controller/new-module/any.ts",
  ])("given a change to %s beside one to the page, then the whole gate runs", (because) => {
    expect(selectTests(["controller/page/tab/main.tsx", because])).toEqual({ kind: "all", because });
  });
});
