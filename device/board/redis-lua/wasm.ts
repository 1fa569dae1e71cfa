/** Lua 5.1 as WebAssembly: one instance for each thread, without files, environment, clock or output. */

/** Defined by the bundler: the module, in Base64. */
declare const luaWasm: string;

/** Node's types lack it. */
declare const WebAssembly: {
  readonly Module: { new (bytes: Uint8Array): object; imports(module: object): readonly { readonly name: string }[] };
  readonly Instance: new <Exports>(module: object, imports: object) => { readonly exports: Exports };
};

/** All parameters and results of C functions are numbers or addresses. */
type CFunction = (...values: number[]) => number;

type LuaName =
  | `${"get" | "set"}top`
  | `push${"nil" | "boolean" | "number" | "lstring" | "value" | "cclosure" | "lightuserdata"}`
  | `to${"boolean" | "number" | "lstring" | "cfunction"}`
  | `raw${"get" | "geti" | "set" | "seti"}`
  | ("type" | "isnumber" | "isstring" | "objlen" | "next" | "createtable" | "gettable" | "checkstack")
  | ("insert" | "replace" | "concat" | "call" | "pcall" | "error" | "gc");
type AuxiliaryName =
  "newstate" | "openlibs" | "loadbuffer" | "where" | "argerror" | `check${"number" | "lstring" | "any"}`;
type RuntimeName = "malloc" | "free" | "setThrew" | "_emscripten_stack_restore" | "__wasm_call_ctors";
type StackName = `emscripten_stack_${"init" | "get_base" | "get_end" | "get_current"}`;

type Exports = Readonly<Record<`lua_${LuaName}` | `luaL_${AuxiliaryName}` | RuntimeName | StackName, CFunction>> & {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  readonly __indirect_function_table: { get(at: number): CFunction; grow(count: number, value: CFunction): number };
};

/** Ends a script. Lua's `pcall` cannot catch it, since it catches only `longjmp`. */
export class LimitExceeded extends Error {}

/** The limit of Lua's heap, with its garbage. */
export const heapBytesMax = 64 * 2 ** 20;

const pageBytes = 65_536;

/** Thrown for C's `longjmp`, by which Lua raises its errors. */
const longjmp = Symbol("longjmp");

const provided: Readonly<Record<string, (...values: number[]) => unknown>> = {
  invoke_vii: (pointer, first, second) => {
    const stackPointer = c.emscripten_stack_get_current();
    try {
      functionAt(pointer)(first, second);
    } catch (thrown) {
      if (thrown !== longjmp) throw thrown;
      c._emscripten_stack_restore(stackPointer);
      c.setThrew(1, 0);
    }
  },
  _emscripten_throw_longjmp: () => {
    throw longjmp;
  },
  emscripten_resize_heap: (bytes) => {
    checkHeap((bytes >>> 0) - heapStart);
    c.memory.grow(Math.ceil((bytes - memory.length) / pageBytes));
    memory = Buffer.from(c.memory.buffer);
    return 1;
  },
};

/** Lua's C API, as in section 3 of its manual. */
export const c: Exports = instantiate();

/** The instance's memory. Any call that allocates may replace it, and so invalidate views of it. */
export let memory: Buffer = Buffer.from(c.memory.buffer);

c.emscripten_stack_init();
c.__wasm_call_ctors();

// The memory holds static data, then C's stack of 4 MB, then the heap. Deep recursion exhausts the thread's smaller stack first.
const dataEnd = c.emscripten_stack_get_end();
const heapStart = c.emscripten_stack_get_base();

/** @throws {LimitExceeded} if Lua's heap cannot have this size */
export function checkHeap(bytes: number): void {
  if (bytes > heapBytesMax)
    throw new LimitExceeded(`The script needs more than ${heapBytesMax / 2 ** 20} MB of memory`);
}

/** Copies the instance's whole state, and returns a function that restores it. Neither may happen during a call into Lua. */
export function takeSnapshot(): () => void {
  const data = Buffer.from(memory.subarray(0, dataEnd));
  // The allocator writes a word at the end of its heap. It does not rely on the content of the memory beyond that.
  const words = new Uint32Array(memory.buffer, 0, (heapStart + 2 ** 20) / 4);
  const heap = Buffer.from(memory.subarray(heapStart, 4 * (words.findLastIndex((word) => word !== 0) + 1)));
  return () => {
    memory.set(data);
    memory.set(heap, heapStart);
    c._emscripten_stack_restore(heapStart);
  };
}

/** The C function with this pointer. */
export function functionAt(pointer: number): CFunction {
  return c.__indirect_function_table.get(pointer);
}

/** `(module (func (export "f") (import "m" "f") (param i32) (result i32)))`: a table accepts only functions of WebAssembly. */
const adapter = new WebAssembly.Module(
  Buffer.from("0061736d0100000001060160017f017f020701016d0166000007050101660000", "hex"),
);

/** Returns a pointer by which C can call a function. It is never freed. */
export function pointerTo(f: (value: number) => number): number {
  return c.__indirect_function_table.grow(
    1,
    new WebAssembly.Instance<{ f: CFunction }>(adapter, { m: { f } }).exports.f,
  );
}

function instantiate(): Exports {
  const module = new WebAssembly.Module(Buffer.from(luaWasm, "base64"));
  const refuse = (name: string) => () => {
    throw new Error(`Lua has called ${name}, which scripts may not use`);
  };
  const names = WebAssembly.Module.imports(module).map(({ name }) => name);
  const env = Object.fromEntries(names.map((name) => [name, provided[name] ?? refuse(name)]));
  // C's library reads the environment at its start. It stays empty.
  const system = { ...env, environ_sizes_get: () => 1 };
  return new WebAssembly.Instance<Exports>(module, { env, wasi_snapshot_preview1: system }).exports;
}
