/** Starts the language service's worker, which all editors of a page share. */

import { type Question, type TypeService, typeServiceFile } from "./protocol.ts";

/** Calls a method of the service. Resolves to `null` if the method fails. */
export type Ask = <Method extends keyof TypeService>(
  method: Method,
  ...parameters: Parameters<TypeService[Method]>
) => Promise<ReturnType<TypeService[Method]> | null>;

let connection: Promise<Ask | null> | null = null;

/** Resolves when the service is ready, or to `null` if it cannot be loaded. The next call then tries again. */
export function connect(): Promise<Ask | null> {
  connection ??= startWorker().then(askerOf, () => {
    connection = null;
    return null;
  });
  return connection;
}

function startWorker(): Promise<Worker> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(typeServiceFile);
    worker.onmessage = () => resolve(worker);
    worker.onerror = (event) => {
      worker.terminate();
      reject(event);
    };
  });
}

function askerOf(worker: Worker): Ask {
  return (method, ...parameters) =>
    new Promise((resolve) => {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = ({ data }) => {
        port1.close();
        resolve(data);
      };
      worker.postMessage({ method, parameters } satisfies Question, [port2]);
    });
}
