-- Reads and shows the value of each kind of step.
local integers = require("integers")
local as_number, as_wide, integer_text = integers.as_number, integers.as_wide, integers.integer_text
local wide, wide_object = integers.wide, integers.wide_object
local own = require("fields").own
local reading = require("reading")
local byte_aligned = reading.byte_aligned
local Walk, problem, truncated = reading.Walk, reading.problem, reading.truncated
local texts = require("texts")
local is_utf8, shown_text, text_of = texts.is_utf8, texts.shown_text, texts.text_of
local before_terminator = texts.before_terminator

local escapes = { ["\b"] = "\\b", ["\t"] = "\\t", ["\n"] = "\\n", ["\f"] = "\\f", ["\r"] = "\\r" }

local function escaped(character)
  local byte = character:byte()
  return escapes[character] or byte < 32 and string.format("\\u%04x", byte) or character
end

--- A text as JSON writes it.
local function quoted(text)
  return '"' .. text:gsub('[\\"]', "\\%0"):gsub("%c", escaped) .. '"'
end

local function require_range(range, value, refuse, text, noun)
  if range.min and value < range.min then refuse("the smallest " .. (noun or "") .. "is " .. text(range.min)) end
  if range.max and range.max < value then refuse("the largest " .. (noun or "") .. "is " .. text(range.max)) end
end

-- What a size, of bytes or entries, must be.
local function check_size(node, what, size, path, at)
  for _, checks in ipairs(node.checks) do
    if checks[what] then
      require_range(checks[what], size, function(limit)
        local form = what == "length" and "has a length of %.0f bytes, %s" or "has %.0f entries, %s"
        problem("ERR_WIRE_OUT_OF_RANGE", path, at, string.format(form, size, limit))
      end, function(number) return string.format("%.0f", number) end)
    end
  end
end

local function check_value(node, value, text, path, at)
  local function refuse(limit) problem("ERR_WIRE_OUT_OF_RANGE", path, at, "is " .. text(value) .. ", " .. limit) end
  local function same_kind(limit) return node.is_wide and as_wide(limit) or limit end
  for _, checks in ipairs(node.checks) do
    local range = checks.range
    if range then
      range = { min = range.min and same_kind(range.min), max = range.max and same_kind(range.max) }
      require_range(range, value, refuse, text, node.scaling and "raw number ")
    end
    for _, refused in ipairs(checks.refused or {}) do
      if value == same_kind(refused) then refuse("which is not allowed") end
    end
  end
end

local function shown_tag(tag)
  return type(tag) == "string" and quoted(shown_text(tag, is_utf8(tag))) or integer_text(tag)
end

local function unknown(path, at, tag, what)
  problem("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, at, "is " .. shown_tag(tag) .. ", which is no " .. what)
end

-- The date of an instant, what a number counts, or nothing.
local function unit_text(node, value)
  local per_second = ({ s = 1, ms = 1000, us = 1000000, ns = 1000000000 })[node.unit]
  local number = as_number(value)
  local seconds = per_second and math.floor(number / per_second)
  if node.as == "instant" and not node.scaling and seconds and seconds >= 0 and seconds < 253402300800 then
    local rest = string.format("%.0f", number % per_second)
    local digits = #string.format("%.0f", per_second) - 1
    local fraction = digits == 0 and "" or "." .. string.rep("0", digits - #rest) .. rest
    return " " .. node.unit .. " (" .. os.date("!%Y-%m-%d %H:%M:%S", seconds) .. fraction .. " UTC)"
  end
  return node.unit and " " .. node.unit or ""
end

local readers = {}

-- Reads a value, adds it below the tree, and gives it as a text and as it is, where it is a number or a text.
-- A struct gives its fields instead.
local function read_value(walk, node, tree, path)
  if node.orders and not walk.orders then
    walk.orders, walk.lowest_first = node.orders, node.orders.bits == "little"
    local text, value, members = read_value(walk, node, tree, path)
    walk.orders = nil
    return text, value, members
  end
  local limited = node.limited
  if not limited then return readers[node.kind](walk, node, tree, path) end
  local around = walk.open
  local count = (around[limited.name] or 0) + 1
  if count > limited.depth then
    problem("ERR_WIRE_TOO_DEEP", path, walk.at, string.format("is nested more than %.0f deep", limited.depth))
  end
  walk.open = { [limited.name] = count }
  for name, other in pairs(around) do walk.open[name] = walk.open[name] or other end
  local text, value, members = readers[node.kind](walk, node, tree, path)
  walk.open = around
  return text, value, members
end

local zero, safe_min, safe_max = wide(0, 0), wide(-2097152, 1), wide(2097151, 4294967295)

-- Whether programs whose numbers have 53 bits can hold a number that they must hold.
local function check_safe(node, value, text, path, at)
  local least = node.is_signed and safe_min or zero
  if least <= value and value <= safe_max then return end
  local which, limit = "largest", safe_max
  if value < least then which, limit = "smallest", least end
  local form = "is %s, the %s safe integer is %s"
  problem("ERR_WIRE_OUT_OF_RANGE", path, at, form:format(text(value), which, text(limit)))
end

-- The shortest text of 15 to 17 digits that gives the number again.
local function float_text(number)
  for digits = 15, 16 do
    local text = string.format("%." .. digits .. "g", number)
    if tonumber(text) == number then return text end
  end
  return string.format("%.17g", number)
end

-- Shows the physical value of a number, and the raw one below it. Null has only the raw one. Gives the text of the value.
local function add_scaled(walk, node, tree, range, value, is_null)
  local raw = node.is_wide and wide_object(value, node.is_signed) or value
  if is_null then
    return walk:add(tree, node.raw_field, range, raw):set_text(node.label .. ": raw " .. integer_text(value, node.is_signed))
  end
  -- Integers of Lua 5.3 would overflow, so the number becomes a float first.
  local physical = ((as_number(value) + 0.0) * node.scaling.times + node.scaling.plus) / node.scaling.over
  local item = walk:add(tree, node.field, range, physical)
  item:add(node.raw_field, range, raw)
  return item, float_text(physical)
end

-- A flag as 0 or 1, whichever byte stands for true.
local function checked_flag(step, number, path, at)
  local set = step.true_byte or 1
  if number ~= 0 and number ~= set then
    problem("ERR_WIRE_OUT_OF_RANGE", path, at, string.format("is %.0f, a flag is 0 or %.0f", number, set))
  end
  return number == 0 and 0 or 1
end

function readers.number(walk, node, tree, path)
  local at = walk.at
  local value = walk:number(node, path)
  if node.is_wide then value = as_wide(value) end
  local is_null = node.null and as_number(value) == as_number(node.null)
  local item, physical
  if node.scaling then item, physical = add_scaled(walk, node, tree, walk:covered(at), value, is_null)
  else item = walk:add(tree, node.field, walk:covered(at), node.is_wide and wide_object(value, node.is_signed) or value) end
  local function text(number) return integer_text(number, node.is_signed) end
  if is_null then
    item:append_text(" (null)")
  elseif node.value == "boolean" then
    value = checked_flag(node, value, path, at)
  elseif node.value == "name" then
    local name = node.names[as_number(value)]
    if not name and not node.keeps_unknown then unknown(path, at, value, node.type_name) end
    return name or text(value), value
  else
    item:append_text(unit_text(node, value))
    if node.value == "number" and node.is_wide then check_safe(node, value, text, path, at) end
    check_value(node, value, text, path, at)
  end
  return physical or text(value), value
end

function readers.float(walk, node, tree, path)
  local bit = walk.bit
  local bytes, range = walk:take(node.bits / 8, path)
  range = byte_aligned(range, bit, bytes, path)
  if not walk:counted() then return end
  walk.item = node.is_little and tree:add_le(node.field, range) or tree:add(node.field, range)
  if node.unit then walk.item:append_text(" " .. node.unit) end
end

local size_form, count_form = "has a length of %.0f bytes, the smallest is %d", "has %.0f entries, the smallest is %d"

-- What a number on the wire counts. Neither of the two may be negative.
local function counted_by(number, scale, path, at, form)
  local more = scale.more or 0
  local count, least = number * (scale.times or 1) - more, math.max(0, -more)
  if count < least then problem("ERR_WIRE_OUT_OF_RANGE", path, at, form:format(count, least)) end
  return count
end

-- The number of bytes or entries that a length prefix or an earlier field gives; nil for null.
local function declared_size(walk, extent, path, at, form)
  local number
  if extent.kind == "part" then
    walk.values[extent.part].is_used = true
    number = as_number(walk.values[extent.part].value)
  else number = as_number(walk:number(extent.number, path)) end
  if extent.null and number == extent.null then return nil end
  return counted_by(number, extent, path, at, form)
end

-- The size of a value and that of its terminator; nil for null.
local function read_size(walk, extent, path, at, encoding)
  if extent.kind == "fixed" then return extent.count, 0 end
  if extent.kind == "end" then return math.max(0, walk.last - walk.at - extent.before), 0 end
  if extent.kind ~= "stop" then return declared_size(walk, extent, path, at, size_form), 0 end
  local rest = walk:range(walk.at, walk.last - walk.at):raw()
  local size, unit = before_terminator(rest, extent.byte, encoding)
  if not size then truncated(path, walk.at, walk.last, #rest - #rest % unit + unit) end
  return size, unit
end

local function without_fill(bytes, fill)
  local length = #bytes
  while length > 0 and bytes:byte(length) == fill do length = length - 1 end
  return bytes:sub(1, length)
end

function readers.bytes(walk, node, tree, path)
  local at = walk.at
  local size, terminator = read_size(walk, node.extent, path, at, node.encoding)
  if not size then
    walk:add(tree, node.field, walk:range(walk.at, 0)):append_text(" (null)")
    return
  end
  local bit = walk.bit
  local bytes, range = walk:take(size, path, at)
  if node.ends_at_zero and not node.is_tag then bytes = bytes:sub(1, before_terminator(bytes, 0, node.encoding) or #bytes)
  elseif node.fill then bytes = without_fill(bytes, node.fill) end
  local text = node.form == "utf8" and text_of(node, bytes)
  if node.form == "utf8" then
    walk:add(tree, node.field, walk:covered(at), shown_text(text or bytes, text))
    if not text and not node.is_tag and node.encoding ~= "utf-8-escaped" then
      local code = node.encoding and "ERR_WIRE_INVALID_TEXT" or "ERR_WIRE_INVALID_UTF8"
      problem(code, path, at, "is not valid " .. (node.encoding or "UTF-8"))
    end
  else
    if node.fill and bit == 0 then range = range:range(0, #bytes) end
    local item = walk:add(tree, node.field, byte_aligned(range, bit, bytes, path))
    if node.extent.kind ~= "fixed" then item:append_text(string.format(" (%.0f bytes)", size)) end
  end
  walk.at = walk.at + terminator
  check_size(node, "length", #bytes, path, at)
  if node.form ~= "utf8" then return nil, bytes end
  text = text or bytes
  check_value(node, text, quoted, path, at)
  return text, text
end

-- Below an item of its own, which covers in the end what was read below it.
local function nested(walk, node, tree, read)
  local at = walk.at
  local item = walk:add(tree, node.field, walk:range(at, 0))
  read(item)
  item:set_len(walk.at - at)
end

-- Reads the fields of a type, and gives them. The type sees the fields around it, unless it has one of that name.
local function apart(walk, read)
  local around = walk.values
  local values = setmetatable({}, { __index = around })
  walk.values = values
  read()
  walk.values = around
  return values
end

function readers.sequence(walk, node, tree, path)
  local members
  nested(walk, node, tree, function(item)
    members = apart(walk, function() walk:parts(node.parts, item, path) end)
  end)
  return nil, nil, members
end

-- The earlier field that decides, or the field of its struct.
local function decider(walk, by)
  local found = walk.values[by.part]
  for _, name in ipairs(by.path or {}) do found = found.members[name] end
  return found
end

local function is_within(ranges, value)
  for _, range in ipairs(ranges or {}) do
    if range.min <= as_number(value) and as_number(value) <= range.max then return true end
  end
  return false
end

-- The case of a value that an earlier number selects.
local function read_selected(walk, node, tree, path)
  local selected = decider(walk, node.by)
  local case = node.cases[as_number(selected.value)] or node.cases[selected.text]
  for _, one in ipairs(node.ranged) do case = case or is_within(one.ranges, selected.value) and one.node end
  case = case or node.otherwise
  if not case then
    local name = node.by.part .. (node.by.path and "." .. table.concat(node.by.path, ".") or "")
    local text = "has no type if " .. name .. " is " .. shown_tag(selected.value)
    problem("ERR_WIRE_UNKNOWN_DISCRIMINATOR", path, walk.at, text)
  end
  return read_value(walk, case, tree, path)
end

function readers.choice(walk, node, tree, path)
  if node.by.part then return read_selected(walk, node, tree, path) end
  local at = walk.at
  local tag = walk:number(node.by.tag, path)
  local item = walk:add(tree, node.field, walk:covered(at), tag)
  local case = node.cases[tag]
  local function read_case() apart(walk, function() walk:parts(case.parts, item, path) end) end
  local function read()
    if not case and not node.keeps_unknown then unknown(path, at, tag, node.type_name) end
    local note = ""
    if case and not node.keeps_invalid then return read_case() end
    if case then
      local from, last, values, open = walk.at, walk.last, walk.values, walk.open
      local ok, found = pcall(read_case)
      if ok and walk.at == last then return end
      if not ok and not (type(found) == "table" and found.code) then error(found, 0) end
      walk.at, walk.bit, walk.last, walk.values, walk.open, walk.orders = from, 0, last, values, open, nil
      note = " (invalid, kept as bytes: " .. (ok and "bytes follow the last field" or found.text) .. ")"
    end
    local _, range = walk:take(walk.last - walk.at, path)
    walk:add(item, node.unknown, range):append_text(note)
  end
  -- Decoders report a missing size at the tag, unless it is a varint.
  if node.size and not node.size.number.coding then walk:need(node.size.number.bits / 8, path, at) end
  if node.size then walk:within((read_size(walk, node.size, path, at)), path, at, read) else read() end
  item:set_len(walk.at - at)
end

-- Shows a count, and does not believe it before it is known that the rest can hold so many entries.
local function read_count(walk, node, item, path)
  local at, extent = walk.at, node.extent
  if extent.kind == "stop" or extent.kind == "end" then return nil end
  local count = extent.count or declared_size(walk, extent, path, at, count_form)
  if not count then return 0, item:append_text(": null") end
  if extent.kind == "prefix" then walk:add(item, node.count, walk:covered(at), count) end
  item:append_text(count == 1 and ": 1 entry" or string.format(": %.0f entries", count))
  check_size(node, "count", count, path, at)
  local most = math.floor((walk.last - walk.at) * 8 / node.least)
  if count > most then
    local text = string.format("has %.0f entries, the rest of the frame holds at most %.0f", count, most)
    problem("ERR_WIRE_TRUNCATED", path, at, text)
  end
  return count
end

-- Whether another entry follows in a list that has no count.
local function goes_on(walk, extent, path, at)
  if extent.kind == "end" then return walk.at < walk.last - extent.before end
  if walk.at >= walk.last then truncated(path, at, walk.last, walk.at - at + 1) end
  if walk:range(walk.at, 1):uint() ~= extent.byte then return true end
  walk.at = walk.at + 1
  return false
end

function readers.list(walk, node, tree, path)
  nested(walk, node, tree, function(item)
    local at, index = walk.at, 0
    local keys, is_repeated = {}, false
    local count = read_count(walk, node, item, path)
    while count and index < count or not count and goes_on(walk, node.extent, path, at) do
      local place, from, bit = string.format("%s[%.0f]", path, index), walk.at, walk.bit
      if node.key then
        local key = read_value(walk, node.key, item, place)
        is_repeated, keys[key] = is_repeated or keys[key], true
        place = path .. "[" .. quoted(key) .. "]"
      end
      read_value(walk, node.item, item, place)
      if node.extent.kind ~= "fixed" and walk.at == from and walk.bit == bit then
        problem("ERR_WIRE_OUT_OF_RANGE", place, from, "has a length of 0 bytes, the smallest is 1")
      end
      index = index + 1
    end
    if not count then check_size(node, "count", index, path, at) end
    if is_repeated then problem("ERR_WIRE_INVALID_VALUE", path, at, "has a repeated key") end
  end)
end

-- Whether a value is there that no flag of its own speaks of, but an earlier number or the bytes that are left.
local function is_selected(walk, by)
  if by.rest then return walk.at < walk.last end
  local found = decider(walk, by)
  if not by.is then return found ~= nil and (as_number(found.value) or 0) ~= 0 end
  for _, one in ipairs(by.is) do
    if one == as_number(found.value) or one == found.text then return not by.is_not end
  end
  return is_within(by.ranges, found.value) ~= (by.is_not == true)
end

function readers.optional(walk, node, tree, path)
  local at = walk.at
  if not node.presence then
    if is_selected(walk, node.by) then return read_value(walk, node.inner, tree, path) end
    return
  end
  local flag = walk:number(node.by.number, path)
  walk:add(tree, node.presence, walk:covered(at), flag)
  if checked_flag(node.by.number, flag, path, at) == 1 then return read_value(walk, node.inner, tree, path) end
end

-- Reads what fills a scope. If zeros are missing at its end, it is shown from a buffer of its own that has them.
local function read_filled(walk, full_size, path, read)
  local at, last, tvb, start = walk.at, walk.last, walk.tvb, walk.start
  if not full_size or last - at >= full_size then return read() end
  local bytes = walk:bytes(at, 0, last - at) .. string.rep("\0", full_size - (last - at))
  walk.tvb, walk.start, walk.last = ByteArray.new(bytes, true):tvb(path), -at, at + full_size
  local ok, found = pcall(read)
  walk.tvb, walk.start, walk.at, walk.last = tvb, start, last, last
  if not ok then error(found, 0) end
end

function readers.scope(walk, node, tree, path)
  local at = walk.at
  local size = read_size(walk, node.extent, path, at)
  if not size then return end
  check_size(node, "length", size, path, at)
  walk:within(size, path, at, function()
    read_filled(walk, node.full_size, path, function() read_value(walk, node.inner, tree, path) end)
  end)
end

function readers.padding(walk, node, tree, path)
  if node.to == 1 then
    -- The rest of a byte that has been begun cannot be missing.
    if walk.bit == 0 then return end
    walk:add(tree, node.field, walk:range(walk.at, 1))
    walk.at, walk.bit = walk.at + 1, 0
    return
  end
  local size = -walk.at % node.to
  local _, range = walk:take(size, path)
  if size > 0 then walk:add(tree, node.field, range) end
end

-- Ends the reading up to the next end that is known, without a fault of the frame.
local unread = {}

readers["function"] = function(walk, node, tree)
  local item = walk:add(tree, node.field, walk:range(walk.at, walk.last - walk.at))
  item:append_text(" (from here on written by the function " .. node.name .. ", which Wireshark does not have)")
  walk.at, walk.bit = walk.last, 0
  error(unread, 0)
end

function readers.held(walk, node, tree, path)
  walk:nested_message(node, tree, path)
end

-- Bits that fill the last byte, and bytes after the last field. After a message some versions allow them.
function Walk:finish(tree, path, is_strict)
  local at = self.at
  local form = string.format("ends at byte %%.0f, the bytes go on to %.0f", self.last)
  if self.bit > 0 then
    local rest = self:range(at, 1):uint()
    if self.lowest_first then rest = math.floor(rest / 2 ^ self.bit) else rest = rest % 2 ^ (8 - self.bit) end
    if is_strict and rest ~= 0 then problem("ERR_WIRE_TRAILING_BYTES", path, at, form:format(at)) end
    self.at, self.bit = at + 1, 0
  end
  if self.at == self.last then return end
  self:add(tree, own.trailing, self:range(self.at, self.last - self.at))
  if is_strict then problem("ERR_WIRE_TRAILING_BYTES", path, self.at, form:format(self.at)) end
  self.at = self.last
end

-- Reads what has an end of its own: so many bytes from here on. "at" is the offset of its length prefix. What reads the
-- end of a message itself leaves nothing after it.
function Walk:within(size, path, at, read)
  -- The fields before a trailer can begin in the last byte of the header.
  if self.at + size > self.last then truncated(path, at, self.last, self.at + size - at) end
  local last, values, open = self.last, self.values, self.open
  self.last = self.at + size
  local ok, found = pcall(read)
  if not ok and found ~= unread then error(found, 0) end
  self:finish(self.owner, path, true)
  self.last, self.values, self.open = last, values, open
end

local function check_constant(role, text, value, path, at)
  local expected = role.value
  if type(expected) == "boolean" then expected = expected and 1 or 0 end
  if text == expected or value == expected then return end
  if type(expected) ~= "string" and as_wide(value) == as_wide(expected) then return end
  local shown = type(expected) == "string" and shown_text(expected, is_utf8(expected)) or integer_text(expected)
  text = text or shown_text(value, is_utf8(value))
  problem("ERR_WIRE_INVALID_VALUE", path, at, string.format("is %s, expected %s", text, shown))
end

-- A length or flag that nothing has used must be what encoders write. Otherwise the bytes that it counts are misread.
function Walk:require_used(fields)
  for _, field in ipairs(fields or {}) do
    local found = self.values[field.name]
    local number = found and not found.is_used and as_number(found.value)
    if number and number ~= field.idle and number ~= field.empty then
      local text = found.is_flag and "is true, expected false, because it announces nothing"
        or string.format("is %s, expected %.0f, because it counts nothing", found.text, field.idle)
      problem("ERR_WIRE_INVALID_VALUE", found.path, found.at, text)
    end
  end
end

-- Reads a part with a name; gives its value, and keeps it for the parts that use it.
function Walk:part(part, tree, path)
  local at, bit = self.at, self.bit
  local text, value, members = read_value(self, part.node, tree, path)
  local is_flag = part.node.value == "boolean"
  self.values[part.name] = { text = text, value = value, members = members, path = path, at = at, is_flag = is_flag }
  if part.role and part.role.kind == "constant" then check_constant(part.role, text, value, path, at) end
  if part.role and part.role.kind == "check" then
    self.item:append_text(" (by the function " .. part.role.name .. ", not checked here)")
  end
  self:require_used(part.unused)
  if part.matches and value ~= nil and self.bit == bit then
    self.matched[part.name] = { key = self:bytes(at, bit, self.at - at), text = text }
  end
  return value
end

-- Whether nothing may follow the last part here. Some versions let messages grow.
function Walk:is_strict()
  return self.values ~= self.own_values or self.version.trailing == "refuse"
end

-- The bytes that follow a number which says how many do. Of a frame in a stream that may be all that is asked for.
function Walk:length_of(role, value, path, at)
  local size = counted_by(as_number(value), role, path, at, size_form)
  if self.is_measuring and self.values == self.own_values then error({ frame_bytes = self.at + size }, 0) end
  return size
end

-- The parts of a message, struct or case. After a length the others have an end of their own.
function Walk:parts(parts, tree, path, first)
  for index = first or 1, #parts do
    local part, at = parts[index], self.at
    if not part.name then
      self:unnamed(part.node, tree, path)
    else
      local part_path = path .. "." .. part.name
      local value = self:part(part, tree, part_path)
      if part.role and part.role.kind == "length" then
        local size = self:length_of(part.role, value, part_path, at)
        return self:within(size, part_path, at, function()
          self:parts(parts, tree, path, index + 1)
          self:finish(tree, path, self:is_strict())
        end)
      end
    end
  end
end

function Walk:unnamed(node, tree, path)
  local function read() self:parts(node.parts, tree, path) end
  if not node.extent then return read() end
  local at = self.at
  local size = read_size(self, node.extent, path, at)
  self:within(size, path, at, function()
    read_filled(self, node.full_size, path, read)
    self:finish(tree, path, self:is_strict())
  end)
end

return {
  apart = apart,
  read_value = read_value,
  unknown = unknown,
  unread = unread,
}
