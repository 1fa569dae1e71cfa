/**
 * The schema of `lab.yaml`, which describes one lab of the course. The texts of a lab are data, so that the same code can
 * present and grade all labs. The file names what the learner edits, a question that a run answers, and the checks to pass.
 * Each check has general hints, and may list common mistakes, which regular expressions recognise in the failure and in the
 * learner's code.
 *
 * The schema is strict, so a misspelt key is an error when the lab is read. A valid lab has at least one check, and each
 * check names an entry of `checkNames` and has at least two hints.
 *
 * For example, in `14-tell-everybody` the learner edits `tell.ts` to pass `best-effort`, `reliable` and `uniform`. If
 * `best-effort` fails because a node `delivered "A" twice`, the mistake `twice` matches, and `hint.ts` puts its hint before
 * the three general hints of that check.
 */

import { z } from "zod";
import { checkNames } from "./labs/checks.ts";

const text = z.string().min(1);

/** A common mistake, with its own hint. Both expressions must match. */
const mistakeSchema = z.strictObject({
  /** A regular expression for the failure's picture, story and problem. */
  when: text,
  /** A regular expression for the learner's code. */
  code: text.optional(),
  hint: text,
});

/** The schema of `lab.yaml`. */
export const labSchema = z.strictObject({
  title: text,
  minutes: z.int().positive(),
  /** Where to read more. */
  reading: text,
  /** The file that the learner changes. */
  file: text,
  /** The fingerprints of the starting files of earlier releases, which still count as untouched. */
  earlierStarts: z.array(z.int()).default([]),
  /**
   * Present if a command in any language may replace `file`. `library` is copied beside the learner's files, and
   * `goLibrary` beside those in Go. The page `protocol` describes the messages.
   */
  anyLanguage: z.strictObject({ library: text, goLibrary: text, protocol: text }).optional(),
  /**
   * Present if the lab starts with the learner's work in the folder `lab`. `note` is shown until that lab is passed. A file
   * that is handed in without a folder also counts for this lab if it matches the regular expression `mark`.
   */
  continues: z.strictObject({ lab: text, note: text, mark: text }).optional(),
  /** Present in a lab with real servers: their adapters, which are copied beside the learner's file. */
  adapters: z.array(text).optional(),
  question: z.strictObject({
    text,
    /** By key: `a`, `b`, `c`. */
    choices: z.record(z.string().regex(/^[a-e]$/), text),
    /** The run that answers the question: the first failure of a program in the lab's folder. */
    run: z.strictObject({ program: text, check: z.enum(checkNames) }),
    /** Explains what that run shows. */
    answer: text,
  }),
  checks: z
    .array(
      z.strictObject({
        check: z.enum(checkNames),
        name: text,
        promise: text,
        /** In a long lab: the page with this check's task, and the folder of an answer that passes up to this check. */
        stage: z.strictObject({ page: text, answer: text }).optional(),
        /** Ordered from a leading question to the idea behind the solution. */
        hints: z.array(text).min(2),
        mistakes: z.record(text, mistakeSchema).default({}),
      }),
    )
    .min(1),
  /** Common mistakes that any of the checks may find. */
  mistakes: z.record(text, mistakeSchema).default({}),
  /** What the learner has learnt, and what comes next. */
  end: text,
});

/** What `lab.yaml` says. */
export type LabDescription = z.output<typeof labSchema>;

/** One check of a lab, with its hints. */
export type LabCheck = LabDescription["checks"][number];

/** A lab as read from its folder: the contents of `lab.yaml`, with the folder's number, name and path. */
export type Lab = LabDescription & {
  readonly number: number;
  /** The folder's name, such as `14-tell-everybody`. */
  readonly name: string;
  readonly path: string;
};
