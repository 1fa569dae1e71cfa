/** The event log at the shown moment: the replicas of its partitions, and its groups. */

import { useMemo } from "preact/hooks";
import type { EventLogEvent } from "../../../../../sim/services/event-log/events.ts";
import { count } from "../../../../base/words.ts";
import { dropEventsBefore } from "../../../../experiment/services/event-log/leaders.ts";
import { Sections } from "../sections.tsx";
import type { ContentProps, ServicePanel } from "../service-panel.ts";
import { Group } from "./group.tsx";
import { Partition } from "./partition.tsx";
import { EventLogState } from "./state.ts";
import { eventLogView } from "./view.ts";

export const eventLogPanel: ServicePanel<EventLogEvent> = {
  ...eventLogView,
  title: "Event log",
  subject: "partitions and groups",
  Content,
  dropEventsBefore,
};

/** A live bench can have a thousand partitions, and the panel is drawn in each frame. */
const shownMax = 12;

function Content({ player, film, events }: ContentProps<EventLogEvent>) {
  const nowUs = player.nowUs.value;
  const state = useMemo(() => new EventLogState(), []).moveTo(events, nowUs, film);
  if (events.length > 0 && !events.some(({ kind }) => kind === "partition")) {
    return (
      <>
        <p>The replicas are unknown: the boards' log had begun before this run.</p>
        <Sections sections={film.summary.sections[eventLogPanel.name] ?? []} />
      </>
    );
  }
  const isReal = player.isRecorded.value || player.live !== null;
  const partitions = [...state.partitions].slice(-shownMax);
  const groups = [...state.groups].slice(-shownMax);
  const [morePartitions, moreGroups] = [state.partitions.size - partitions.length, state.groups.size - groups.length];
  return (
    <div class="event-log">
      {partitions.length === 0 && <p>No topic has been seen yet.</p>}
      {partitions.map(([name, partition]) => (
        <Partition key={name} partition={partition} />
      ))}
      {morePartitions > 0 && <p>{`Not shown: ${count(morePartitions, "older partition")}.`}</p>}
      {groups.map(([name, group]) => (
        <Group key={name} name={name} group={group} partitions={partitions} />
      ))}
      {moreGroups > 0 && <p>{`Not shown: ${count(moreGroups, "older group")}.`}</p>}
      {isReal && <p>On real boards a log is observed when it is fetched, so that of a cut-off board may be longer.</p>}
    </div>
  );
}
