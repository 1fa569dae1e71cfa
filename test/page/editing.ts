/** Edits the code of a lab as a user does. */

import type { Page } from "playwright-core";

/** Selects all code, and pastes other code. */
export async function replaceCode(page: Page, text: string): Promise<void> {
  await page.getByRole("textbox", { name: /\.ts$/ }).focus();
  await page.keyboard.press("ControlOrMeta+a");
  await page.evaluate(`{
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", ${JSON.stringify(text)});
    const paste = new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true });
    document.activeElement.shadowRoot.activeElement.dispatchEvent(paste);
  }`);
}
