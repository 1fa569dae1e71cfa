/** Recognizes messages that are not followed by a line break. */

const shownLengthMax = 200;
/** What a Node.js program in virtual time prints last in each turn. No line break of the program can follow it. */
const afterTurn = '"dest":"bench","body":{"type":"turn"';

/**
 * Takes apart the messages of one line. Many languages write a text and its line break separately, so that the message of
 * another thread can get in between.
 */
export function messagesIn(line: string): readonly string[] {
  const messages: string[] = [];
  let rest = line;
  while (rest.includes("}{") && !rest.includes(afterTurn)) {
    const length = objectLength(rest);
    if (length === 0 || rest[length] !== "{") break;
    messages.push(rest.slice(0, length));
    rest = rest.slice(length);
  }
  return rest.trim() === "" ? messages : [...messages, rest];
}

/** The explanation if unparsed output begins with a complete JSON object; `null` if it does not. */
export function missingLineBreak(node: string, output: string): string | null {
  const text = output.trimStart();
  const object = text.slice(0, objectLength(text));
  try {
    JSON.parse(object);
  } catch {
    return null;
  }
  return `${node} printed ${excerpt(object)} without a line break after it. Each message must end with a newline character ("\\n").`;
}

/** A program's output, as far as a message quotes it. */
export function excerpt(output: string): string {
  return output.length > shownLengthMax ? `${output.slice(0, shownLengthMax)}…` : output;
}

/** The length of the text up to the brace that closes its first character; 0 if there is none. */
function objectLength(text: string): number {
  if (!text.startsWith("{")) return 0;
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at += 1) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === "\\" ? 1 : 0;
    else if (character === "{") depth += 1;
    else if (character === "}") depth -= 1;
    if (depth === 0) return at + 1;
  }
  return 0;
}
