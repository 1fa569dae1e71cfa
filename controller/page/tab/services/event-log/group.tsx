/** A group of consumers: its members, and how far it has read in each partition. */

import { count, grouped } from "../../../../base/words.ts";
import { memberSentences } from "./sentences.ts";
import type { GroupNow, PartitionNow } from "./state.ts";

type GroupProps = {
  readonly name: string;
  readonly group: GroupNow;
  /** The partitions that the panel shows, with their names. */
  readonly partitions: readonly (readonly [string, PartitionNow])[];
};

export function Group({ name, group, partitions }: GroupProps) {
  const [members, ...removed] = memberSentences(group);
  const rows = partitions.flatMap(([key, { roles, highWatermark }]) => {
    const offset = group.offsets.get(key);
    if (offset === undefined) return [];
    return (
      <tr key={key}>
        <th scope="row">{`${roles.topic}, ${roles.partition}`}</th>
        <td>{grouped(offset)}</td>
        <td>{highWatermark === null ? "?" : count(Math.max(0, highWatermark - offset), "record")}</td>
      </tr>
    );
  });
  return (
    <>
      <h2>
        {`Group ${name} `}
        {group.generation !== null && <span>{`generation ${group.generation.generation}`}</span>}
      </h2>
      <p>{members}</p>
      {rows.length > 0 && (
        <table>
          <thead>
            <tr>
              <th scope="col">partition</th>
              <th scope="col">committed offset</th>
              <th scope="col">lags by</th>
            </tr>
          </thead>
          <tbody>{rows}</tbody>
        </table>
      )}
      {removed.map((text) => (
        <p class="loss">{text}</p>
      ))}
    </>
  );
}
