/** Passes the records of the boards' agents to the parts of a run, and tracks each program's state and log. */

import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { isReport } from "../../../device/node/raft-reports.ts";
import { BenchFailure } from "../../base/bench.ts";
import { shortened } from "../../base/words.ts";
import type { Bypass } from "../programs/bypass.ts";
import { NodeFailure, Runaway } from "../programs/failures.ts";
import type { RunTools } from "../run/execute.ts";
import type { LogLine } from "../run/result.ts";
import { StartUps } from "../world/faults/start-ups.ts";
import type { BoardClients } from "./board-clients.ts";
import type { BoardFaults } from "./board-faults.ts";
import { type BoardRecord, boardOf } from "./protocol.ts";
import type { Recording } from "./recording.ts";

/** Where the records go. */
export type RecordHandlerParts = {
  readonly names: readonly string[];
  /** Whether the programs are servers with a network of their own. */
  readonly hasNetwork: boolean;
  /** Whether they are HTTP servers, which get no `init` but must listen. */
  readonly isHttp: boolean;
  readonly recording: Recording;
  readonly clients: BoardClients;
  readonly faults: BoardFaults;
  readonly tools: Pick<RunTools, "logFolder" | "onErrorLine">;
  /** Called when a connection that carries the nodes' messages goes up or down. */
  onDisturbance(): void;
};

/** The record handler of one run. */
export class RecordHandler {
  readonly startUps = new StartUps();
  readonly logLines: LogLine[] = [];
  readonly bypasses: Bypass[] = [];
  readonly #parts: RecordHandlerParts;
  /** The nodes that have answered `init` at least once. */
  readonly #ready = new Set<string>();
  /** The nodes whose servers have ended because of their disks, and have not started since. */
  readonly #resigned = new Set<string>();

  constructor(parts: RecordHandlerParts) {
    this.#parts = parts;
  }

  get haveAllStarted(): boolean {
    return this.#ready.size === this.#parts.names.length;
  }

  hasResigned(node: string): boolean {
    return this.#resigned.has(node);
  }

  /** Creates a node's log file, so that a silent program has one too. */
  createLog(node: string): void {
    this.#log(node, "");
  }

  /** Handles a record. @throws {NodeFailure} if the program has failed @throws {BenchFailure} if the bench has */
  take(node: string, record: BoardRecord): void {
    const { names, hasNetwork, isHttp, recording, clients, faults, tools, onDisturbance } = this.#parts;
    if (faults.adapters.take(node, record)) return;
    const { atUs } = record;
    if (record.kind === "starts") this.startUps.noteStart(node, atUs);
    switch (record.kind) {
      case "sent": {
        const { id, by, message } = record;
        if (isReport(message)) {
          recording.reported(node, message, atUs);
          return;
        }
        recording.sent(id, by, message, atUs);
        if (boardOf(message.dest, names) === undefined) clients.receive(id, by, message);
        return;
      }
      case "arrived":
        recording.arrived(record.id, record);
        return;
      case "call":
        clients.addCall(node, record.call);
        return;
      case "ready":
        this.startUps.noteReady(node, atUs);
        this.#ready.add(node);
        this.#resigned.delete(node);
        return;
      case "acted":
        if (record.fault !== null && record.spared !== null) faults.spare(record.fault, node, record.spared);
        return;
      case "bypass":
        this.bypasses.push({ node, ...record.bypass });
        return;
      case "off":
        faults.noteOff(record.fault, atUs);
        return;
      case "resigns":
        this.#resigned.add(node);
        faults.log.remark(node, `the server ended by itself after ${record.cause}, as it may.`);
        return;
      case "error line":
        this.#log(node, `${record.line}\n`);
        this.logLines.push({ node, atUs, line: record.line });
        tools.onErrorLine?.(node, record.line);
        return;
      case "fails":
        // A server that is missing, or slow to start, is not wrong.
        throw hasNetwork && (record.isLate === true || !this.#ready.has(node))
          ? unstartedServer(node, record, this.logLines, isHttp)
          : new (record.isLate === true ? Runaway : NodeFailure)(record.failure.message, record.failure.lastErrors).of(
              node,
            );
      case "overrun":
        throw new BenchFailure(record.reason);
      case "connection":
        if (!hasNetwork) onDisturbance();
        return;
      case "left":
        return;
      default:
        recording.add({ kind: record.kind, atUs, node });
    }
  }

  #log(node: string, text: string): void {
    appendFileSync(join(this.#parts.tools.logFolder, `${node}.log`), text);
  }
}

/** What Node.js prints around an uncaught exception: the marker of its column, its stack trace, and the version. */
const aroundException = /^\s*(?:\^+$|at |Node\.js v\d)/;

function unstartedServer(
  node: string,
  { failure, isLate }: Extract<BoardRecord, { kind: "fails" }>,
  log: readonly LogLine[],
  isHttp: boolean,
): BenchFailure {
  const lastOf = (pattern: RegExp): readonly string[] =>
    log.flatMap((each) => (each.node === node && pattern.test(each.line) ? shortened(each.line, 1_000) : [])).slice(-1);
  // Later output may have displaced the headline of an exception, or this line of `adapter.py`.
  const headline = isHttp ? lastOf(/^\w*Error\b/) : [];
  const lastErrors = failure.lastErrors.filter((line) => !isHttp || !aroundException.test(line)).slice(-3);
  const lastLines = [...new Set([...headline, ...lastErrors, ...lastOf(/^is_ready\(\) fails/)])].join(" ");
  const missed = isHttp ? "listen on the port in its variable PORT" : 'answer "init"';
  const late = `${node} did not ${missed} in time. --start-limit, or startLimit in an experiment, gives it longer.`;
  const what = isLate === true ? `${late}${lastLines && " Its last output:"}` : failure.message;
  return new BenchFailure(`The server did not start: ${what} ${lastLines}`.trim());
}
