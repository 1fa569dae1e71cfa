import { dropEventsBefore } from "../../../experiment/services/cache/leaders.ts";
import { cacheTable } from "./cache/view.ts";
import { coordinationPanel } from "./coordination/panel.tsx";
import { eventLogPanel } from "./event-log/panel.tsx";
import type { ServicePanel } from "./service-panel.ts";

const cachePanel = { ...cacheTable, title: "Cache", subject: "cache", dropEventsBefore };

/** The services that have a panel. For the others, the page shows the sections of their report. */
export const panels: readonly ServicePanel[] = [coordinationPanel, cachePanel, eventLogPanel];
