/**
 * Puts advice into the words of a program's library. Rules, hints and messages are written once, for a program that sends its own
 * messages and reports. A library that hides those has a list of phrases here, which are replaced in their order.
 */

import { rules } from "./rules.ts";

type Phrase = readonly [usual: string | RegExp, own: string];

/** Adrift derives the reports of a program in Go from its state. */
const withoutReports: readonly Phrase[] = [
  [", accept the entries, and report the new role", ", and accept the entries"],
  [", load all three at the start, and report them", ", and load all three at the start"],
  [/,? and (?:report [^.]*|each vote must be reported|reported)(?=\.)/g, ""],
  [/ And does it report [^?]*\?/g, ""],
  [/ Report [^.]*\./g, ""],
];

const ofGoroutines: readonly Phrase[] = [
  [/\b([Rr])esults\b/g, "$1eplies"],
  [/\b([Rr])esult\b/g, "$1eply"],
  ["the program's own scheduler orders its threads", "Go's scheduler orders the goroutines"],
];

const saving = "save currentTerm, votedFor and the log before you answer a message";
const loading = "load them and report the role, the vote and the whole log";
const commandReport = " Report each entry in raft_log, with the client's request as its command.";

const phrases = {
  "adrift-rpc.go": [
    [rules.report, "Call node.Watch in the start function, and let its function call node.Report."],
    [commandReport, " Keep the client's request as the Command of its entry."],
    [saving, "give currentTerm, votedFor and the log to node.Save before you unlock"],
    [loading, "get them back with node.Load"],
    ["Send no answer then, or the error 0,", "Do not use Refuse then. Return nil,"],
    ["reports raft_snapshot", "gives node.Report the log as Compacted"],
    ["report `raft_snapshot`", "give `node.Report` the log as `Compacted`"],
    ["after a start `raft_snapshot` replaces `raft_log`", "`Compacted` has only the entries after the snapshot"],
    ["After a start, report it with", "After a start, load it with"],
    [/ Report [^.]*\.(.*)/g, "$1 If your code does this, check what it gives node.Report."],
    ...withoutReports,
    ...ofGoroutines,
    [" Compare each `msg_id` as a number.", ""],
    ["`msg_id`", "`request.ID`"],
    ["msg_id", "ID"],
    ["Does a save follow in the same handler?", "Does `node.Save` follow before the `Unlock`?"],
    ["Are its keys still numbers after JSON?", "Does each field of the snapshot begin with a capital letter?"],
    [/Watch each step under Variables [^.]*\./g, "Print each step with `fmt.Println`."],

    // A wrong argument shows as a wrong message.
    [/ sent bench the report .*, but "role" (.*)\. Example: \S+/g, " gave node.Report a wrong role. It $1."],
    [
      / sent bench the report .*, but "for" must be (.*)\. Example: \S+/g,
      ' gave node.Report a wrong votedFor. It must be "" or $1.',
    ],
    [/ sent bench the report (.*)\. Example: \S+/g, " gave node.Report a state that amounts to $1."],
    [
      / sent a message to ("[^"]*"), which does not exist: .* the nodes (.*?), the clients .*/g,
      " called $1, but node.IDs has only $2.",
    ],
  ],
  // A Raft in the layout of MIT's course.
  labrpc: [
    [
      rules.report,
      "Make and GetState must return at once. Run each loop in a goroutine, and hold no lock while you wait.",
    ],
    [saving, "give currentTerm, votedFor and the log to the persister before you unlock"],
    [loading, "read them back in Make"],
    [
      "Send no answer then, or the error 0, which leaves the outcome open.",
      "So Start must return true for each entry that it appends.",
    ],
    [", reports raft_snapshot,", " when Snapshot is called,"],
    ...withoutReports,
    ...ofGoroutines,
  ],
} satisfies Record<string, readonly Phrase[]>;

/** A library with words of its own. It names itself in `init_ok`. */
export type Library = keyof typeof phrases;

/** Whether a program's `library` is one of these. */
export function isLibrary(name: unknown): name is Library {
  return typeof name === "string" && Object.hasOwn(phrases, name);
}

/** Words advice for the users of a library. Without one, the text stays as it is. */
export function wordedFor(library: Library | undefined, text: string): string {
  const own: readonly Phrase[] = library === undefined ? [] : phrases[library];
  return own.reduce((worded, [usual, replacement]) => worded.replaceAll(usual, replacement), text);
}
