/**
 * Simulates uhubctl with a USB 3 hub at 1-1 that has two ports.
 *
 * Source: uhubctl 2.5.0, `main`, `usb_find_hubs` and `print_port_status` in uhubctl.c. `power-usb-hub.system.test.ts` compares
 * all that needs no hub with the installed program.
 */

import type { CommandHost, CommandResult } from "../cutter-context.ts";

/** The device at the USB 2 half stays connected without power, as one with its own supply may. */
const halves = [
  {
    hub: "1-1 [2109:3431 USB2.0 Hub, USB 2.10, 2 ports, ppps]",
    on: "0103 power enable connect [0403:6015 Acme USB power meter]",
    off: "0001 connect [0403:6015 Acme USB power meter]",
  },
  { hub: "2-1 [2109:0813 USB3.0 Hub, USB 3.20, 2 ports, ppps]", on: "02a0 power 5gbps Rx.Detect", off: "0080 off" },
] as const;

/** The program, and the machine on which it runs. */
export class FakeUhubctl {
  readonly #on = new Set(["1", "2"]);
  trouble: "stuck" | "unplugged" | "forbidden" | null = null;

  readonly host: CommandHost = {
    name: "here",
    place: { kind: "here" },
    run: async (command) => this.#run(command),
    hold: () => {
      throw new Error("uhubctl holds nothing.");
    },
  };

  /** Takes `uhubctl -l LOCATION [-p PORT -a ACTION]`. */
  #run([, , location, , port = "", , action]: readonly string[]): CommandResult {
    const missing = `No compatible devices detected at location ${location}!\nRun with -h to get usage info.\n`;
    const forbidden = "There were permission problems while accessing USB.\nFollow https://git.io/JIB2Z for a fix!\n";
    if (this.trouble === "forbidden") return { status: 1, out: "", err: forbidden + missing };
    if (this.trouble === "unplugged" || location !== "1-1") return { status: 1, out: "", err: missing };

    const before = this.#list("Current", port);
    if (action === undefined) return { status: 0, out: before.join(""), err: "" };
    if (action === "on") this.#on.add(port);
    else if (this.trouble !== "stuck") this.#on.delete(port);
    const changes = this.#list("New", port).map((after, at) => `${before[at]}Sent power ${action} request\n${after}`);
    return { status: 0, out: changes.join(""), err: "" };
  }

  /** The text for each half. */
  #list(when: string, chosen: string): readonly string[] {
    const ports = ["1", "2"].filter((port) => chosen === "" || port === chosen);
    return halves.map(({ hub, on, off }) => {
      const rows = ports.map((port) => `  Port ${port}: ${this.#on.has(port) ? on : off}\n`);
      return `${when} status for hub ${hub}\n${rows.join("")}`;
    });
  }
}
