/** How a service shows itself on the page. Panels load with the extras, not with the first picture. */

import type { JSX } from "preact";
import type { AnyEvent } from "../../../experiment/services/findings.ts";
import type { Film, Forgetting } from "../../film/film.ts";
import type { Player } from "../player.ts";
import type { ServiceView } from "./service-view.ts";

/** `name` and `dropEventsBefore` are those of the controller's service. */
export type ServicePanel<Event extends AnyEvent = AnyEvent> = Forgetting<Event> &
  ServiceView<Event> & {
    /** Names the service. */
    readonly title: string;
    /** Names its records, if they are damaged. */
    readonly subject: string;
    /** Draws what the cluster view cannot show, at the player's moment. By default, the panel has the sections of the report. */
    Content?(props: ContentProps<Event>): JSX.Element;
  };

export type PanelProps = { readonly player: Player; readonly film: Film };

/** `events`: all that the film has of the service, in chronological order. */
export type ContentProps<Event> = PanelProps & { readonly events: readonly Event[] };
