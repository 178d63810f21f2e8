-- Takes bytes from a frame, even if they begin within a byte, and adds items to the tree.
local integers = require("integers")
local as_number, integer_text = integers.as_number, integers.integer_text
local integer_of, two_to_32, unsigned = integers.integer_of, integers.two_to_32, integers.unsigned
local versions = require("families").versions

-- Ends the reading of a frame: why it is no message, and where. The texts are those of generated decoders.
local function problem(code, path, offset, text)
  error({ code = code, path = path, offset = offset, text = path .. " " .. text }, 0)
end

local function truncated(path, at, last, size)
  local left = math.max(0, last - at)
  problem("ERR_WIRE_TRUNCATED", path, at, string.format("needs %.0f bytes, %.0f are left", size, left))
end

-- Takes what is added to the tree when there is more of it than anybody reads, and more than Wireshark takes.
local silent = {}
for _, method in ipairs({ "add", "add_le", "append_text", "set_generated", "set_len", "set_text" }) do
  silent[method] = function() return silent end
end

local items_max = 20000

-- Reads a frame: "at" is the next byte and "bit" how much of it is used up; nothing is read from "last" on. Offsets
-- count from the start of the frame, which is at "start" in the buffer. "values" has the numbers that later parts use,
-- and "own_values" those of the message. "open" counts the values around the next one, for each type with a depth.
-- "orders" are those of the outermost field around the next value that shares bytes.
local Walk = {}
Walk.__index = Walk

local function new_walk(tvb, start, length, family_index)
  local walk = { tvb = tvb, start = start, at = 0, bit = 0, last = length, items = 0, family_index = family_index }
  walk.version, walk.family = versions[1], versions[1].families[family_index]
  walk.own_values, walk.names, walk.open = {}, {}, {}
  walk.values = walk.own_values
  return setmetatable(walk, Walk)
end

-- Bytes of the buffer, by their offset in the frame.
function Walk:range(at, size)
  return self.tvb:range(self.start + at, size)
end

-- Requires that the next bytes are there; "at" is where the value begins that they belong to.
function Walk:need(size, path, at)
  local stop = self.at + size + (self.bit == 0 and 0 or 1)
  if stop > self.last then truncated(path, at, self.last, stop - at) end
end

-- Bytes as a string, put together where they do not begin at a byte.
function Walk:bytes(at, bit, size)
  if size == 0 then return "" end
  if bit == 0 then return self:range(at, size):raw() end
  local raw, parts = self:range(at, size + 1):raw(), {}
  local up, down = 2 ^ bit, 2 ^ (8 - bit)
  for index = 1, size do
    local first, second = raw:byte(index, index + 1)
    local value = self.lowest_first and math.floor(first / up) + (second * down) % 256
      or (first * up) % 256 + math.floor(second / down)
    parts[index] = string.char(math.floor(value))
  end
  return table.concat(parts)
end

-- The next bytes, as a string and as a range of the buffer; moves past them.
function Walk:take(size, path, at)
  self:need(size, path, at or self.at)
  local from, bit = self.at, self.bit
  self.at = from + size
  return self:bytes(from, bit, size), self:range(from, size + (bit == 0 and 0 or 1))
end

-- Up to 32 bits: the highest or the lowest of a byte first.
function Walk:bits(count)
  local value, place, lowest_first = 0, 1, self.lowest_first
  while count > 0 do
    local size = math.min(count, 8 - self.bit)
    local down = 2 ^ (lowest_first and self.bit or 8 - self.bit - size)
    local part = math.floor(self:range(self.at, 1):uint() / down) % 2 ^ size
    if lowest_first then value = value + part * place else value = value * 2 ^ size + part end
    place, count, self.bit = place * 2 ^ size, count - size, self.bit + size
    if self.bit == 8 then self.at, self.bit = self.at + 1, 0 end
  end
  return math.floor(value)
end

-- Two halves of a number: of whole bytes, or of bits.
function Walk:halves(step, path)
  local bits, is_little = step.bits, step.is_little
  if self.orders and self.orders.integers then is_little = self.orders.integers == "little" end
  if bits % 8 == 0 then
    local bytes = self:take(bits / 8, path)
    if is_little then bytes = bytes:reverse() end
    return unsigned(bytes:sub(1, -5)), unsigned(bytes:sub(-4))
  end
  local size = math.ceil((self.bit + bits) / 8)
  if self.at + size > self.last then truncated(path, self.at, self.last, size) end
  if bits <= 32 then return 0, self:bits(bits) end
  local first = self:bits(is_little and 32 or bits - 32)
  local second = self:bits(is_little and bits - 32 or 32)
  if is_little then return second, first end
  return first, second
end

-- The two halves of a varint.
function Walk:varint(step, path)
  local at, high, low, shift = self.at, 0, 0, 0
  local byte
  repeat
    byte = self:take(1, path, at):byte()
    local group = byte % 128
    if shift < 28 then low = low + group * 2 ^ shift
    elseif shift == 28 then low, high = low + group % 16 * 2 ^ 28, math.floor(group / 16)
    elseif shift < 64 then high = high + group * 2 ^ (shift - 32) end
    local room = step.bits - shift
    if room <= 7 and byte >= 2 ^ room then
      problem("ERR_WIRE_OUT_OF_RANGE", path, at, string.format("has more than %.0f bits", step.bits))
    end
    shift = shift + 7
  until byte < 128
  if step.coding == "base128" then return math.floor(high), math.floor(low) end
  -- The lowest bit is the sign.
  local is_negative = low % 2 == 1
  low, high = math.floor(low / 2) + high % 2 * 2 ^ 31, math.floor(high / 2)
  if is_negative then high, low = two_to_32 - 1 - high, two_to_32 - 1 - low end
  return math.floor(high), math.floor(low)
end

-- A number of the schema, before anything is demanded of it. Its greatest values can select a longer form.
function Walk:number(step, path)
  local at = self.at
  local high, low = (step.coding and self.varint or self.halves)(self, step, path)
  local bits = step.coding and (step.bits > 32 and 64 or 32) or step.bits
  local value = integer_of(high, low, bits, step.is_signed)
  local index = step.longer and #step.longer - (2 ^ step.bits - 1 - value)
  local function refuse(number, reason)
    problem("ERR_WIRE_OUT_OF_RANGE", path, at, "is " .. integer_text(number, step.is_signed) .. ", which " .. reason)
  end
  if step.bytes_max and self.at - at > step.bytes_max then
    refuse(value, string.format("takes more than %.0f bytes", step.bytes_max))
  end
  if step.is_shortest and step.coding and self.at - at > 1 and self:range(self.at - 1, 1):uint() == 0 then
    refuse(value, "is not in its shortest form")
  end
  if not index or index < 1 then return value end
  if not step.longer[index] then
    problem("ERR_WIRE_OUT_OF_RANGE", path, at, string.format("begins with %.0f, which no number does", value))
  end
  local longer, shorter_max = self:number(step.longer[index], path), 2 ^ step.bits - #step.longer - 1
  for earlier = 1, index - 1 do shorter_max = step.longer[earlier] and 2 ^ step.longer[earlier].bits - 1 or shorter_max end
  if step.is_shortest and as_number(longer) <= shorter_max then refuse(longer, "is not in its shortest form") end
  return longer
end

-- Bytes of the buffer from an offset up to where the walk is.
function Walk:covered(from)
  return self:range(from, self.at - from + (self.bit == 0 and 0 or 1))
end

function Walk:counted()
  self.items = self.items + 1
  return self.items <= items_max
end

-- Adds a value that the bytes of the range are, or that is given.
function Walk:add(tree, field, range, value)
  if not self:counted() then return silent end
  if value == nil then self.item = tree:add(field, range) else self.item = tree:add(field, range, value) end
  return self.item
end

-- A range that holds the bytes. Bytes that begin within a byte get a buffer of their own.
local function byte_aligned(range, bit, bytes, label)
  if bit == 0 then return range end
  return ByteArray.new(bytes, true):tvb(label):range()
end

return {
  byte_aligned = byte_aligned,
  Walk = Walk,
  items_max = items_max,
  new_walk = new_walk,
  problem = problem,
  silent = silent,
  truncated = truncated,
}
