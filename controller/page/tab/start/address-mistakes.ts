/** Finds what is wrong with the address of a run: its form, and each name that the page or the bench lacks. */

import { messageTypes } from "../../../../device/transport/message-codec.ts";
import type { Bench } from "../../../../hardware/model.ts";
import { closest, suggestion, unknownName } from "../../../../hardware/suggestion.ts";
import { capitalized } from "../../../base/words.ts";
import { type Act, effectOf } from "../../../experiment/acts.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import { type Address, type OnMistake, parseAddress, type RunAddress, usualAddress } from "../address.ts";
import type { Embedded } from "../embedded.ts";
import { addressOf, findRun, hasRunOf, withUnlisted } from "../found-run.ts";
import { keyRefusal } from "../sandbox/own-operations.ts";
import { electionMsMin } from "../tools/election-timeout.ts";

/** `repaired` leaves out or replaces each part that has a mistake. */
export type CheckedAddress = { readonly mistakes: readonly string[]; readonly repaired: Address };

export function checkAddress(hash: string, embedded: Embedded): CheckedAddress {
  const mistakes = new Set<string>();
  const onMistake: OnMistake = (text) => mistakes.add(capitalized(text));
  const address = parseAddress(hash, usualAddress, onMistake);
  const run = repairRun(address, embedded, onMistake);
  const beside = address.beside && repairRun(address.beside, embedded, onMistake);
  const { bench } = findRun(run, embedded).run;
  const boards = (address.logFocus?.boards ?? []).filter((name) =>
    isValid(lacking("board", name, bench.boards), onMistake),
  );
  return {
    mistakes: [...mistakes],
    repaired: { ...address, ...run, beside, logFocus: { ...address.logFocus, boards } },
  };
}

function repairRun(address: RunAddress, embedded: Embedded, onMistake: OnMistake): RunAddress {
  const { benches, experiments, mutants } = withUnlisted(embedded);
  const nearest = (what: string, name: string, known: Named): string => {
    if (namesOf(known).includes(name)) return name;
    onMistake(`There is no ${what} "${name}".${suggestion(name, namesOf(known))}`);
    return closest(name, namesOf(known)) ?? name;
  };
  const { stored, electionMs, mutant } = address;
  const names = {
    ...(stored === null && { bench: nearest("bench", address.bench, benches) }),
    ...(stored === null && { experiment: nearest("experiment", address.experiment, experiments) }),
    mutant: mutant === null ? null : nearest("mutant", mutant, mutants),
  };
  const { run } = findRun({ ...address, ...names }, embedded);
  if (!hasRunOf(address, embedded)) {
    onMistake(`This page does not contain the stored run "${stored}". Open it in a terminal, with "adrift open".`);
  }
  const shortestMs = electionMsMin(run.bench);
  if (electionMs !== null && electionMs < shortestMs) {
    onMistake(`"election" must be at least ${shortestMs} on ${run.bench.name}: twice the time between heartbeats.`);
  }
  const acts = run.acts.filter((act) => isValid(mistakeIn(act, run.bench) ?? refusalOf(act, run), onMistake));
  return addressOf({ ...run, acts }, embedded);
}

/** The client's form refuses the same requests. */
function refusalOf(act: Act, { bench, experiment }: RunDescription): string | undefined {
  const effect = effectOf(act, bench);
  return (effect.kind === "call" ? keyRefusal(effect.operation.key, experiment.workload) : null) ?? undefined;
}

/** What is wrong with the target of an act. */
function mistakeIn({ name, target }: Act, { boards, cables }: Bench): string | undefined {
  const parts = target.split(".");
  const among = (names: readonly string[]) => names.map((each) => lacking("board", each, boards)).find(Boolean);
  const unlike = (form: RegExp, example: string) =>
    form.test(target) ? undefined : `The act "${name}" needs a target such as "${example}", not "${target}".`;
  switch (name) {
    case "cut":
    case "heal":
      return lacking("cable", target, cables);
    case "healAll":
      return target === "" ? undefined : `The act "healAll" takes no target, but has "${target}".`;
    case "write":
      return unlike(/^[^=]+=/, "x=1");
    case "read":
      return unlike(/^[^=]+$/, "x");
    case "writeAt":
      return unlike(/^[^.]+\.[^=]+=/, "pi-1.x=1") ?? among(parts.slice(0, 1));
    case "readAt":
      return unlike(/^[^.]+\.[^=]+$/, "pi-1.x") ?? among(parts.slice(0, 1));
    case "split":
      return among(parts) ?? (new Set(parts).size < boards.length ? undefined : "A split needs a board on each side.");
    case "drop":
    case "delay":
      return (
        unlike(/^([^.]+)\.(?!\1(\.|$))[^.]+(\.\w+)?$/, "pi-1.pi-2") ??
        among(parts.slice(0, 2)) ??
        mistakeInType(parts[2])
      );
    case "kill":
    case "off":
    case "start":
    case "pause":
    case "resume":
    case "slow":
    case "repair":
    case "handOver":
    case "timeOut":
      return among([target]);
    default:
      return name satisfies never;
  }
}

/** A message is chosen by its type, or by how many others pass first. */
function mistakeInType(which = "0"): string | undefined {
  const types = messageTypes.map((name) => ({ name }));
  return /^\d+$/.test(which) ? undefined : lacking("type of message", which, types);
}

type Named = readonly { readonly name: string }[];

function lacking(what: string, name: string, known: Named): string | undefined {
  return namesOf(known).includes(name) ? undefined : unknownName(what, name, namesOf(known));
}

function namesOf(all: Named): readonly string[] {
  return all.map(({ name }) => name);
}

function isValid(mistake: string | undefined, onMistake: OnMistake): boolean {
  if (mistake !== undefined) onMistake(mistake);
  return mistake === undefined;
}
