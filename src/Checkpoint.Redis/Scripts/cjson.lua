-- The library cjson, with the defaults that Redis gives it. It is in Lua, so that the hook counts its work.
local find, sub, gsub, format, char = string.find, string.sub, string.gsub, string.format, string.char

local DEPTH_MAX = 100

-- An array may have holes while it is no longer than this, or at least half full.
local SPARSE_SAFE = 10

-- Only the debug library can make a light userdata, which null is in Redis too.
local null = debug.upvalueid(function() return find end, 1)

local ESCAPES = {
  ['"'] = '\\"', ['\\'] = '\\\\', ['/'] = '\\/', ['\b'] = '\\b', ['\f'] = '\\f', ['\n'] = '\\n', ['\r'] = '\\r', ['\t'] = '\\t',
}
local UNESCAPES = {}
for plain, escape in pairs(ESCAPES) do UNESCAPES[sub(escape, 2)] = plain end

local function escape(letter)
  return ESCAPES[letter] or format('\\u%04x', string.byte(letter))
end

local function quoted(text)
  return '"' .. gsub(text, '[%c"/\\]', escape) .. '"'
end

local function number_text(number)
  if number ~= number or math.abs(number) == math.huge then error('Cannot serialise number: must not be NaN or Inf', 0) end
  return format('%.14g', number)
end

-- Returns 0 for a table that is no array.
local function array_length(object)
  local highest, count = 0, 0
  for key in next, object do
    if type(key) ~= 'number' or key < 1 or key % 1 ~= 0 then return 0 end
    highest, count = math.max(highest, key), count + 1
  end
  if highest > SPARSE_SAFE and highest > 2 * count then error('Cannot serialise table: excessively sparse array', 0) end
  return highest
end

local function encode(value, depth)
  local kind = type(value)
  if kind == 'string' then return quoted(value) end
  if kind == 'number' then return number_text(value) end
  if kind == 'boolean' then return tostring(value) end
  if value == nil or rawequal(value, null) then return 'null' end
  if kind ~= 'table' then error('Cannot serialise ' .. kind .. ': type not supported', 0) end
  if depth > DEPTH_MAX then error('Cannot serialise, excessive nesting (' .. depth .. ')', 0) end

  local parts, length = {}, array_length(value)
  for index = 1, length do parts[index] = encode(rawget(value, index), depth + 1) end
  if length > 0 then return '[' .. table.concat(parts, ',') .. ']' end
  for key, member in next, value do
    if type(key) ~= 'string' and type(key) ~= 'number' then error('Cannot serialise table key: must be a number or string', 0) end
    parts[#parts + 1] = quoted(type(key) == 'number' and number_text(key) or key) .. ':' .. encode(member, depth + 1)
  end
  return '{' .. table.concat(parts, ',') .. '}'
end

local function fail(expected, at)
  error('Expected ' .. expected .. ' but found invalid token at character ' .. at, 0)
end

-- Returns the next character that is no white space, and its position.
local function token(text, at)
  at = find(text, '[^ \t\r\n]', at) or #text + 1
  return sub(text, at, at), at
end

local function code_unit(text, at)
  local _, _, digits = find(text, '^\\u(%x%x%x%x)', at)
  return digits and tonumber(digits, 16) or fail('unicode escape code', at)
end

-- Each function that decodes returns the value and the position behind it.
local function decode_escape(text, at)
  local plain = UNESCAPES[sub(text, at + 1, at + 1)]
  if plain then return plain, at + 2 end
  local code = code_unit(text, at)
  if code & 0xF800 ~= 0xD800 then return utf8.char(code), at + 6 end
  local low = code_unit(text, at + 6)
  if code & 0x400 ~= 0 or low & 0xFC00 ~= 0xDC00 then fail('unicode escape code', at) end
  return utf8.char(0x10000 + ((code & 0x3FF) << 10) + (low & 0x3FF)), at + 12
end

local function decode_string(text, at)
  local parts = {}
  at = at + 1
  while true do
    local stop = find(text, '["\\]', at) or fail('end of string', at)
    parts[#parts + 1] = sub(text, at, stop - 1)
    if sub(text, stop, stop) == '"' then return table.concat(parts), stop + 1 end
    parts[#parts + 1], at = decode_escape(text, stop)
  end
end

local WORDS = { ['true'] = true, ['false'] = false, null = null }

local function decode_plain(text, at)
  local _, last, word = find(text, '^([%w.+-]+)', at)
  local number = tonumber(word or '')
  if not number and WORDS[word or ''] == nil then fail('value', at) end
  return number and number + 0.0 or WORDS[word], last + 1
end

local decode

local function decode_member(text, at, depth, object)
  local letter, start = token(text, at)
  if letter ~= '"' then fail('object key string', start) end
  local key, after = decode_string(text, start)
  letter, after = token(text, after)
  if letter ~= ':' then fail('colon', after) end
  object[key], after = decode(text, after + 1, depth)
  return after
end

local function decode_element(text, at, depth, array)
  local after
  array[#array + 1], after = decode(text, at, depth)
  return after
end

function decode(text, at, depth)
  local letter, start = token(text, at)
  if letter == '"' then return decode_string(text, start) end
  if letter ~= '{' and letter ~= '[' then return decode_plain(text, start) end
  if depth > DEPTH_MAX then error('Found too many nested data structures (' .. depth .. ') at character ' .. start, 0) end

  local closing, decode_next = char(string.byte(letter) + 2), letter == '{' and decode_member or decode_element
  local container = {}
  letter, at = token(text, start + 1)
  if letter == closing then return container, at + 1 end
  at = start
  repeat
    letter, at = token(text, decode_next(text, at + 1, depth + 1, container))
  until letter ~= ','
  if letter ~= closing then fail('comma or end', at) end
  return container, at + 1
end

local spend = ...

-- The hook does not see the time that find and gsub take for a long text.
local BYTES_PER_INSTRUCTION = 10

return {
  null = null,
  encode = function(value)
    local text = encode(value, 1)
    spend(#text / BYTES_PER_INSTRUCTION)
    return text
  end,
  decode = function(text)
    if type(text) ~= 'string' and type(text) ~= 'number' then error("bad argument #1 to 'decode' (string expected)", 2) end
    text = tostring(text)
    spend(#text / BYTES_PER_INSTRUCTION)
    local value, after = decode(text, 1, 1)
    local letter, at = token(text, after)
    if letter ~= '' then fail('the end', at) end
    return value
  end,
}
