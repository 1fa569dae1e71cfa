/** Reads the user's answer to a question. */

/** Input without a line break may have no end. */
const charactersMax = 4_096;

/** The first line of input, trimmed; `null` if the input is empty. */
export async function readAnswer(input: AsyncIterable<Uint8Array>): Promise<string | null> {
  let text = "";
  for await (const chunk of input) {
    text += Buffer.from(chunk).toString("utf8");
    if (text.includes("\n") || text.length > charactersMax) break;
  }
  return text === "" ? null : (text.split("\n")[0] ?? "").trim();
}
