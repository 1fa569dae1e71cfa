/** Chooses what is shown beside the table: the messages, the logs, or both. */

import { type UiState, views } from "../ui-state.ts";

export function ViewChoice({ ui }: { readonly ui: UiState }) {
  return (
    <fieldset class="view-choice" aria-label="Show" title="Key l">
      {views.map((view) => (
        <button
          key={view}
          type="button"
          class={view}
          aria-pressed={ui.view.value === view}
          onClick={() => {
            ui.view.value = view;
          }}
        >
          {view}
        </button>
      ))}
    </fieldset>
  );
}
