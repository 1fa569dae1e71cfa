import { dropEventsBefore } from "../../../experiment/services/cache/leaders.ts";
import { cacheView } from "./cache/view.ts";
import { coordinationPanel } from "./coordination/panel.tsx";
import { eventLogPanel } from "./event-log/panel.tsx";
import type { ServicePanel } from "./service-panel.ts";

const cachePanel = { ...cacheView, title: "Cache", subject: "cache", dropEventsBefore };

/** The services that have a panel. For the others, the page shows the sections of their report. */
export const servicePanels: readonly ServicePanel[] = [coordinationPanel, cachePanel, eventLogPanel];
