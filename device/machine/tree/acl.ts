/** Access control lists: which clients may do what with a node. */

import { type Acl, type AclEntry, type Identity, permission } from "./node.ts";

/** Whether a client with these identities has one of the permissions in `wanted`. */
export function isPermitted(acl: Acl, wanted: number, identities: readonly Identity[]): boolean {
  for (const [permissions, scheme, id] of acl) {
    if ((permissions & wanted) === 0) continue;
    if (scheme === "world" && id === "anyone") return true;
    for (const [own, name] of identities) if (own === scheme && matches(scheme, id, name)) return true;
  }
  return false;
}

/**
 * Returns the permissions to store: `auth` stands for the identities of the client that sets them. `null` if they are
 * invalid.
 */
export function storedAcl(acl: Acl, identities: readonly Identity[]): Acl | null {
  const stored: AclEntry[] = [];
  for (const entry of acl) {
    const [permissions, scheme, id] = entry;
    if (scheme === "auth") {
      const own = identities.filter(([kind]) => kind !== "ip");
      if (own.length === 0) return null;
      for (const [kind, name] of own) add(stored, [permissions, kind, name]);
    } else if (isId(scheme, id)) {
      add(stored, entry);
    } else {
      return null;
    }
  }
  return stored.length === 0 ? null : stored;
}

/** Hides the digests of passwords from a client that may read a node, but not administer it. */
export function visibleAcl(acl: Acl, identities: readonly Identity[]): Acl {
  if (isPermitted(acl, permission.admin, identities)) return acl;
  return acl.map(([permissions, scheme, id]) => {
    return [permissions, scheme, scheme === "digest" ? `${id.slice(0, id.indexOf(":"))}:x` : id];
  });
}

function add(acl: AclEntry[], entry: AclEntry): void {
  const isPresent = acl.some(([permissions, scheme, id]) => {
    return permissions === entry[0] && scheme === entry[1] && id === entry[2];
  });
  if (!isPresent) acl.push(entry);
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
