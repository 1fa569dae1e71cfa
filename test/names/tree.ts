/** Public names as a tree, and the list that records such a tree. */

/** Something that contains names, such as a command, a type or a schema. */
export type Owner = {
  /** Equal for owners that are the same, so that a list spells out each of them once. */
  readonly id?: number;
  /** A name occurs several times if it has several meanings, as in a union. */
  members(): readonly Member[];
};

/** A name, and what it stands for. */
export type Member = readonly [name: string, ...owners: Owner[]];

/** The names below each path. The steps of a path are joined by `separator`. */
export type NameList = Record<string, readonly string[]>;

const separator = " > ";

/** An owner of these members. */
export function ownerOf(members: readonly Member[]): Owner {
  return { members: () => members };
}

/** An owner of plain names. */
export function ownerOfNames(names: readonly string[]): Owner {
  return ownerOf(names.map((name) => [name]));
}

/** Lists all names below a root. An owner that several paths reach is listed under the shortest. */
export function listNames([rootName, ...rootOwners]: Member): NameList {
  const list: NameList = {};
  const seen = new Set<number | Owner>();
  const queue = [{ path: rootName, owners: rootOwners }];
  for (const { path, owners } of queue) {
    const unseen = owners.filter((owner) => !seen.has(owner.id ?? owner));
    for (const owner of unseen) seen.add(owner.id ?? owner);
    const members = membersOf(unseen);
    if (members.size > 0) list[path] = [...members.keys()];
    for (const [name, inner] of members) queue.push({ path: `${path}${separator}${name}`, owners: inner });
  }
  return list;
}

/** The paths of the listed names that are not below these roots. */
export function missingNames(list: NameList, roots: readonly Member[]): readonly string[] {
  return Object.entries(list).flatMap(([path, names]) => {
    let members = membersOf([ownerOf(roots)]);
    for (const step of path.split(separator)) members = membersOf(members.get(step) ?? []);
    return names.filter((name) => !members.has(name)).map((name) => `${path}${separator}${name}`);
  });
}

function membersOf(owners: readonly Owner[]): ReadonlyMap<string, Owner[]> {
  const members = new Map<string, Owner[]>();
  for (const [name, ...inner] of owners.flatMap((owner) => owner.members())) {
    members.set(name, [...(members.get(name) ?? []), ...inner]);
  }
  return members;
}
