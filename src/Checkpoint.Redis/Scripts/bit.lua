-- The library bit of Redis, which works on the low 32 bits of a number and returns a signed one.
local MASK = 0xFFFFFFFF

-- Redis rounds to the nearest integer, and a half to the even one, by adding this.
local ROUNDER = 2.0 ^ 52 + 2.0 ^ 51

local function bits(value)
  local number = tonumber(value) or error('bad argument to a function of bit (number expected)', 0)
  return string.unpack('<I4', string.pack('<d', number + ROUNDER)) & MASK
end

local function signed(value)
  return ((value & MASK) ~ 0x80000000) - 2147483648.0
end

local function folding(operation)
  return function(first, ...)
    local result, others = bits(first), table.pack(...)
    for index = 1, others.n do result = operation(result, bits(others[index])) end
    return signed(result)
  end
end

local function shifting(operation)
  return function(value, count) return signed(operation(bits(value), bits(count) & 31)) end
end

return {
  tobit = function(value) return signed(bits(value)) end,
  bnot = function(value) return signed(~bits(value)) end,
  bswap = function(value) return signed((string.unpack('>I4', string.pack('<I4', bits(value))))) end,
  band = folding(function(left, right) return left & right end),
  bor = folding(function(left, right) return left | right end),
  bxor = folding(function(left, right) return left ~ right end),
  lshift = shifting(function(value, count) return value << count end),
  rshift = shifting(function(value, count) return value >> count end),
  arshift = shifting(function(value, count) return math.floor(signed(value)) // (1 << count) end),
  rol = shifting(function(value, count) return value << count | value >> 32 - count end),
  ror = shifting(function(value, count) return value >> count | value << 32 - count end),
  tohex = function(value, digits)
    digits = math.floor(signed(bits(digits or 8)))
    local text = string.format(digits < 0 and '%08X' or '%08x', bits(value))
    return string.sub(text, 9 - math.min(math.abs(digits), 8))
  end,
}
