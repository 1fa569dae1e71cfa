/** The earlier versions of a lab's code, to read and to go back to. */

import { useEffect, useState } from "preact/hooks";
import { isEarlierStart } from "../../../course/work/starting-code.ts";
import { describeVersion, type Version } from "../../../course/work/versions.ts";
import type { Attempt } from "../attempt.ts";
import { readVersions } from "../store/folder-sync.ts";

type VersionListProps = { readonly attempt: Attempt; readonly onChoose: (source: string) => void };

export function VersionList({ attempt: { lab, source }, onChoose }: VersionListProps) {
  const [versions, setVersions] = useState<readonly Version[] | null>(null);
  useEffect(() => void readVersions(`lab ${lab.name}`).then(setVersions), [source]);
  const shown = versions?.filter(({ source }) => source !== lab.start && !isEarlierStart(lab, source));
  return (
    <div class="versions">
      <p>
        {shown?.length === 0
          ? "There is no earlier version yet."
          : "If you go back, your present code is kept here too."}
      </p>
      {shown?.map((version, at) => (
        <details key={version.source} open={at === 0}>
          <summary>{describeVersion(version)}</summary>
          <p class="buttons">
            <button type="button" onClick={() => onChoose(version.source)}>
              Go back to this version
            </button>
          </p>
          <pre>{version.source}</pre>
        </details>
      ))}
    </div>
  );
}
