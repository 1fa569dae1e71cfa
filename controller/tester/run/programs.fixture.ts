/** Small programs for the workloads: correct ones, and ones with a common mistake. */

import {
  type Body,
  errorCodes,
  type Handlers,
  type Program,
  Refusal,
  type Request,
} from "../../../device/node/index.ts";

/** A set that every node sends to all others again and again. */
export const gossipingSet: Program = ({ id, ids, send, after }) => {
  const all = new Set<number>();
  const gossip = () => {
    for (const other of ids) if (other !== id) send(other, { type: "merge", elements: [...all] });
    after(200, gossip);
  };
  after(200, gossip);
  const add = (element: number) => {
    all.add(element);
    return {};
  };
  return {
    topology: () => ({}),
    broadcast: ({ message }) => add(message),
    add: ({ element }) => add(element),
    read: () => ({ value: [...all], messages: [...all] }),
    merge: ({ elements }: { elements: number[] }) => {
      for (const each of elements) all.add(each);
    },
  };
};

/** Sends each element once, so a cut loses it. */
export const forgetfulSet: Program = ({ id, ids, send }) => {
  const all = new Set<number>();
  return {
    add: ({ element }) => {
      all.add(element);
      for (const other of ids) if (other !== id) send(other, { type: "tell", element });
      return {};
    },
    read: () => ({ value: [...all] }),
    tell: ({ element }) => {
      all.add(element);
    },
  };
};

/** Counts every change that it receives, including duplicates. */
export const repeatingCounter: Program = ({ id, ids, send, after }) => {
  let sum = 0;
  return {
    add: ({ delta }) => {
      sum += delta;
      for (const other of ids) {
        if (other === id) continue;
        send(other, { type: "tell", delta });
        after(1_000, () => send(other, { type: "tell", delta }));
      }
      return {};
    },
    read: () => ({ value: sum }),
    tell: ({ delta }) => {
      sum += delta;
    },
  };
};

/** One counter for each node, merged by the maximum. */
export const mergedCounter: Program = ({ id, ids, send, after, save, saved }) => {
  const counts = new Map<string, { up: number; down: number }>(Object.entries((saved as object | null) ?? {}));
  const gossip = () => {
    for (const other of ids) if (other !== id) send(other, { type: "merge", counts: Object.fromEntries(counts) });
    after(200, gossip);
  };
  after(200, gossip);
  return {
    add: ({ delta }) => {
      const { up, down } = counts.get(id) ?? { up: 0, down: 0 };
      counts.set(id, { up: up + Math.max(0, delta), down: down + Math.max(0, -delta) });
      save(Object.fromEntries(counts));
      return {};
    },
    read: () => ({ value: [...counts.values()].reduce((sum, { up, down }) => sum + up - down, 0) }),
    merge: ({ counts: received }: { counts: Record<string, { up: number; down: number }> }) => {
      for (const [node, { up, down }] of Object.entries(received)) {
        const own = counts.get(node) ?? { up: 0, down: 0 };
        counts.set(node, { up: Math.max(own.up, up), down: Math.max(own.down, down) });
      }
    },
  };
};

/** Lets the first node answer everything, so that there is one copy of the data. */
export function onFirstNode(types: readonly string[], start: () => (body: Body) => Body): Program {
  return ({ id, ids, send, reply }) => {
    const [first = ""] = ids;
    const execute = start();
    const waiting: Request[] = [];
    const serve = (body: Body, request: Request): Body | undefined => {
      if (id === first) return execute(body);
      send(first, { type: "forward", number: waiting.push(request) - 1, request: body });
      return undefined;
    };
    const handlers: Handlers = {
      forward: ({ number, request }, { src }) => {
        let answer: Body;
        try {
          answer = execute(request);
        } catch (error) {
          if (!(error instanceof Refusal)) throw error;
          answer = error.body;
        }
        send(src, { type: "answer", number, answer });
      },
      answer: ({ number, answer }) => {
        const request = waiting[number];
        if (request !== undefined) reply(request, answer);
      },
    };
    return { ...Object.fromEntries(types.map((type) => [type, serve])), ...handlers };
  };
}

/** A key-value store. */
export function startStore(): (body: Body) => Body {
  const values = new Map<number, unknown>();
  return ({ type, key, value, from, to }) => {
    if (type === "write") {
      values.set(key, value);
      return {};
    }
    if (!values.has(key)) throw new Refusal(errorCodes.keyDoesNotExist, `There is no ${key}.`);
    if (type === "read") return { value: values.get(key) };
    if (values.get(key) !== from) throw new Refusal(errorCodes.preconditionFailed, "Another value.");
    values.set(key, to);
    return {};
  };
}

/** A key-value store on each node, which the others never see. */
export const separateStores: Program = () => {
  const execute = startStore();
  return { read: execute, write: execute, cas: execute };
};

/** Logs of records. */
export function startLogs(): (body: Body) => Body {
  const logs = new Map<string, unknown[]>();
  const committed = new Map<string, number>();
  return ({ type, key, msg, offsets, keys }) => {
    switch (type) {
      case "send": {
        const log = logs.get(key) ?? [];
        logs.set(key, log);
        return { offset: log.push(msg) - 1 };
      }
      case "poll": {
        const from = ([log, offset]: [string, number]) => [
          log,
          (logs.get(log) ?? []).slice(offset, offset + 5).map((record, at) => [offset + at, record]),
        ];
        return { msgs: Object.fromEntries(Object.entries<number>(offsets).map(from)) };
      }
      case "commit_offsets":
        for (const [log, offset] of Object.entries<number>(offsets)) committed.set(log, offset);
        return {};
      default:
        return { offsets: Object.fromEntries([...committed].filter(([log]) => keys.includes(log))) };
    }
  };
}

/** A text with a single copy. */
export function startText(): (body: Body) => Body {
  let text = "";
  return ({ type, at, letter }) => {
    if (type === "insert") text = text.slice(0, at) + letter + text.slice(at);
    if (type !== "delete") return { text };
    const deleted = text.charAt(at);
    if (deleted === "") throw new Refusal(errorCodes.keyDoesNotExist, "There is nothing.");
    text = text.slice(0, at) + text.slice(at + 1);
    return { letter: deleted };
  };
}

/** Changes the text at once, and sends each change to the others as it is. */
export const positionalText: Program = ({ id, ids, send }) => {
  const execute = startText();
  const change = (body: Body) => {
    for (const other of ids) if (other !== id) send(other, { type: "change", change: body });
    return execute(body);
  };
  return {
    insert: change,
    delete: change,
    read: execute,
    change: ({ change: body }) => {
      if (body.type === "insert") execute(body);
    },
  };
};

/** A lock that is free again after a few refusals, and the value that it protects. */
export function startLock(checksTokens: boolean): (body: Body) => Body {
  const refusalsMax = 5;
  let token = 0;
  let newest = 0;
  let refusals = refusalsMax;
  let value: unknown = null;
  return ({ type, token: given, value: written }) => {
    switch (type) {
      case "acquire":
        refusals += 1;
        if (refusals <= refusalsMax)
          throw new Refusal(errorCodes.temporarilyUnavailable, "Another client has the lock.");
        refusals = 0;
        token += 1;
        return { token };
      case "release":
        if (given === token) refusals = refusalsMax;
        return {};
      case "write":
        if (checksTokens && given < newest) throw new Refusal(errorCodes.preconditionFailed, "An old token.");
        newest = given;
        value = written;
        return {};
      default:
        return { value };
    }
  };
}

/** Transactions on lists or registers. */
export function startDatabase(): (body: Body) => Body {
  const values = new Map<number, unknown>();
  return ({ txn }) => ({
    txn: txn.map(([kind, key, value]: [string, number, unknown]) => {
      if (kind === "r") return [kind, key, values.get(key) ?? null];
      values.set(key, kind === "w" ? value : [...((values.get(key) as unknown[] | undefined) ?? []), value]);
      return [kind, key, value];
    }),
  });
}
