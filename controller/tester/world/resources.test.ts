import { expect, test } from "vitest";
import { ResourceWatch } from "./resources.ts";

/** A machine that is well at 1 s of the run. Its time is 2 s afterwards. */
function watched(openFilesMax = 65_536) {
  const machine = { bytes: 500e6, inodes: 1e6, code: null };
  const watch = new ResourceWatch({ free: () => machine, tryWrite: () => machine.code, openFilesMax });
  watch.nowUs = () => 1e6;
  for (let look = 0; look < 100; look += 1) watch.look();
  watch.nowUs = () => 2e6;
  return { machine, watch };
}

const fullDisk = { reason: expect.stringContaining("TMPDIR"), voidsRun: true, fromUs: 1e6 };
const outages = (words: string) => ({ reason: expect.stringContaining(words), causes: "outages" });
const failure = (ending) => ({ message: "n0 ended.", lastErrors: [], ending });

test.each([{ bytes: 4_096 }, { inodes: 0 }])(
  "a disk with %j voids the run from the look before, even if it recovers",
  (lack) => {
    const { machine, watch } = watched();
    Object.assign(machine, lack);
    watch.look();
    Object.assign(machine, { bytes: 500e6, inodes: 1e6 });
    expect([watch.isExhausted, watch.stop(null)]).toMatchObject([true, [fullDisk]]);
  },
);

test.each([
  [{ code: "EDQUOT" }, fullDisk],
  [{ code: "EMFILE" }, { reason: expect.stringContaining("open files"), voidsRun: true }],
  [{ bytes: 1e6 }, outages("nearly full")],
])("a machine with %j at the end is a doubt", (state, doubt) => {
  const { machine, watch } = watched();
  Object.assign(machine, state);
  expect(watch.stop(null)).toMatchObject([doubt]);
});

test("a node's ENOSPC counts unless the disk has always had much room", () => {
  const roomy = new ResourceWatch({
    free: () => ({ bytes: 1e11, inodes: 1e6 }),
    tryWrite: () => null,
    openFilesMax: 1e6,
  });
  const { watch } = watched();
  for (const each of [roomy, watch]) each.noteLine("Error: ENOSPC: no space left on device, write");
  expect([roomy.stop(null), watch.stop(null)]).toMatchObject([[], [fullDisk]]);
});

test.each([
  [{ kind: "exited", status: null, signal: "SIGKILL" }, [outages("out of memory")]],
  [{ kind: "unstarted", code: "EAGAIN" }, [outages("ulimit")]],
  [{ kind: "unstarted", code: "ENOENT" }, []],
  [{ kind: "exited", status: null, signal: "SIGSEGV" }, []],
])("given a node that ends as %j, then the doubts are %j", (ending, doubts) => {
  expect(watched().watch.stop(failure(ending))).toMatchObject(doubts);
});

test("a leak of files is the program's, unless the limit is unusually low", () => {
  const [usual, low] = [watched(), watched(64)].map(({ watch }) => {
    watch.noteLine("Error: EMFILE: too many open files, open 'log'");
    return watch.stop(null);
  });
  expect([usual, low]).toMatchObject([[], [outages("only 64 files")]]);
});
