/**
 * The end of a run with a model file, in three steps. Each waits for the nodes, up to the model file's limit.
 *
 * 1. The final reads are repeated until the model accepts them. They come first, since a further write could repair a loss or hide it.
 * 2. After faults, probes show whether each kind of request works again.
 * 3. What the probes have written is read back, which shows a replica that has never reconnected.
 */

import type { Body } from "../../../../device/node/message.ts";
import type { Random } from "../../../../device/random.ts";
import { type Call, keyOf } from "../../../check/workloads/calls.ts";
import { endOfWait } from "../../../experiment/analysis/machine-stalls.ts";
import type { NodeFault } from "../../plan/faults/kinds.ts";
import { clientNodesOf, type RunSettings } from "../../plan/settings.ts";
import { type EndDecisions, type EndDemands, type ServedKind, settleUs } from "../../plan/workloads/workload.ts";
import type { FinalParts, ModelRecovery, Recovery } from "../ending.ts";
import { Agreement, type AgreementResult } from "./agreement.ts";
import { baselineOf, kindsOf, mergeBaselines, readBaselineOf } from "./baseline.ts";
import { FinalClient } from "./final-client.ts";
import { type ProbeParts, Probes } from "./probes.ts";
import { Wait } from "./wait.ts";

/** What it uses beside the parts of any final requests. */
export type EndingParts = Omit<FinalParts, "calls"> & {
  /** The history, to which it adds its calls. */
  readonly calls: Call[];
  readonly demands: EndDemands;
  readonly decisions: EndDecisions;
  readonly faults: readonly NodeFault[];
  readonly readSample: readonly Call[];
  readonly random: Random;
};

/** Reads that follow each other at once would make the nodes' messages look like a flood. Those grow with the pairs of nodes. */
const gapUsPerPair = 200;

/** The end of one run. */
export class ModelEnding {
  readonly #settings: RunSettings;
  readonly #parts: EndingParts;
  readonly #onEnd: (recovery?: Recovery) => void;
  /** The nodes with clients. */
  readonly #nodes: readonly string[];
  readonly #limitUs: number;
  readonly #fromUs: number;
  /** Runs since the last fault. */
  readonly #wait: Wait;
  /** The calls of the generator, with the probes. */
  readonly #generated: Call[];
  #found: ModelRecovery;
  /** The nodes that have answered all of the first final reads; `null` if there were none. */
  #answering: readonly string[] | null = null;

  constructor(settings: RunSettings, parts: EndingParts, onEnd: (recovery?: Recovery) => void) {
    this.#settings = settings;
    this.#parts = parts;
    this.#onEnd = onEnd;
    this.#nodes = clientNodesOf(settings);
    const { demands } = parts;
    this.#limitUs = 1_000 * demands.recoveryMs;
    this.#fromUs = parts.world.nowUs;
    this.#wait = new Wait(parts, this.#limitUs);
    this.#generated = [...parts.calls];
    this.#found = {
      demands,
      nodes: this.#nodes,
      agreedUs: null,
      servedUs: null,
      answers: 0,
      isOverdue: false,
      unanswered: null,
      outages: [],
      untried: [],
    };
  }

  begin(): void {
    const reads = this.#parts.requests.readBack?.() ?? [];
    if (reads.length === 0) {
      this.#probe([]);
      return;
    }
    // Data can also be lost a while after a fault, as when a deposed leader truncates its log.
    new Wait(this.#parts, Math.min(settleUs, this.#limitUs)).whenOver(() =>
      this.#read(reads, this.#wait, ({ calls, end }) => {
        const answeredAt = (node: string) =>
          new Set(calls.flatMap((call) => (call.node === node ? keyOf(call.request) : [])));
        this.#answering = this.#nodes.filter((node) => answeredAt(node).size === reads.length);
        if (end === "agreed") this.#probe(this.#nodes.filter((node) => answeredAt(node).size === 0));
        else this.#end();
      }),
    );
  }

  #read(reads: readonly Body[], wait: Wait, then: (result: AgreementResult) => void): void {
    const { calls: history, decisions } = this.#parts;
    const parts = {
      ...this.#parts,
      readers: this.#nodes.map((node) => new FinalClient(node, this.#parts, this.#limitUs)),
      gapUs: this.#settings.network === undefined ? gapUsPerPair * this.#settings.bench.boards.length ** 2 : 1,
      limitUs: this.#limitUs,
      history,
      generated: this.#generated,
      findDoubts: decisions.findDoubts,
      neededFor: this.#readDemands(),
    };
    new Agreement(parts, wait, (result) => {
      const { agreedUs, answers } = this.#found;
      for (const call of result.calls) history.push(call);
      this.#found = {
        ...this.#found,
        agreedUs: result.end === "agreed" ? Math.max(agreedUs ?? 0, wait.waitedUs) : null,
        answers: answers + result.calls.length,
        isOverdue: result.end === "overdue",
        unanswered: result.unanswered ?? null,
      };
      then(result);
    }).begin(reads);
  }

  /** @param unread The nodes that have answered no final read. If one of them serves now, it was still recovering. */
  #probe(unread: readonly string[]): void {
    const { calls, demands, decisions, requests, faults, random } = this.#parts;
    if (faults.length === 0 || !demands.mustRecover) {
      this.#end();
      return;
    }
    const probes: Call[] = [];
    // Slow final reads may have used up the limit, and a node may need some requests before it reconnects.
    const wait = this.#wait.leftUs < settleUs ? new Wait(this.#parts, Math.min(settleUs, this.#limitUs)) : this.#wait;
    const onCall = (client: number, call: Call): void => {
      for (const list of [calls, probes, this.#generated]) list.push(call);
      requests.completed?.(client, call);
    };
    const parts = {
      senders: this.#senders(),
      wait,
      random,
      next: decisions.nextProbe,
      onCall,
    };
    new Probes(this.#kindsToProbe(), parts).send(({ outages, untried }) => {
      this.#found = { ...this.#found, outages, untried, servedUs: outages.length === 0 ? this.#wait.waitedUs : null };
      const served = probes.filter(({ outcome }) => outcome === "ok");
      const isLate = served.some(({ node }) => unread.includes(node));
      const changes = probes.flatMap(({ request, outcome }) => (outcome === "fail" ? [] : request));
      const reads = outages.length > 0 || this.#answering === null ? [] : decisions.readAgain(isLate ? null : changes);
      if (reads.length === 0) this.#end();
      else this.#read(reads, new Wait(this.#parts, this.#limitUs), () => this.#end());
    });
  }

  /** A node with damaged files may refuse everything. One without clients gets no probe, since the model may rely on that. */
  #senders(): ProbeParts["senders"] {
    const { length } = this.#nodes;
    const clients = Array.from({ length: this.#settings.clientCount }, (_, index) => index);
    return this.#nodes.map((node, at) => ({
      client: new FinalClient(node, this.#parts, this.#limitUs),
      indexes: this.#isDamaged(node) ? [] : clients.filter((index) => index % length === at),
    }));
  }

  /** A kind that has first worked after a fault must work at some node. A request that may wait for ever need not work. */
  #kindsToProbe(): readonly ServedKind[] {
    const { workload, baseline = [] } = this.#settings;
    const measured = baseline.filter(({ isFinal }) => isFinal !== true);
    const ever = baselineOf(this.#generated).map(({ kind }) => ({ kind, nodes: 1, steadyNodes: 0 }));
    const waiting = new Set(
      this.#generated.flatMap(({ request }) => (workload.mayWait?.(request) ? kindsOf(request) : [])),
    );
    return mergeBaselines(measured, baselineOf(this.#beforeFaults(this.#generated)), ever)
      .filter(({ kind }) => !waiting.has(kind))
      .map((served) => ({ ...served, nodes: Math.min(served.nodes, this.#intactCount) }));
  }

  /** After faults, a read needs an answer from as many nodes as have answered all of its kind before, and at least from one. */
  #readDemands(): (read: Body) => number {
    const { faults, demands, readSample } = this.#parts;
    const measured = (this.#settings.baseline ?? []).filter(({ isFinal }) => isFinal === true);
    const served =
      faults.length > 0 && demands.mustRecover ? [...measured, ...readBaselineOf(this.#beforeFaults(readSample))] : [];
    const steady = new Map(served.map(({ kind, steadyNodes }) => [kind, Math.min(steadyNodes, this.#intactCount)]));
    return (read) => {
      // The widest kind is only the method, which shows nothing about another route.
      const kind = kindsOf(read).find((each, at, all) => steady.has(each) && (at === 0 || at < all.length - 1));
      return Math.max(1, steady.get(kind ?? "") ?? 0);
    };
  }

  #beforeFaults(calls: readonly Call[]): readonly Call[] {
    const firstUs = Math.min(...this.#parts.faults.map(({ fromUs }) => fromUs));
    return calls.filter((call) => endOfWait(call) < firstUs);
  }

  /** How many nodes with clients can still serve. All of them may depend on one damaged backend. */
  get #intactCount(): number {
    const damaged = this.#settings.bench.boards.filter(({ name }) => this.#isDamaged(name));
    return damaged.every(({ name }) => this.#nodes.includes(name)) ? this.#nodes.length - damaged.length : 0;
  }

  #isDamaged(node: string): boolean {
    return this.#parts.boards?.isDamaged(node) === true;
  }

  #end(): void {
    const served = new Set(
      this.#generated.flatMap(({ node, isFinal, outcome }) => (isFinal && outcome === "ok" ? node : [])),
    );
    if (this.#answering === null && !this.#generated.some(({ isFinal }) => isFinal)) {
      this.#onEnd();
      return;
    }
    this.#onEnd({
      reads: this.#answering === null ? "probe" : "every key",
      answering: this.#answering ?? this.#nodes.filter((node) => served.has(node)),
      lacking: [],
      fromUs: this.#fromUs,
      toUs: this.#parts.world.nowUs,
      ofModel: this.#found,
    });
  }
}
