/** The entry point of the script that contains the editor and the compiler. */

import { translate } from "../../course/script/translate.ts";
import { openEditor } from "../editor/code-editor.ts";
import type { LabTools } from "./tools.ts";

const tools: LabTools = { bundle: translate, openEditor };

Object.assign(globalThis, { adriftLabTools: tools });
