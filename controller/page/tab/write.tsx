/** Lets a client read or write a value that the user chooses. */

import { Dialog } from "./dialog.tsx";
import type { Player } from "./player.ts";

export function Write({ player }: { readonly player: Player }) {
  const send = (form: HTMLFormElement): void => {
    const fields = new FormData(form);
    const key = String(fields.get("key"));
    const value = String(fields.get("value"));
    if (value === "") player.acts.perform("read", key);
    else player.acts.perform("write", `${key}=${value}`);
    player.ui.dialog(null);
  };
  return (
    <Dialog player={player} name="write" title="Read or write">
      <form
        class="fields"
        onSubmit={(event) => {
          event.preventDefault();
          send(event.currentTarget);
        }}
      >
        <label>
          Key <input name="key" required pattern="[^=:,]+" value="x" />
        </label>
        <label>
          Value <input name="value" pattern="[^:,]*" placeholder="empty: read" />
        </label>
        <button type="submit">Send</button>
      </form>
      <p>The operation appears as client “you” below the boards.</p>
    </Dialog>
  );
}
