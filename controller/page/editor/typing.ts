/** An extension of both editors. */

import { EditorView } from "@codemirror/view";

/**
 * Types over a selection of several lines without the browser's help. Chromium would join the lines itself, and try to
 * keep their look by inline styles, which the content security policy refuses with an error.
 */
export const typingOverLines = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    const { state } = view;
    const { from, to } = state.selection.main;
    if (inputType !== "insertText" || data === null || state.readOnly || to <= state.doc.lineAt(from).to) return false;
    const insert = () => state.update(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
    // A typed bracket encloses the selection instead.
    const isHandled = state.facet(EditorView.inputHandler).some((handle) => handle(view, from, to, data, insert));
    if (!isHandled) view.dispatch(insert());
    return true;
  },
});
