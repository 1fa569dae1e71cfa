"use strict";
/** Ways to change files. Each starts in a folder of its own, with `file`, `link`, `folder/inner`, and for SQLite `old.db`. */

const { execFileSync } = require("node:child_process");
const { once } = require("node:events");
const fs = require("node:fs");
const net = require("node:net");
const { resolve } = require("node:path");
const { pathToFileURL } = require("node:url");
const { promisify } = require("node:util");
const { Worker } = require("node:worker_threads");

const sqlite = require("node:sqlite");
const Database = sqlite.Database ?? sqlite.DatabaseSync;
const { O_CREAT, O_RDONLY } = fs.constants;

/** Each gets the functions of `node:fs` in one of their three styles, and a function that makes a path of a name. */
const inEachStyle = {
  writeFile: (api, at) => api.writeFile(at("file"), "new"),
  "writeFile of bytes": (api, at) => api.writeFile(at("new"), Buffer.from("new")),
  "writeFile through a link": (api, at) => api.writeFile(at("link"), "new"),
  "writeFile to a Buffer": (api, at) => api.writeFile(Buffer.from(at("file")), "new"),
  "writeFile to a URL": (api, at) => api.writeFile(pathToFileURL(at("file")), "new"),
  "exclusive writeFile": (api, at) => api.writeFile(at("file"), "new", { flag: "wx" }),
  "writeFile in a missing folder": (api, at) => api.writeFile(at("missing/new"), "new"),
  "writeFile below a file": (api, at) => api.writeFile(at("file/new"), "new"),
  appendFile: (api, at) => api.appendFile(at("file"), "new"),
  "readFile that truncates": (api, at) => api.readFile(at("file"), { flag: "w+" }),
  "readFile that creates": (api, at) => api.readFile(at("new"), { flag: O_RDONLY | O_CREAT, encoding: "utf8" }),
  "readFile of what was written": async (api, at) => {
    await api.writeFile(at("file"), "new");
    return api.readFile(at("file"), "utf8");
  },
  truncate: (api, at) => api.truncate(at("file"), 2),
  rename: (api, at) => api.rename(at("file"), at("folder/inner")),
  "rename of a folder": (api, at) => api.rename(at("folder"), at("new")),
  "rename in both directions": async (api, at) => {
    await api.rename(at("file"), "own");
    await api.appendFile("own", "new");
    await api.rename("own", at("folder/inner"));
  },
  unlink: (api, at) => api.unlink(at("file")),
  "unlink of a link": (api, at) => api.unlink(at("link")),
  rm: (api, at) => api.rm(at("folder"), { recursive: true }),
  "rmdir of a full folder": (api, at) => api.rmdir(at("folder")),
  "rmdir of an emptied folder": async (api, at) => {
    await api.unlink(at("folder/inner"));
    await api.rmdir(at("folder"));
  },
  mkdir: async (api, at) => void (await api.mkdir(at("a/b"), { recursive: true })),
  "mkdir of an existing folder": (api, at) => api.mkdir(at("folder")),
  mkdtemp: async (api, at) => api.rename(await api.mkdtemp(at("new-")), at("new")),
  copyFile: (api, at) => api.copyFile(at("folder/inner"), at("file")),
  "cp of a file": (api, at) => api.cp(at("folder/inner"), at("file")),
  "cp to a new folder": async (api, at) => {
    await api.writeFile(at("folder/new"), "new");
    await api.cp(at("folder"), at("a/b"), { recursive: true });
  },
  "cp into a folder": (api, at) => api.cp(at("folder"), at("."), { recursive: true }),
  link: async (api, at) => {
    await api.link(at("file"), "own");
    await api.appendFile("own", "new");
    await api.unlink("own");
  },
  "a dangling link": async (api, at) => {
    await api.symlink("target", at("new"));
    await api.writeFile(at("new"), "new");
  },
  chmod: (api, at) => api.chmod(at("file"), 0o600),
  "chmod of a folder": (api, at) => api.chmod(at("folder"), 0o700),
  chown: (api, at) => api.chown(at("file"), process.getuid(), process.getgid()),
  lchown: (api, at) => api.lchown(at("link"), process.getuid(), process.getgid()),
  utimes: (api, at) => api.utimes(at("file"), 1, 1),
  lutimes: (api, at) => api.lutimes(at("link"), 1, 1),
  listings: async (api, at) => {
    await api.writeFile(at("folder/new"), "new");
    await api.unlink(at("file"));
    return [await api.readdir(at("."), "buffer"), (await api.readdir(at("."), { recursive: true })).sort()];
  },
};

const styles = {
  sync: new Proxy(fs, { get: (_, name) => fs[`${name}Sync`] }),
  callback: new Proxy(fs, { get: (_, name) => promisify(fs[name]) }),
  promise: fs.promises,
};

const others = {
  "a stream": (at) => once(fs.createWriteStream(at("file"), { flags: "r+" }).end("new"), "close"),
  "a descriptor for reading": (at) => {
    const descriptor = fs.openSync(at("file"));
    fs.fchmodSync(descriptor, 0o600);
    fs.futimesSync(descriptor, 1, 1);
    fs.fchownSync(descriptor, process.getuid(), process.getgid());
  },
  "a handle": async (at) => {
    const [reader, writer] = [await fs.promises.open(at("file")), await fs.promises.open(at("folder/inner"), "r+")];
    await reader.chmod(0o600);
    await writer.write("new");
    await Promise.all([reader.close(), writer.close()]);
  },
  mkstemp: fs.mkstempSync && ((at) => fs.renameSync(fs.mkstempSync(at("new-")).path, at("new"))),
  "the parent of a link's target": (at) => {
    fs.symlinkSync(resolve(at("folder")), "own");
    fs.writeFileSync("own/../file", "new");
    fs.unlinkSync("own");
  },
  "a new working directory": (at) => {
    const before = process.cwd();
    fs.mkdirSync(at("new"));
    process.chdir(at("new"));
    fs.writeFileSync("../file", "new");
    process.chdir(before);
  },
  "a generated module": async (at) => {
    fs.writeFileSync(at("new.cjs"), "module.exports = 1;");
    fs.writeFileSync(at("new.mjs"), "export default 2;");
    return [require(resolve(at("new.cjs"))), (await import(pathToFileURL(at("new.mjs")))).default];
  },
  "a heap snapshot": (at) => {
    // It is slow, so one place must do.
    if (at("").startsWith("linked")) fs.truncateSync(require("node:v8").writeHeapSnapshot(at("file")));
  },
  "/dev/null": () => fs.writeFileSync("/dev/null", "new"),
};

const rowsOf = (path) => new Database(path).prepare("select * from t").all();
const insert = (database, name = "t") => database.exec(`insert into ${name} values ('new')`);

const ofSqlite = {
  Database: (at) => insert(new Database(at("old.db"))),
  DatabaseSync: (at) => insert(new sqlite.DatabaseSync(Buffer.from(at("old.db")))),
  "a URI": (at) => insert(new Database(`file:${encodeURI(at("old.db"))}?mode=rw`)),
  "a URL": (at) => insert(new Database(pathToFileURL(at("old.db")))),
  "a reader": (at) => {
    const reader = new Database(at("old.db"), { readOnly: true });
    insert(new Database(at("old.db")));
    return reader.prepare("select * from t").all();
  },
  ATTACH: (at) => new Database(":memory:").exec(`ATTACH "${at("old.db")}" AS o; insert into o.t values ('new')`),
  "ATTACH of a parameter": (at) => {
    const database = new Database(":memory:");
    database.prepare("attach database ? || '.db' as other").run(at("old"));
    insert(database, "other.t");
  },
  "VACUUM INTO": (at) => new Database(at("old.db")).exec(`vacuum main into '${at("new.db")}';`),
  "VACUUM INTO in a template":
    Database.prototype.createTagStore &&
    ((at) => void new Database(at("old.db")).createTagStore().run`vacuum into ${at("new.db")}`),
  backup: (at) => sqlite.backup(new Database(at("old.db")), at("new.db")),
};

const writer = (path) => `require("node:fs").appendFileSync(${JSON.stringify(path)}, "new")`;

const inRealTime = {
  "a worker": (at) => once(new Worker(writer(at("file")), { eval: true }), "exit"),
  "a child": (at) => void execFileSync(process.execPath, ["--eval", writer(at("file"))]),
  "a child in another language": (at) => {
    fs.writeFileSync(at("file"), "new");
    return String(execFileSync("cat", [at("file")]));
  },
  "a socket": async (at) => {
    fs.unlinkSync(at("file"));
    const server = net.createServer((socket) => socket.end()).listen(at("file"));
    await once(net.connect(at("file")).resume(), "close");
    await once(server.close(), "close");
  },
  "a watcher": async (at) => {
    const watcher = fs.watch(at("folder"));
    fs.writeFileSync(at("folder/new"), "new");
    await once(watcher, "change");
    watcher.close();
  },
};

/** The ways that this version of Node has, each with its name. */
function listChanges(isRealTime) {
  const styled = Object.entries(styles).flatMap(([style, api]) =>
    Object.entries(inEachStyle).map(([name, change]) => [`${name}, ${style}`, (at) => change(api, at)]),
  );
  const all = [...styled, ...Object.entries({ ...others, ...ofSqlite, ...(isRealTime && inRealTime) })];
  return all.filter(([, change]) => change !== undefined);
}

/** Makes the folders for all changes. */
function prepare(place, isRealTime) {
  for (const [number, [, change]] of listChanges(isRealTime).entries()) {
    const folder = `${place}/${number}`;
    fs.mkdirSync(`${folder}/folder`, { recursive: true });
    for (const name of ["file", "folder/inner"]) fs.writeFileSync(`${folder}/${name}`, `the user's ${name}`);
    fs.symlinkSync("file", `${folder}/link`);
    if (!Object.values(ofSqlite).includes(change)) continue;
    const database = new Database(`${folder}/old.db`);
    database.exec(
      "pragma synchronous = off; pragma journal_mode = wal; create table t (a); insert into t values ('old')",
    );
    database.close();
  }
}

function describe(folder) {
  const entries = fs.readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !name.includes(".db-"));
  return entries.map((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isSymbolicLink()) return [entry.name, fs.readlinkSync(path)];
    const read = entry.isDirectory()
      ? describe
      : path.endsWith(".db")
        ? rowsOf
        : (file) => fs.readFileSync(file, "utf8");
    return [entry.name, fs.statSync(path).mode, read(path)];
  });
}

/** Prints a line for each change, with its result and the files that the program sees afterwards. */
async function changeAll(place, isRealTime) {
  for (const [number, [name, change]] of listChanges(isRealTime).entries()) {
    const attempt = async () => change((file) => `${place}/${number}/${file}`);
    const result = await attempt().catch((error) => ({ error: error.code ?? error.message }));
    console.error(`- ${name}: ${JSON.stringify([result, describe(`${place}/${number}`)])}`);
  }
}

module.exports = { changeAll, prepare };
