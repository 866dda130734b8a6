-- Returns the function that runs a script. A script sees only copies of what is in `globals`, so nothing passes from one to the next.
-- Each host_ function returns nothing once the script has exceeded a limit.
local make_library, make_patterns, make_bit = ...
local host_spend, host_call, host_sha1, host_search, host_libraries, host_missing, host_admit_unpack, null = select(4, ...)

-- Nearly all objects die with their run, so a collection need not visit the libraries and the compiled scripts.
collectgarbage('generational')

local HOOK_INTERVAL = 100
local REPORT_INTERVAL = 5000

-- From here on every instruction fails, so pcall does not save the script.
local function stop()
  debug.sethook(stop, '', 1)
  error('stopped', 0)
end

local function checked(result)
  if result == nil then stop() end
  return result
end

local function spend(instructions)
  checked(host_spend(instructions))
end

local function checked_search(first, ...)
  if first == nil then stop() end
  if type(first) == 'string' then error(first, 0) end
  return first, ...
end

local function search(subject, pattern, position, caller)
  return checked_search(host_search(subject, pattern, position, caller))
end

local function admit_large_unpack()
  local problem = checked(host_admit_unpack())
  if problem then error(problem, 0) end
end

local globals, join = make_library(spend, make_patterns, search, admit_large_unpack)
globals.bit = make_bit()

local function results_of(problem, ...)
  if problem == nil then stop() end
  if problem then error(problem, 0) end
  return ...
end

for library, functions in next, host_libraries do
  globals[library] = {}
  for name, host_function in next, functions do
    globals[library][name] = function(...) return results_of(host_function(...)) end
  end
end

globals.cjson.null = null

local function text_reply(field, text)
  return type(text) == 'string' and { [field] = text } or { err = 'ERR wrong number or type of arguments' }
end

globals.redis = {
  pcall = function(...) return checked(host_call(...)) end,
  call = function(...)
    local reply = host_call(...)
    if reply == nil then stop() end
    if type(reply) == 'table' and reply.err then error(reply) end
    return reply
  end,
  status_reply = function(text) return text_reply('ok', text) end,
  error_reply = function(text)
    local message = string.match(text_reply('err', text).err, '^%-?(.*)')
    return { err = string.find(message, ' ', 1, true) and message or 'ERR ' .. message }
  end,
  sha1hex = function(...)
    if select('#', ...) ~= 1 then error({ err = 'ERR wrong number of arguments' }) end
    local is_text = type(...) == 'string' or type(...) == 'number'
    return checked(host_sha1(is_text and globals.tostring(...) or ''))
  end,
  -- Effects are always what is replicated.
  replicate_commands = function() return true end,
  -- A script may run several times, and the host's log never has content.
  log = function() end,
  LOG_DEBUG = 0,
  LOG_VERBOSE = 1,
  LOG_NOTICE = 2,
  LOG_WARNING = 3,
  REDIS_VERSION = '7.2.0',
  REDIS_VERSION_NUM = 0x070200,
}

-- Redis has these too. The operator is told of a script that looks for one, because its client may swallow the error.
local MISSING = {}
for name in string.gmatch([[
  coroutine loadstring load collectgarbage gcinfo os
  redis.setresp redis.set_repl redis.acl_check_cmd redis.breakpoint redis.debug
  cjson.new cjson.encode_sparse_array cjson.encode_max_depth cjson.decode_max_depth cjson.encode_number_precision
  cjson.encode_keep_buffer cjson.encode_invalid_numbers cjson.decode_invalid_numbers
  table.maxn table.foreach table.foreachi string.gfind string.dump math.frexp math.ldexp math.mod math.sinh math.cosh math.tanh
]], '%S+') do MISSING[name] = true end

local function report_missing(prefix, name)
  if type(name) == 'string' and MISSING[prefix .. name] then checked(host_missing(prefix .. name)) end
end

local metatables = {}
for library, members in next, globals do
  if type(members) == 'table' then
    metatables[library] = { __metatable = library, __index = function(_, name) report_missing(library .. '.', name) end }
  end
end

local environment = {
  __metatable = false,
  __index = function(own, name)
    local value = globals[name]
    if value == nil then
      report_missing('', name)
      error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
    elseif type(value) == 'table' then
      local copy = {}
      for key, member in next, value do copy[key] = member end
      value = setmetatable(copy, metatables[name])
    end
    rawset(own, name, value)
    return value
  end,
  __newindex = function() error('Attempt to modify a readonly table', 2) end,
}

-- This may run while hooks are off, so it must call nothing of the script's.
local function describe(problem)
  local text = type(problem) == 'table' and rawget(problem, 'err')
  if type(text) ~= 'string' then
    text = 'ERR ' .. (type(problem) == 'table' and 'unknown error' or globals.tostring(problem))
  end
  for level = 2, 12 do
    local frame = debug.getinfo(level, 'Sl')
    if frame and frame.source == '@user_script' then return { text, frame.currentline } end
  end
  return { text, 1 }
end

-- A call to the host costs far more than a look at the clock. So it hears of quick instructions rarely, and of slow ones once per second.
local unreported, reported_at, time = 0, 0, os.time
local function report()
  spend(unreported)
  unreported, reported_at = 0, time()
end

local function count_instructions()
  unreported = unreported + HOOK_INTERVAL
  if unreported >= REPORT_INTERVAL or time() ~= reported_at then report() end
end

return function(script, hash, keys, arguments, seed)
  if not debug.gethook() then debug.sethook(count_instructions, '', HOOK_INTERVAL) end
  if type(script) == 'string' then return { err = 'ERR Error compiling script (new function): ' .. script } end
  local own = { KEYS = keys, ARGV = arguments }
  own._G = own
  math.randomseed(seed)
  local ok, result = xpcall(script, describe, join(), setmetatable(own, environment))
  report()
  if ok then return result end

  -- Lack of memory bypasses the handler.
  if type(result) ~= 'table' then error(result, 0) end
  return { err = string.format('%s script: %s, on @user_script:%d.', result[1], hash, result[2]) }
end
