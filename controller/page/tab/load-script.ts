/** Loads a classic script of the page. Rejects if the server does not answer. */
export function loadScript(src: string): Promise<void> {
  return load(Object.assign(document.createElement("script"), { src }), src);
}

/** Loads a style sheet of the page. Rejects if the server does not answer. */
export function loadStyle(href: string): Promise<void> {
  return load(Object.assign(document.createElement("link"), { rel: "stylesheet", href }), href);
}

function load(element: HTMLElement, source: string): Promise<void> {
  return new Promise((resolve, reject) => {
    element.onload = () => resolve();
    element.onerror = () => reject(new Error(`${source} could not be loaded.`));
    document.head.append(element);
  });
}
