/** The part of node-zookeeper-client that the measurements use. The package has no types. */
declare module "node-zookeeper-client" {
  type OnDone = (error: { readonly code?: number } | null, result?: Buffer) => void;

  export type Server = { readonly host: string; readonly port: number | string };

  export type Client = {
    /** The servers in the order in which the client tries them. */
    readonly connectionManager: { readonly servers: Server[] };
    once(event: "connected", listener: () => void): void;
    connect(): void;
    close(): void;
    create(path: string, data: Buffer, done: OnDone): void;
    create(path: string, data: Buffer, mode: number, done: OnDone): void;
    exists(path: string, onChange: () => void, done: OnDone): void;
    setData(path: string, data: Buffer, version: number, done: OnDone): void;
    getData(path: string, done: OnDone): void;
  };

  export function createClient(
    servers: string,
    options: { readonly sessionTimeout: number; readonly spinDelay: number; readonly retries: number },
  ): Client;

  export const Exception: { readonly NO_NODE: number; readonly NODE_EXISTS: number };
}
