/** Like `JSON.stringify`, but writes typed arrays, such as the columns of a film, as plain arrays. */
export function toPlainJson(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) => (ArrayBuffer.isView(each) ? Array.from(each as never) : each));
}
