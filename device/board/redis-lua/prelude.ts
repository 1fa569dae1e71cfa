/** The Lua code that builds the environment of scripts. */

/**
 * Its argument has the members to add to each library. It returns `string.dump`, and a function that begins a script
 * and returns the script's error handler.
 *
 * Read-only tables give scripts the errors that they get in Redis. They do not isolate scripts: the snapshot does.
 */
export const prelude = `
local additions = ...
local G, getinfo = _G, debug.getinfo

for _, name in ipairs { "os", "io", "debug", "package", "require", "module", "dofile", "loadfile", "print", "newproxy" } do
  G[name] = nil
end
for name, members in pairs(additions) do
  G[name] = G[name] or {}
  for member, value in pairs(members) do G[name][member] = value end
end

-- Uses loadstring, which refuses bytecode.
function G.load(read, name)
  local pieces = {}
  for piece in read do
    if piece == "" then break end
    pieces[#pieces + 1] = piece
  end
  return loadstring(table.concat(pieces), name or "=(load)")
end

local refuseWrite, refuseRead = G.refuseWrite, G.refuseRead
G.refuseWrite, G.refuseRead = nil, nil
local hidden = setmetatable({}, { __newindex = refuseWrite, __metatable = false })
local function readOnly(content)
  return setmetatable({}, { __index = content, __newindex = refuseWrite, __metatable = hidden })
end
for name, value in pairs(G) do
  if type(value) == "table" then G[name] = readOnly(value) end
end
getmetatable("").__metatable = readOnly { __index = string }
setmetatable(G, { __index = refuseRead })
setfenv(0, _G)

return string.dump, function(sha, keys, values)
  G.KEYS, G.ARGV = keys, values
  return function(problem)
    local text = type(problem) ~= "table" and "ERR " .. tostring(problem) or rawget(problem, "err")
    if type(text) ~= "string" then text = "ERR unknown error" end
    for level = 2, 5 do
      local place = getinfo(level, "Sl")
      if place and place.currentline > 0 and place.source ~= "=prelude" then
        return text .. " script: " .. sha .. ", on " .. place.source .. ":" .. place.currentline .. "."
      end
    end
    return text
  end
end
`;
