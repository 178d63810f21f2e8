-- Integers of 64 bits, which numbers of Lua 5.2 cannot hold, and reading integers from bytes.

-- Integers of more than 32 bits in two halves, since numbers of Lua 5.2 hold 53 bits. The upper half has the sign.
local Wide = {}
Wide.__eq = function(a, b) return a.high == b.high and a.low == b.low end
Wide.__lt = function(a, b) return a.high < b.high or (a.high == b.high and a.low < b.low) end
Wide.__le = function(a, b) return a < b or a == b end

local function wide(high, low)
  return setmetatable({ high = high, low = low }, Wide)
end

local two_to_32 = 4294967296

-- As Wireshark's own kind of integer, which can be shown.
local function wide_object(value, is_signed)
  local high = value.high < 0 and value.high + two_to_32 or value.high
  if is_signed then return Int64.new(value.low, high) end
  return UInt64.new(value.low, high)
end

-- A limit of the schema in the form of the numbers that it is compared with.
local function as_wide(value)
  return type(value) == "table" and value or wide(math.floor(value / two_to_32), value % two_to_32)
end

-- Exact up to 53 bits, which is more than any frame has bytes.
local function as_number(value)
  return type(value) == "table" and value.high * two_to_32 + value.low or value
end

-- Up to four bytes as a number without a sign.
local function unsigned(bytes, is_little)
  if is_little then bytes = bytes:reverse() end
  local value = 0
  for index = 1, #bytes do value = value * 256 + bytes:byte(index) end
  return value
end

local function with_sign(value, bits)
  local half = 2 ^ (bits - 1)
  return value >= half and math.floor(value - 2 * half) or value
end

-- The integer of so many bits that two halves are; of up to 32 bits the lower one is all of it.
local function integer_of(high, low, bits, is_signed)
  if bits <= 32 then return is_signed and with_sign(low, bits) or low end
  return wide(is_signed and with_sign(high, bits - 32) or high, low)
end

local function integer_text(value, is_signed)
  if type(value) == "table" then return tostring(wide_object(value, is_signed)) end
  return string.format("%.0f", value)
end

return {
  as_number = as_number,
  as_wide = as_wide,
  integer_of = integer_of,
  integer_text = integer_text,
  two_to_32 = two_to_32,
  unsigned = unsigned,
  wide = wide,
  wide_object = wide_object,
}
