/** What the tests of netns benches need: see `lacks` in `test/parts.fixture.ts`. */
export const netnsParts: readonly string[] = ["root", "ip", "nsenter", "snmpd"];
