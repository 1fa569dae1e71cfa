/** What the cluster view cannot show of a run's services, and the choice of what it shows. */

import { useErrorBoundary, useState } from "preact/hooks";
import { messageOf } from "../../../../device/errors.ts";
import { servicePanels } from "./panels.ts";
import { Figures, Sections } from "./sections.tsx";
import type { PanelProps } from "./service-panel.ts";
import { chosenTitle, raftTitle, servicesIn, shownService } from "./shown-service.ts";

export function ServicePanels({ player, film }: PanelProps) {
  const [error] = useErrorBoundary();
  const [isOpen, setOpen] = useState(false);
  const shown = film.services.map((name) => {
    return (
      servicePanels.find((service) => service.name === name) ?? { name, title: name, subject: name, Content: undefined }
    );
  });
  const subjects = shown.map(({ subject }) => subject).join(", ");
  if (error !== undefined) {
    // A stored run may have been edited. The rest of the page works without this panel.
    return <section class="service">{`The records of ${subjects} are damaged: ${messageOf(error)}`}</section>;
  }
  return (
    <section class={isOpen ? "service open" : "service"} aria-label={shown.map(({ title }) => title).join(", ")}>
      <button type="button" class="quiet" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {isOpen ? "hide" : "details"}
      </button>
      {servicesIn(film).length > 0 && (
        <select
          aria-label="Service to show"
          value={shownService(film)?.title ?? raftTitle}
          onChange={({ currentTarget }) => {
            chosenTitle.value = currentTarget.value;
          }}
        >
          {[...servicesIn(film), { title: raftTitle }].map(({ title }) => (
            <option value={title}>{`Show: ${title}`}</option>
          ))}
        </select>
      )}
      {isOpen &&
        shown.map(({ name, Content }) =>
          Content === undefined ? (
            <Sections key={name} sections={film.summary.sections[name] ?? []} />
          ) : (
            <Content key={name} player={player} film={film} events={film.serviceEvents[name] ?? []} />
          ),
        )}
      {isOpen && <Figures summary={film.summary} />}
    </section>
  );
}
