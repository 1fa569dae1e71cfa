/** The `id` that Maelstrom's network adds to each message. */

/**
 * Returns the source of ids for the messages to one node. They are unique in a run, and depend only on how many messages
 * this node has received, so that it gets the same ones when it is repeated alone.
 */
export function messageIds(node: string, nodes: readonly string[]): () => number {
  let id = nodes.indexOf(node) - nodes.length;
  return () => {
    id += nodes.length;
    return id;
  };
}
