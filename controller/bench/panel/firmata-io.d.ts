/** The part of firmata-io that the panel uses. The package has no types. */
declare module "firmata-io" {
  import { EventEmitter } from "node:events";

  /** Emits `open` and `data`. */
  type Transport = EventEmitter & { write(bytes: Uint8Array, done: () => void): void };

  export class Firmata extends EventEmitter {
    constructor(transport: Transport, options: { readonly reportVersionTimeout: number });
    readonly MODES: Readonly<Record<"INPUT" | "OUTPUT" | "ANALOG" | "SERVO", number>>;
    /** The highest analogue value: 1,023 on an Uno R3. */
    readonly RESOLUTION: { readonly ADC: number | null };
    readonly pins: readonly { readonly supportedModes: readonly number[] }[];
    /** The numbers of the pins A0, A1, ... */
    readonly analogPins: readonly number[];
    queryFirmware(done: () => void): void;
  }

  const firmata: { readonly Firmata: typeof Firmata };
  // biome-ignore lint/style/noDefaultExport: Node gives a CommonJS package a default export.
  export default firmata;
}
