/**
 * Raspberry Pi Imager's settings for a system with the package rpi-preseed. The file stays as it is: the system applies it before
 * the network starts, and so before `first-boot.sh`.
 *
 * The syntax is from `src/lib/toml.sh` in raspberrypi/rpi-preseed, and the sections from its `examples/rpi-preseed.toml`.
 */

import { type StockSystem, textOf } from "./system.ts";

/** Whether `rpi-preseed.toml` sets up Wi-Fi, and a sentence for each of its settings that a board replaces. */
export function readPreseed(
  system: StockSystem,
  hostname: string,
): { readonly hasWifi: boolean; readonly notices: readonly string[] } {
  const values = stringsIn(textOf(system, "rpi-preseed.toml"));
  const formerName = values.get("system.hostname") ?? hostname;
  const hasEthernet = [...values.keys()].some((key) => key.startsWith("ethernet."));
  return {
    hasWifi: values.has("wlan.ssid") || values.has("wlan.ssid_hex"),
    notices: [
      ...(values.size === 0 ? [] : ["The settings in rpi-preseed.toml stay, and are applied first."]),
      ...(formerName === hostname ? [] : [`The host name ${formerName} is replaced by ${hostname}.`]),
      ...(hasEthernet ? ["The settings for Ethernet are replaced."] : []),
    ],
  };
}

/** The values that are not empty, by their dotted keys. Like rpi-preseed, it reads line by line, and skips invalid lines. */
function stringsIn(text: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  let prefix = "";
  for (const line of text.split("\n")) {
    const [, section] = /^\s*\[\s*([\w.-]+)\s*\]/.exec(line) ?? [];
    if (section !== undefined) prefix = `${section}.`;
    const [, key, basic, literal, bare] =
      /^\s*["']?([\w.-]+)["']?\s*=\s*(?:"([^"]*)|'([^']*)|([^\s#]*))/.exec(line) ?? [];
    const value = basic || literal || bare;
    if (value) values.set(`${prefix}${key}`, value);
  }
  return values;
}
