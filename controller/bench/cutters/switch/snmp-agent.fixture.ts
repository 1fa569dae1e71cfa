/**
 * An SNMP agent in the test process, with tables that the test defines.
 *
 * Sources of those tables: `pethPsePortTable` in RFC 3621, `dot1dBasePortTable` and `dot1dStpPortTable` in BRIDGE-MIB, and
 * `dot1dStpExtPortTable` in RFC 4318. For the tables of interfaces, `switch.system.test.ts` uses the real snmpd.
 */

import snmp from "net-snmp";
import { freePort } from "../../../../device/mqtt/free-port.fixture.ts";

/** The part of net-snmp's agent that is used here. The library declares no types for it. */
type LibraryAgent = {
  getAuthorizer(): { addCommunity(community: string): void };
  registerProvider(definition: unknown): void;
  getMib(): {
    addTableRow(table: string, row: readonly unknown[]): void;
    getTableSingleCell(table: string, column: number, row: readonly number[]): unknown;
    setTableSingleCell(table: string, column: number, row: readonly number[], value: unknown): void;
    registerProvider(definition: unknown): void;
  };
  close(): void;
} & Record<"getRequest" | "getBulkRequest" | "setRequest", (...request: unknown[]) => void>;

/** A table. `entryOid` is the OID of its rows, and `indexLength` the count of numbers in a row's index. */
export type AgentTable = {
  readonly name: string;
  readonly entryOid: string;
  readonly indexLength: 1 | 2;
  readonly columns: readonly { readonly number: number; readonly type: "integer" | "text" }[];
  readonly rows: readonly (readonly (number | string)[])[];
};

/** A running agent. */
export class TestAgent {
  readonly address: string;
  readonly #agent: LibraryAgent;

  private constructor(port: number, community: string, tables: readonly AgentTable[]) {
    this.address = `127.0.0.1:${port}`;
    this.#agent = snmp.createAgent({ port, address: "127.0.0.1" }, () => {}) as LibraryAgent;
    this.#agent.getAuthorizer().addCommunity(community);
    for (const table of tables) this.#addTable(table);
  }

  static async start(community: string, tables: readonly AgentTable[]): Promise<TestAgent> {
    return new TestAgent(await freePort(), community, tables);
  }

  read(table: string, column: number, index: readonly number[]): unknown {
    return this.#agent.getMib().getTableSingleCell(table, column, index);
  }

  write(table: string, column: number, index: readonly number[], value: number): void {
    this.#agent.getMib().setTableSingleCell(table, column, index, value);
  }

  /** Lets `handle` decide when a request is carried out and answered, if at all. */
  intercept(handle: (isChange: boolean, carryOut: () => void) => void): void {
    for (const kind of ["getRequest", "getBulkRequest", "setRequest"] as const) {
      const carryOut = this.#agent[kind].bind(this.#agent);
      this.#agent[kind] = (...request) => handle(kind === "setRequest", () => carryOut(...request));
    }
  }

  close(): void {
    this.#agent.close();
  }

  #addTable({ name, entryOid, indexLength, columns, rows }: AgentTable): void {
    const { ObjectType, MaxAccess, MibProviderType } = snmp;
    const hidden = Array.from({ length: indexLength }, (_, at) => ({
      number: 101 + at,
      name: `${name}Index${at}`,
      type: ObjectType.Integer,
      maxAccess: MaxAccess["not-accessible"],
    }));
    const shown = columns.map(({ number, type }) => ({
      number,
      name: `${name}Column${number}`,
      type: type === "integer" ? ObjectType.Integer : ObjectType.OctetString,
      maxAccess: MaxAccess["read-write"],
    }));
    this.#agent.getMib().registerProvider({
      name,
      type: MibProviderType.Table,
      oid: entryOid,
      maxAccess: MaxAccess["not-accessible"],
      tableColumns: [...hidden, ...shown],
      tableIndex: hidden.map((column) => ({ columnName: column.name })),
    });
    for (const row of rows) this.#agent.getMib().addTableRow(name, row);
  }
}
