-- Lua 5.1's library on top of 5.4's, without files, processes, coroutines and the loading of code.
-- No hook interrupts a C function, so each one that could run for long is paid for in advance with `spend`.
local spend = ...

-- Steps of the pattern matcher that count as one instruction.
local STEPS_PER_INSTRUCTION = 50

-- Lua 5.1 has only floats, prints them without '.0', and truncates them where it needs an integer.
local function text(value)
  return type(value) == 'number' and string.format('%.14g', value) or value
end

local function float(value)
  return value and value + 0.0
end

local function whole(value)
  local number = tonumber(value or '')
  return number and (number < 0 and math.ceil(number) or math.floor(number)) or value
end

local function pick(library, names)
  local picked = {}
  for name in string.gmatch(names, '%S+') do picked[name] = library[name] end
  return picked
end

-- The position of the last character of the pattern item that begins at `at`, without its quantifier.
local function item_end(pattern, at)
  local start = string.sub(pattern, at, at + 1)
  if start == '%b' then return at + 3 end
  if start == '%f' then at = at + 2 end
  local _, last = string.find(pattern, '^%[%^?', at)
  if not last then return string.sub(pattern, at, at) == '%' and at + 1 or at end
  repeat
    last = last + (string.sub(pattern, last + 1, last + 1) == '%' and 2 or 1)
  until last >= #pattern or string.sub(pattern, last + 1, last + 1) == ']'
  return last + 1
end

-- How many items of the pattern multiply the matcher's work. A repetition at the end never backtracks. Those that end at a literal
-- outside their class can go on in only one way, so together they count once.
local function choices_of(pattern, at)
  local choices, scans = 0, 0
  while at <= #pattern do
    local item = string.sub(pattern, at, item_end(pattern, at))
    at = at + #item
    if string.find(item, '^%%[b%d]') then
      scans = 1
    elseif not string.find(item, '^[()]') and not string.find(item, '^%%f') and string.find(pattern, '^[*+?-]', at) then
      at = at + 1
      local rest = string.match(pattern, '^[()]*(.?.?.?)', at)
      local literal, after = string.match(rest, '^([^%%[.$])(.?)')
      if not literal then literal, after = string.match(rest, '^%%(%p)(.?)') end
      if literal and not string.find(after, '[*?-]') and not string.find(literal, '^' .. item .. '+') then
        scans = 1
      elseif rest ~= '' then
        choices = choices + 1
      end
    end
  end
  return choices + scans
end

-- With q choices of a length, counting the start, the matcher tries at most (n + q choose q) ways through n characters.
local function pay_for_match(subject, pattern, is_plain, is_anchored)
  local choices = is_plain and 1 or is_anchored and choices_of(pattern, 2) or choices_of(pattern, 1) + 1
  local ways = 1.0
  for choice = 1, math.max(1, choices) do ways = ways * (string.len(subject) + choice) / choice end
  spend(ways * (string.len(pattern) + 1) / STEPS_PER_INSTRUCTION)
end

local strings = pick(string, 'char')

for name, plain in pairs(pick(string, 'byte len lower reverse sub upper')) do
  strings[name] = function(subject, first, last) return plain(text(subject), whole(first), whole(last)) end
end

for name, plain in pairs(pick(string, 'find match gmatch')) do
  strings[name] = function(subject, pattern, first, is_plain)
    subject, pattern, is_plain = text(subject), text(pattern), name == 'find' and is_plain
    pay_for_match(subject, pattern, is_plain, name ~= 'gmatch' and not is_plain and string.sub(pattern, 1, 1) == '^')
    if name ~= 'gmatch' then return plain(subject, pattern, whole(first), is_plain) end
    -- An iterator that has ended or failed would search again at each call.
    local step, has_ended = plain(subject, pattern), false
    return function()
      if has_ended then return nil end
      has_ended = true
      local captures = { step() }
      has_ended = #captures == 0
      return table.unpack(captures)
    end
  end
end

function strings.gsub(subject, pattern, replacement, most)
  subject, pattern, replacement = text(subject), text(pattern), text(replacement)
  pay_for_match(subject, pattern, false, string.sub(pattern, 1, 1) == '^')
  if type(replacement) == 'string' then
    spend(#subject * #replacement / STEPS_PER_INSTRUCTION)
    return string.gsub(subject, pattern, replacement, whole(most))
  end
  return string.gsub(subject, pattern, function(...)
    if type(replacement) == 'table' then return text(replacement[...]) end
    return text(replacement(...))
  end, whole(most))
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

-- These are in Lua, where the hook counts them: a small table can have a huge length.
local tables = { getn = rawlen }

function tables.insert(list, ...)
  local position, value = ...
  if select('#', ...) == 1 then position, value = rawlen(list) + 1, position end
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
function maths.floor(number) return float(math.floor(number)) end
function maths.ceil(number) return float(math.ceil(number)) end
function maths.pow(base, exponent) return base ^ exponent end
function maths.log10(number) return math.log(number, 10) end
function maths.randomseed(seed) math.randomseed(whole(seed) or 0) end

for name, convert in pairs({ max = float, min = float, random = whole }) do
  maths[name] = function(...) return math[name](table.unpack((slice({ ... }, 1, nil, convert)))) end
end

local globals = pick(_G, 'assert error getmetatable ipairs next pairs rawequal rawget rawset select type')
globals.string, globals.table, globals.math, globals._VERSION = strings, tables, maths, 'Lua 5.1'
function globals.tostring(value) return tostring(text(value)) end

function globals.tonumber(value, base)
  if base and base ~= 10 then return float(tonumber(text(value), base)) end
  return float(tonumber(value))
end

function globals.unpack(list, first, last)
  local values, count = slice(list, first, last)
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

-- Script.cs turns `a .. b` into `a .. __join .. b`, which Lua evaluates from the right.
local join = {
  __metatable = false,
  __concat = function(left, right)
    local is_first = getmetatable(left) == false and type(left) == 'table'
    local value = text(left)
    if is_first then value = text(right) end
    if type(value) ~= 'string' then error('attempt to concatenate a ' .. type(value) .. ' value', 2) end
    if is_first then return rawset(left, 1, value) end
    return value .. right[1]
  end,
}

return globals, function() return setmetatable({}, join) end
