/** One line on where the learner's work is kept, or a warning that offers it as a file. */

import { useState } from "preact/hooks";
import { listed } from "../../base/words.ts";
import { keep, readKept } from "../tab/progress.ts";
import { folderPath, folderProblem } from "./store/folder-sync.ts";
import { isStorageRefused } from "./store/open-store.ts";
import type { TabLab } from "./tab-lab.ts";
import { saveWork } from "./work-file.tsx";

export function WorkPlace({ labs }: { readonly labs: readonly TabLab[] }) {
  const [note, setNote] = useState("");
  const warning = warningOf(folderPath.value, folderProblem.value, isStorageRefused());
  const inConflict = labs.filter(({ name }) => readKept(`lab ${name}`).hasConflict);
  const dismiss = (): void => {
    for (const { name } of inConflict) keep(`lab ${name}`, { hasConflict: false });
  };
  return (
    <footer class="work-place">
      {inConflict.length > 0 && (
        <p role="alert">
          my-labs had other code for {listed(inConflict.map(({ number }) => `lab ${number}`))}, which you see now. The
          code from this browser is under "earlier versions".{" "}
          <button type="button" class="quiet" onClick={dismiss}>
            Close
          </button>
        </p>
      )}
      {warning === null ? (
        <p>
          Your work is kept in {folderPath.value ?? "this browser"}. <a href="#all">All labs</a>
        </p>
      ) : (
        <p role="alert">
          {warning}{" "}
          <button type="button" class="quiet" onClick={() => setNote(saveWork(labs))}>
            Save it as a file
          </button>{" "}
          {note}
        </p>
      )}
    </footer>
  );
}

function warningOf(path: string | null, problem: string | null, isRefused: boolean): string | null {
  const refusal = "This browser cannot store your work: its storage is blocked or full.";
  const inBrowser = isRefused ? `${refusal} It is lost when you close this page.` : null;
  if (path === null) return inBrowser;
  if (problem === null) return isRefused ? `${refusal} It is still kept in ${path}.` : null;
  const meanwhile = inBrowser ?? "This browser keeps your work, and sends it as soon as it can.";
  return `Your work cannot be saved in my-labs. ${problem.trim().replace(/\.?$/, ".")} ${meanwhile}`;
}
