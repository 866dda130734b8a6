-- Lua 5.1's find, match, gmatch and gsub, on top of PatternSearch.cs.
local search, text, whole = ...
local sub, math_type = string.sub, math.type

local function string_argument(value, number, name)
  if type(value) == 'string' then return value end
  if type(value) == 'number' then return text(value) end
  error(string.format("bad argument #%d to '%s' (string expected, got %s)", number, name, type(value)), 3)
end

local function position_of(subject, position)
  if position == nil then return 1 end
  position = whole(position)
  if not math_type(position) then error('bad argument #3 (number expected)', 3) end
  return math.max(1, math.min(#subject + 1, position < 0 and #subject + position + 1 or position))
end

-- A capture of a position has no last position.
local function captures_of(subject, first, last, ...)
  if first then return last and sub(subject, first, last) or first, captures_of(subject, ...) end
end

-- A pattern without captures yields its whole match.
local function values_of(subject, first, last, ...)
  if not first then return nil end
  if ... then return captures_of(subject, ...) end
  return sub(subject, first, last)
end

local function positions_and_captures(subject, first, last, ...)
  if not first then return nil end
  return first, last, captures_of(subject, ...)
end

local patterns = {}

function patterns.find(subject, pattern, position, is_plain)
  subject = string_argument(subject, 1, 'find')
  pattern = string_argument(pattern, 2, 'find')
  return positions_and_captures(subject, search(subject, pattern, position_of(subject, position), is_plain and 'plain' or 'find'))
end

function patterns.match(subject, pattern, position)
  subject = string_argument(subject, 1, 'match')
  pattern = string_argument(pattern, 2, 'match')
  return values_of(subject, search(subject, pattern, position_of(subject, position), 'match'))
end

function patterns.gmatch(subject, pattern)
  subject = string_argument(subject, 1, 'gmatch')
  pattern = string_argument(pattern, 2, 'gmatch')
  local position = 1

  local function advance(first, last, ...)
    if not first then return end
    -- After an empty match the search skips one character.
    position = (last < first and first or last) + 1
    return values_of(subject, first, last, ...)
  end

  return function()
    if position <= #subject + 1 then return advance(search(subject, pattern, position, 'gmatch')) end
  end
end

-- In a template, %0 is the whole match, %1 to %9 are its captures, and any other character after % stands for itself.
local function expander_of(template, subject)
  local parts, position = {}, 1
  while position <= #template do
    local percent = string.find(template, '%', position, true) or #template + 1
    parts[#parts + 1] = sub(template, position, percent - 1)
    if percent <= #template then
      local escaped = percent < #template and sub(template, percent + 1, percent + 1) or '\0'
      parts[#parts + 1] = tonumber(escaped) or escaped
    end
    position = percent + 2
  end
  if #parts <= 1 then return function() return template end end

  return function(first, last, ...)
    local values, pieces = { [0] = sub(subject, first, last), values_of(subject, first, last, ...) }, {}
    for index = 1, #parts do
      local part = parts[index]
      pieces[index] = math_type(part) and text(values[part] or error('invalid capture index', 0)) or part
    end
    return table.concat(pieces)
  end
end

-- The result takes the positions of a match, and returns what replaces it.
local function replacer_of(replacement, subject)
  local kind = type(replacement)
  if kind == 'function' then return function(...) return replacement(values_of(subject, ...)) end end
  if kind == 'table' then return function(...) return replacement[values_of(subject, ...)] end end
  if kind == 'string' or kind == 'number' then return expander_of(text(replacement), subject) end
  error("bad argument #3 to 'gsub' (string/function/table expected)", 3)
end

function patterns.gsub(subject, pattern, replacement, most)
  subject = string_argument(subject, 1, 'gsub')
  pattern = string_argument(pattern, 2, 'gsub')
  most = math.min(whole(most) or math.huge, sub(pattern, 1, 1) == '^' and 1 or math.huge)
  local replace = replacer_of(replacement, subject)
  local pieces, count, copied = {}, 0.0, 0

  -- Returns where the next search begins.
  local function add(first, last, ...)
    if not first then return math.huge end
    local value = replace(first, last, ...) or sub(subject, first, last)
    if type(value) ~= 'string' and type(value) ~= 'number' then error('invalid replacement value (a ' .. type(value) .. ')', 0) end
    if first > copied + 1 then pieces[#pieces + 1] = sub(subject, copied + 1, first - 1) end
    pieces[#pieces + 1] = text(value)
    copied = last
    count = count + 1
    return (last < first and first or last) + 1
  end

  local position = 1
  while position <= #subject + 1 and count < most do
    position = add(search(subject, pattern, position, 'gsub'))
  end
  pieces[#pieces + 1] = sub(subject, copied + 1)
  return table.concat(pieces), count
end

return patterns
