/**
 * johnny-five and its Firmata client. The package contains a bundle in place of this file: installed as a dependency,
 * johnny-five would bring a second, old `serialport` with install scripts.
 */

import firmata from "firmata-io";
import five from "johnny-five";

export const { Board, Button, Led, Sensor, Servo } = five;
export const { Firmata } = firmata;
