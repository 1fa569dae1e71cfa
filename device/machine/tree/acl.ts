/** Access control lists: which clients may do what with a node. */

import { type Acl, type AclEntry, type Identity, permission } from "./node.ts";

/** Whether a client with these identities has one of the permissions in `wanted`. */
export function isPermitted(acl: Acl, wanted: number, identities: readonly Identity[]): boolean {
  if (acl.length + identities.length < longListsMin) return (grantedBy(acl, identities) & wanted) !== 0;
  const known = lastGranted.get(acl);
  const granted = known?.identities === identities ? known.granted : grantedBy(acl, identities);
  lastGranted.set(acl, { identities, granted });
  return (granted & wanted) !== 0;
}

/** The last result for long lists. A multi may check thousands of entries for each of its thousands of operations. */
const lastGranted = new WeakMap<Acl, { readonly identities: readonly Identity[]; readonly granted: number }>();
const longListsMin = 16;

/** All permissions of a client, as a bit mask. */
function grantedBy(acl: Acl, identities: readonly Identity[]): number {
  let granted = 0;
  for (const [permissions, scheme, id] of acl) {
    const isOpen = scheme === "world" && id === "anyone";
    if (isOpen || identities.some(([own, name]) => own === scheme && matches(scheme, id, name))) granted |= permissions;
  }
  return granted;
}

/**
 * Returns the permissions to store: `auth` stands for the identities of the client that sets them. `null` if they are
 * invalid.
 */
export function storedAcl(acl: Acl, identities: readonly Identity[]): Acl | null {
  // Keyed by content, so that repeated entries are stored once.
  const stored = new Map<string, AclEntry>();
  const add = (entry: AclEntry): void => void stored.set(JSON.stringify(entry), entry);
  for (const entry of acl) {
    const [permissions, scheme, id] = entry;
    if (scheme === "auth") {
      const own = identities.filter(([kind]) => kind !== "ip");
      if (own.length === 0) return null;
      for (const [kind, name] of own) add([permissions, kind, name]);
    } else if (isId(scheme, id)) {
      add(entry);
    } else {
      return null;
    }
  }
  return stored.size === 0 ? null : [...stored.values()];
}

/** Hides the digests of passwords from a client that may read a node, but not administer it. */
export function visibleAcl(acl: Acl, identities: readonly Identity[]): Acl {
  if (isPermitted(acl, permission.admin, identities)) return acl;
  return acl.map(([permissions, scheme, id]) => {
    return [permissions, scheme, scheme === "digest" ? `${id.slice(0, id.indexOf(":"))}:x` : id];
  });
}

function isId(scheme: string, id: string): boolean {
  switch (scheme) {
    case "world":
      return id === "anyone";
    case "digest":
      return /^[^:]+:[^:]+$/.test(id);
    case "ip":
      return rangeOf(id) !== null;
    default:
      return false;
  }
}

function matches(scheme: string, id: string, name: string): boolean {
  if (scheme !== "ip") return id === name;
  const range = rangeOf(id);
  const address = addressOf(name);
  if (range === null || address === null) return false;
  // JavaScript takes shift counts modulo 32, so a prefix of 0 bits needs a special case.
  return range.bits === 0 || (range.address ^ address) >>> (32 - range.bits) === 0;
}

/** Parses `a.b.c.d` or `a.b.c.d/bits`; `null` if it is neither. */
function rangeOf(text: string): { readonly address: number; readonly bits: number } | null {
  const [start = "", bitsText = "32", ...rest] = text.split("/");
  const address = addressOf(start);
  const bits = /^\d{1,2}$/.test(bitsText) ? Number(bitsText) : 33;
  return address === null || bits > 32 || rest.length > 0 ? null : { address, bits };
}

function addressOf(text: string): number | null {
  const parts = text.split(".");
  if (parts.length !== 4 || parts.some((part) => !/^\d{1,3}$/.test(part) || Number(part) > 255)) return null;
  return parts.reduce((address, part) => (address << 8) | Number(part), 0);
}
