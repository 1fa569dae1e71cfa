/** `adrift watch`: shows the status of the boards of a running cluster, live. */

import { setTimeout as pause } from "node:timers/promises";
import { ReadStream } from "node:tty";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { BoardTable } from "../../bench/cluster/board-table.ts";
import { ChangeReporter } from "../../bench/running/change-reporter.ts";
import { findCluster, withClient } from "../../bench/running/find-cluster.ts";
import { type Observers, startObservers } from "../../bench/running/observers.ts";
import { changesInWords, type Display, jsonLines, liveTable } from "./display.ts";
import type { ClientOptions } from "./options.ts";

const pollEveryMs = 100;

/** Shows the boards until q or Ctrl-C is pressed, or the reader of the output closes it. */
export async function watch(shell: Shell, options: ClientOptions): Promise<ExitStatus> {
  const cluster = await findCluster(shell, options);
  const display = displayFor(shell, options);
  const quit = listenForQuit(shell);
  try {
    await withClient(cluster, options, async (client) => {
      const boards = new BoardTable({ client, ...cluster });
      const reporter = new ChangeReporter((sentence) => display.log(sentence));
      client.onBroker((url, isUp) =>
        reporter.broker(cluster.brokers.find((each) => each.url === url)?.name ?? url, isUp),
      );
      const warn = (sentence: string): void => shell.err.write(`${sentence}\n`);
      const observers = await startObservers({ cluster, client, reporter, warn });
      await show({ boards, display, reporter, observers }, quit).finally(() => observers.end());
    });
    return exitStatus.done;
  } finally {
    display.end();
    quit.stopListening();
  }
}

type WatchParts = {
  readonly boards: BoardTable;
  readonly display: Display;
  readonly reporter: ChangeReporter;
  readonly observers: Observers;
};

async function show({ boards, display, reporter, observers }: WatchParts, quit: QuitListener): Promise<void> {
  const offline = new Set<string>();
  void boards.ask();
  while (!quit.isRequested()) {
    await pause(pollEveryMs);
    const nowMs = performance.now();
    const rows = boards.rows();
    reporter.leader(boards.leader, nowMs);
    reporter.boards(rows, nowMs);
    for (const { board, presence } of rows) {
      if (presence !== "online") offline.add(board);
      else if (offline.delete(board)) void observers.readOutage(board);
    }
    display.show(rows);
  }
}

type QuitListener = { isRequested(): boolean; stopListening(): void };

/** Listens for Ctrl-C, and on a terminal for q, which needs raw mode. */
function listenForQuit(shell: Shell): QuitListener {
  const interruption = shell.noteInterruption();
  const { input } = shell;
  if (!(input instanceof ReadStream && shell.out.isTerminal)) {
    return { isRequested: () => interruption.isRequested || shell.out.isClosed, stopListening: () => undefined };
  }
  let isPressed = false;
  const listen = (keys: Uint8Array): void => {
    isPressed ||= keys.some((key) => quitKeys.has(key));
  };
  input.setRawMode(true);
  input.on("data", listen);
  return {
    isRequested: () => isPressed || interruption.isRequested,
    stopListening() {
      input.off("data", listen);
      input.setRawMode(false);
      input.pause();
    },
  };
}

/** q, Q, and Ctrl-C, which is not turned into a signal in raw mode. */
const quitKeys: ReadonlySet<number> = new Set([0x71, 0x51, 0x03]);

function displayFor({ out }: Shell, { json }: ClientOptions): Display {
  if (json === true) return jsonLines(out);
  return out.isTerminal ? liveTable(out) : changesInWords(out);
}
