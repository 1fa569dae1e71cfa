/** What the user does to a run: cuts, kills and other acts. They go to a live bench, or start a new branch. */

import { computed, type ReadonlySignal, signal } from "@preact/signals-core";
import type { ActName } from "../../experiment/acts.ts";
import { type Film, outagesAt } from "../film/film.ts";
import { spanAt } from "./bench/board-state.ts";
import type { Branch } from "./branch.ts";
import type { LiveBench } from "./live.ts";
import { previewCuts } from "./sandbox/preview.ts";
import type { SidePlan } from "./sandbox/sides.ts";
import { leaderAt } from "./sandbox/split.ts";
import type { UiState } from "./ui-state.ts";

/** The members of the player that acts use. */
type Played = {
  readonly ui: UiState;
  readonly branch: ReadonlySignal<Branch | null>;
  readonly revision: ReadonlySignal<number>;
  readonly nowUs: ReadonlySignal<number>;
  readonly isRecorded: ReadonlySignal<boolean>;
  readonly live: LiveBench | null;
  showPresent(): void;
  branchOff(name: ActName, target: string): void;
};

/** An act that the film shows from `untilUs` on. */
type PendingAct = { readonly name: ActName; readonly untilUs: number };

/** Carries out the user's acts at the cursor. */
export class Acts {
  readonly #player: Played;
  /** The latest act on each target, so that a cable changes at once, before the film shows it. */
  readonly #pending = signal<ReadonlyMap<string, PendingAct>>(new Map());

  /** The cables that are cut at the cursor, or whose cut was requested. */
  readonly cutCables: ReadonlySignal<ReadonlySet<string>> = computed(() => {
    const { revision, nowUs, branch, live } = this.#player;
    // The film grows without a new branch.
    void revision.value;
    const cables = cutCablesAt(branch.value?.film, nowUs.value);
    if (live?.isPresent.value === false) return cables;
    for (const [target, { name, untilUs }] of this.#pending.value) {
      if (nowUs.value >= untilUs) continue;
      if (name === "cut") cables.add(target);
      else if (name === "heal") cables.delete(target);
    }
    return cables;
  });

  constructor(player: Played) {
    this.#player = player;
  }

  /** The boards that are off or paused at the cursor. */
  get stoppedBoards(): readonly string[] {
    const { branch, nowUs } = this.#player;
    const film = branch.value?.film;
    return (film?.bench.boards ?? []).flatMap(({ name }, place) => {
      const { state } = spanAt(film?.summary.boards[place] ?? [], nowUs.value);
      return state === "down" || state === "paused" ? [name] : [];
    });
  }

  /** Whether the user has slowed a board's disk before the cursor, and has not repaired it since. */
  hasSlowDisk(board: string): boolean {
    const { branch, nowUs } = this.#player;
    const acts = branch.value?.run.acts.filter(({ atUs }) => atUs <= nowUs.value) ?? [];
    const last = acts.findLast(
      ({ name, target }) => name === "healAll" || (target === board && (name === "slow" || name === "repair")),
    );
    return last?.name === "slow";
  }

  /** Why an act is impossible at the cursor; `null` if it is possible. */
  refusalOf(name: ActName, target: string): string | null {
    const { live, branch, nowUs } = this.#player;
    if (live !== null) return live.refusalOf(name, target);
    if (branch.value === null || (name !== "timeOut" && name !== "handOver")) return null;
    const { film, run } = branch.value;
    const { state } = spanAt(film.spansOf(target), nowUs.value);
    if (state === "leader") return name === "timeOut" ? "A leader has no election timer." : `${target} leads already.`;
    if (state === "down" || state === "paused") return `${target} does not run.`;
    if (name === "handOver")
      return leaderAt(film, nowUs.value) === null ? "No board leads, so none can hand over." : null;
    return run.experiment.raft.leaseReads ? "This run has lease reads, which rely on every board's timeout." : null;
  }

  /** Does nothing in a recorded run. */
  perform(name: ActName, target: string): void {
    const player = this.#player;
    if (player.branch.value === null || player.isRecorded.value) return;
    player.ui.hint.value = null;
    if (player.live !== null) {
      void this.#performLive(player.live, name, target);
      return;
    }
    player.ui.hint.value = this.refusalOf(name, target);
    if (player.ui.hint.value !== null) return;
    this.#setPending(target, { name, untilUs: Number.POSITIVE_INFINITY });
    player.branchOff(name, target);
  }

  /** Cuts a cable, or plugs it in again. */
  toggleCable(cable: string): void {
    const { live } = this.#player;
    // A second click withdraws the request to a person.
    if (live?.request.value?.task?.cable === cable) live.answer("declined");
    else this.perform(this.cutCables.value.has(cable) ? "heal" : "cut", cable);
  }

  /** Cuts the first cable of a board, or plugs it in again. */
  toggleCableOf(board: string): void {
    const cables = this.#player.branch.value?.run.bench.cables ?? [];
    const cable = cables.find(({ ends }) => ends.some(({ node }) => node === board));
    if (cable !== undefined) this.toggleCable(cable.name);
  }

  /** Performs `stop` on a running board, and `undo` on one that is down or paused. */
  toggleBoard(board: string, stop: ActName, undo: ActName): void {
    this.perform(this.stoppedBoards.includes(board) ? undo : stop, board);
  }

  /** Makes the cuts of a plan, and plugs in its other cables. */
  carryOut({ cut, plugIn, text }: SidePlan): void {
    const { ui } = this.#player;
    ui.showPlan(null);
    // The text of an empty plan says why it is empty.
    if (cut.length === 0 && plugIn.length === 0) ui.hint.value = text;
    for (const cable of cut) this.perform("cut", cable);
    for (const cable of plugIn) this.perform("heal", cable);
  }

  /** Shows what a click on this cable would do; `null` if the user points at none. */
  pointAt(cable: string | null): void {
    const { ui, branch, isRecorded, live } = this.#player;
    const bench = branch.value?.run.bench;
    if (bench === undefined || cable === null || isRecorded.value) {
      ui.hint.value = null;
      return;
    }
    const cut = this.cutCables.value;
    const isCut = cut.has(cable);
    const effect = isCut
      ? `Cable ${cable} would be plugged in again.`
      : previewCuts(bench, cut, new Set([...cut, cable]), this.stoppedBoards, branch.value?.run.mutant === null);
    ui.hint.value = live?.refusalOf(isCut ? "heal" : "cut", cable) ?? effect;
  }

  /** Call when the film of a new branch is shown, which contains all acts so far. */
  clearPending(): void {
    this.#pending.value = new Map();
  }

  async #performLive(live: LiveBench, name: ActName, target: string): Promise<void> {
    const { hint } = this.#player.ui;
    hint.value = live.refusalOf(name, target);
    if (hint.value !== null) return;
    this.#player.showPresent();
    const pending = { name, untilUs: Number.POSITIVE_INFINITY };
    this.#setPending(target, pending);
    const untilUs = (await live.act(name, target)) ?? 0;
    // The user may have acted on the same target again.
    if (this.#pending.value.get(target) === pending) this.#setPending(target, { name, untilUs });
  }

  #setPending(target: string, act: PendingAct): void {
    this.#pending.value = new Map([...this.#pending.value, [target, act]]);
  }
}

/** The cables that a film shows as cut at a moment. On a real bench, a requested or an observed cut counts. */
function cutCablesAt(film: Film | undefined, atUs: number): Set<string> {
  if (film === undefined) return new Set();
  const cut = outagesAt(film, atUs).filter(({ kind }) => kind === "cable");
  const cables = new Set(cut.map(({ name }) => name));
  for (const { cable, fromUs, requested, observed } of film.summary.cables) {
    if (fromUs > atUs) continue;
    if (requested === "cut" || observed === "cut") cables.add(cable);
    else cables.delete(cable);
  }
  return cables;
}
