-- Lua 5.1's library on top of 5.4's, without files, processes, coroutines and the loading of code.
-- No hook interrupts a C function, so those that could run for long are written in Lua or count their own work.
local spend, make_patterns, search, admit_large_unpack = ...
local type = type

-- Lua 5.1 has only floats, prints them without '.0', and truncates them where it needs an integer.
local function text(value)
  return type(value) == 'number' and string.format('%.14g', value) or value
end

local function float(value)
  return value and value * 1.0
end

local function whole(value)
  if value == nil or math.type(value) and value % 1 == 0 then return value end
  local number = tonumber(value or '')
  return number and (number < 0 and math.ceil(number) or math.floor(number)) or value
end

local function pick(library, names)
  local picked = {}
  for name in string.gmatch(names, '%S+') do picked[name] = library[name] end
  return picked
end

local strings = make_patterns(search, text, whole)
strings.char = string.char

for name, plain in pairs(pick(string, 'byte len lower reverse sub upper')) do
  strings[name] = function(subject, first, last) return plain(text(subject), whole(first), whole(last)) end
end

function strings.rep(piece, count)
  return piece == '' and '' or string.rep(text(piece), whole(count))
end

function strings.format(format, ...)
  local values, index = table.pack(...), 0
  for conversion in string.gmatch(format, '%%[-+ #%d.]*(.)') do
    if conversion ~= '%' then index = index + 1 end
    if string.find(conversion, '[cdiouxX]') then values[index] = whole(values[index]) end
    if string.find(conversion, '[sq]') then values[index] = text(values[index]) end
  end
  return string.format(format, table.unpack(values, 1, values.n))
end

local string_metatable = getmetatable('')
string_metatable.__index, string_metatable.__metatable = strings, false

-- Lua 5.4 would read '7' as an integer, which wraps around and cannot be divided by zero.
for name, plain in pairs(pick(string_metatable, '__add __sub __mul __mod __unm')) do
  string_metatable[name] = function(left, right) return plain(float(tonumber(left)) or left, float(tonumber(right)) or right) end
end

-- These are in Lua, where the hook counts them: a small table can have a huge length.
local tables = { getn = rawlen }

function tables.insert(list, ...)
  if select('#', ...) == 1 then
    rawset(list, rawlen(list) + 1, ...)
    return
  end
  local position, value = ...
  for index = rawlen(list), whole(position), -1 do rawset(list, index + 1, rawget(list, index)) end
  rawset(list, whole(position), value)
end

function tables.remove(list, position)
  local length = rawlen(list)
  position = whole(position) or length
  if position < 1 or position > length then return end
  local removed = rawget(list, position)
  for index = position, length do rawset(list, index, rawget(list, index + 1)) end
  return removed
end

local function slice(list, first, last, convert)
  local values, count = {}, 0
  for index = whole(first) or 1, whole(last) or rawlen(list) do
    count = count + 1
    values[count] = convert and convert(rawget(list, index)) or rawget(list, index)
  end
  return values, count
end

function tables.concat(list, separator, first, last)
  local values, count = slice(list, first, last, text)
  return table.concat(values, text(separator), 1, count)
end

function tables.sort(list, is_less)
  table.sort(list, function(left, right)
    if is_less then return is_less(left, right) end
    return left < right
  end)
end

local maths = pick(math, 'abs acos asin atan cos deg exp fmod huge log modf pi rad sin sqrt tan')
maths.atan2 = math.atan

-- Lua 5.4 returns an integer, and its zero has no sign.
for name, plain in pairs(pick(math, 'floor ceil')) do
  maths[name] = function(number)
    local rounded = plain(number)
    return rounded == 0 and number * 0.0 or float(rounded)
  end
end

function maths.pow(base, exponent) return base ^ exponent end
function maths.log10(number) return math.log(number, 10) end
function maths.randomseed(seed) math.randomseed(whole(seed) or 0) end

for name, convert in pairs({ max = float, min = float, random = whole }) do
  maths[name] = function(...) return math[name](table.unpack((slice({ ... }, 1, nil, convert)))) end
end

local globals = pick(_G, 'assert error getmetatable next pairs rawequal rawget rawset select type')
globals.string, globals.table, globals.math, globals._VERSION = strings, tables, maths, 'Lua 5.1'

-- The handler that a script's own metatable has for an event.
local function handler_of(value, event)
  local proxy = type(value) == 'table' and debug.getmetatable(value)
  return proxy and proxy.own and rawget(proxy.own, event) or nil
end

function globals.tostring(value)
  local handler = handler_of(value, '__tostring')
  if handler then return (handler(value)) end
  return tostring(text(value))
end

-- Lua 5.4 would use __index.
local function next_element(list, index)
  local value = rawget(list, index + 1)
  if value ~= nil then return index + 1, value end
end

function globals.ipairs(list)
  if type(list) ~= 'table' then error("bad argument #1 to 'ipairs' (table expected, got " .. type(list) .. ')', 2) end
  if debug.getmetatable(list) then return next_element, list, 0.0 end
  return ipairs(list)
end

-- Lua 5.1 reads numbers with strtod, which knows these words.
local WORDS = { inf = math.huge, ['+inf'] = math.huge, ['-inf'] = -math.huge, nan = 0 / 0 }

function globals.tonumber(value, base)
  if base and base ~= 10 then return float(tonumber(text(value), base)) end
  return float(tonumber(value)) or WORDS[value]
end

-- Redis unpacks no more values than this. ScriptRun.cs says when we do.
local REDIS_UNPACK_MAX = 7999

function globals.unpack(list, first, last)
  local values, count = slice(list, first, last)
  if count > REDIS_UNPACK_MAX then admit_large_unpack() end
  return table.unpack(values, 1, count)
end

-- The metatable of the operand that LuaSource.cs inserts.
local join = { __metatable = false }

-- Finalizers would run without the hook, and during another script. Weak tables can make a collection take quadratic time.
-- So a table gets a proxy, which looks each handler up in the script's own metatable when it is needed.
local forwards = {}

for event in string.gmatch('__add __sub __mul __div __mod __pow __unm __concat __lt __le', '%S+') do
  forwards[event] = function(left, right)
    if debug.getmetatable(right) == join then right = right[1] end
    local handler = handler_of(left, event) or handler_of(right, event)
    if handler then return handler(left, right) end
    if event == '__le' then return not (right < left) end -- luacheck: ignore 581 (tables without __le fall back on __lt)
    error('attempt to use a table value without ' .. event, 2)
  end
end

function forwards.__eq(left, right)
  local handler = handler_of(left, '__eq')
  return handler and rawequal(handler, handler_of(right, '__eq')) and handler(left, right)
end

function forwards.__call(object, ...)
  return (handler_of(object, '__call') or error('attempt to call a table value', 2))(object, ...)
end

function forwards.__index(object, key)
  local handler = handler_of(object, '__index')
  if type(handler) == 'function' then return handler(object, key) end
  return handler and handler[key]
end

function forwards.__newindex(object, key, value)
  local handler = handler_of(object, '__newindex')
  if not handler then return rawset(object, key, value) end
  if type(handler) == 'function' then return handler(object, key, value) end
  handler[key] = value
end

function globals.setmetatable(object, metatable)
  if type(object) ~= 'table' or getmetatable(object) == false then error('cannot change this metatable', 2) end
  if metatable == nil then return debug.setmetatable(object, nil) end
  local proxy = { own = metatable, __metatable = rawget(metatable, '__metatable') }
  if proxy.__metatable == nil then proxy.__metatable = metatable end
  for event, forward in next, forwards do proxy[event] = forward end
  return debug.setmetatable(object, proxy)
end

-- A real message handler would run without the hook when the hook raises the error.
local function handled(handler, ok, ...)
  if ok then return ok, ... end
  -- The error may be the hook's own stack overflow, in which case it has not counted.
  spend(100)
  if ... == 'not enough memory' then error(..., 0) end
  return ok, (handler(...))
end

local function message_of(problem)
  return type(problem) == 'table' and rawget(problem, 'err') or problem
end

function globals.xpcall(body, handler) return handled(handler, pcall(body)) end
function globals.pcall(...) return handled(message_of, pcall(...)) end

-- LuaSource.cs turns `a .. b` into `a .. __join .. b`, which Lua evaluates from the right.
function join.__concat(left, right)
  if type(left) == 'string' then return left .. right[1] end
  if type(right) == 'string' or handler_of(right, '__concat') then
    left[1] = right
    return left
  end
  if type(left) == 'number' or type(right) == 'number' then return text(left) .. text(right) end
  if type(left) == 'table' then left = right end
  error('attempt to concatenate a ' .. type(left) .. ' value', 2)
end

-- It turns `a % b` into `a % __join ^ b`, where the power comes first.
function join.__pow(operand, divisor)
  operand[1] = divisor
  return operand
end

function join.__mod(left, operand)
  local right = operand[1]
  local dividend, divisor = float(tonumber(left)), float(tonumber(right))
  if dividend and divisor then return dividend - (dividend / divisor) // 1 * divisor end
  if handler_of(right, '__mod') then return left % right end
  if dividend then left = right end
  error('attempt to perform arithmetic on a ' .. type(left) .. ' value', 2)
end

return globals, function() return setmetatable({}, join) end
