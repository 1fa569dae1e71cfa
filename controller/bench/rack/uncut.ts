/** Cables of a rack without a cutter. A cut fails with a message that says what to add to the bench's file. */

import { missingCutterMessage } from "../../experiment/planner/means.ts";
import { CutterFailure, type OpenCutter } from "../cutters/cutter.ts";

/** The cutter for the driver `virtual` on a rack. */
export function uncutCables(): OpenCutter {
  return {
    name: "virtual",
    healsByItself: true,
    cutsOneWay: false,
    cut: (cable) => Promise.reject(new CutterFailure(missingCutterMessage(cable))),
    heal: () => Promise.resolve(),
    read: () => Promise.resolve("whole"),
    identify: () => Promise.resolve({ device: "nothing", remarks: ["It cannot cut cables of a rack."] }),
    close: () => Promise.resolve(),
  };
}
