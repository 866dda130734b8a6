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

local globals = pick(_G, 'assert error getmetatable ipairs next pairs rawequal rawget rawset select type')
globals.string, globals.table, globals.math, globals._VERSION = strings, tables, maths, 'Lua 5.1'
function globals.tostring(value) return tostring(text(value)) end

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

-- Finalizers would run without the hook, and during another script. Weak tables can make a collection take quadratic time.
function globals.setmetatable(object, metatable)
  local copy = metatable and { __metatable = metatable }
  for name, value in next, metatable or {} do copy[name] = value end
  if copy then copy.__gc, copy.__mode, copy.__close, copy.__len = nil, nil, nil, nil end
  if type(object) ~= 'table' or getmetatable(object) == false then error('cannot change this metatable', 2) end
  return debug.setmetatable(object, copy)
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
local join = {
  __metatable = false,
  __concat = function(left, right)
    if type(left) == 'string' then return left .. right[1] end
    if type(right) == 'string' then
      left[1] = right
      return left
    end
    if type(left) == 'number' or type(right) == 'number' then return text(left) .. text(right) end
    if type(left) == 'table' then left = right end
    error('attempt to concatenate a ' .. type(left) .. ' value', 2)
  end,
}

return globals, function() return setmetatable({}, join) end
