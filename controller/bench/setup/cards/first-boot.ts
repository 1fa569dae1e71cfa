/** How a stock system becomes a board at its first boot. Each kind of system has its own way. */

import type { BoardCard } from "./board-card.ts";
import { withBoardSettings } from "./boot-settings.ts";
import { changeCloudInit } from "./cloud-init.ts";
import { changeFirstRun } from "./first-run.ts";
import { networkdFile, networkManagerFile } from "./network-files.ts";
import { readPreseed } from "./preseed.ts";
import type { StockSystem } from "./system.ts";
import type { SystemChange } from "./system-change.ts";

/**
 * The files by which the system starts `first-boot.sh`, and those from which that sets its name and address.
 *
 * @param card the id of this writing of a card
 */
export function changeSystem(system: StockSystem, board: BoardCard, card: string): SystemChange {
  const { board: hostname, address } = board;
  const { commandLine, configuration, notices: bootNotices } = withBoardSettings(system, board);
  const common = { "adrift/hostname": `${hostname}\n`, "config.txt": configuration };
  if (system.kind === "adrift image") {
    const texts = {
      ...common,
      ...(commandLine !== "" && { "cmdline.txt": `${commandLine}\n` }),
      ...(address !== null && { "adrift/50-adrift.network": networkdFile(address) }),
    };
    return { texts, notices: bootNotices };
  }
  const change = system.kind === "cloud-init" ? changeCloudInit : changeFirstRun;
  const { texts, notices } = change(system, { hostname, address, card, commandLine });
  const preseed = readPreseed(system, hostname);
  const hasWifi = preseed.hasWifi || Object.values(texts).some((text) => /^ *wifis:|set_wlan /m.test(text));
  return {
    texts: { ...common, "adrift/adrift.nmconnection": networkManagerFile(address, card), ...texts },
    notices: [
      ...notices,
      ...preseed.notices,
      ...bootNotices,
      ...(hasWifi
        ? ["Wi-Fi stays. If the board reaches a broker over it, a cut cable does not isolate the board."]
        : []),
    ],
  };
}
