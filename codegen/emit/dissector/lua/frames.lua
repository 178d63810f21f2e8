-- Reads and shows a frame: the header, the message and its problems.
local schema = require("schema")
local integers = require("integers")
local as_number, unsigned = integers.as_number, integers.unsigned
local registry = require("fields")
local experts, own = registry.experts, registry.own
local versions = require("families").versions
local reading = require("reading")
local Walk, items_max, new_walk, problem = reading.Walk, reading.items_max, reading.new_walk, reading.problem
local silent = reading.silent
local value_readers = require("values")
local apart, read_value = value_readers.apart, value_readers.read_value
local unknown, unread = value_readers.unknown, value_readers.unread
local texts = require("texts")
local is_utf8, shown_text = texts.is_utf8, texts.shown_text
local direction = require("direction")
local family_of, link = direction.family_of, direction.link

-- Reads a tag, and returns its message.
local function read_tag(walk, tree, choice, path)
  local at = walk.at
  local text, tag = read_value(walk, choice.tag, tree, path)
  tag = type(tag) == "table" and as_number(tag) or tag
  local message = choice.messages[tag] or not choice.refused[tag] and choice.other
  walk.values[choice.name] = { text = text, value = tag }
  if not message then unknown(path, at, tag, "message of family " .. walk.family.name) end
  walk.item:append_text(" (" .. message.name .. ")")
  return message
end

-- The fields of a message up to the end of the walk, in an item of its own: its name is known even where it goes wrong.
local function read_message(walk, tree, message, path)
  local outer = walk.matched
  walk.matched = {}
  walk.names[#walk.names + 1] = message.name
  local at = walk.at
  local item = walk:add(tree, message.field, walk:range(at, walk.last - at))
  walk.owner = item
  item:add(own.message, message.name):set_generated()
  walk:require_used(message.unused)
  walk:parts(message.parts, item, path)
  walk:finish(item, path, walk.version.trailing == "refuse")
  for _, part in ipairs(message.roles) do
    local value = walk.matched[part.flow.match]
    if value and value.text and #value.text <= 40 then walk.names[#walk.names] = message.name .. " " .. value.text end
  end
  if walk.pinfo then link(walk.pinfo, item, message, walk.matched) end
  walk.matched = outer
end

-- A message inside of another one; it holds none itself.
function Walk:nested_message(node, tree, path)
  local item = self:add(tree, node.field, self:range(self.at, self.last - self.at))
  apart(self, function()
    local message = read_tag(self, item, self.family.held, path .. ".tag")
    read_message(self, item, message, path .. "." .. message.name)
  end)
end

local function hex(text)
  return (text:gsub(".", function(byte) return string.format("%02x ", byte:byte()) end):gsub(" $", ""))
end

local header = {}

-- Bytes that open every frame.
function header.magic(walk, part, tree)
  local magic = part.role.value
  local bytes, range = walk:take(#magic, "frame.signature")
  walk:add(tree, own.signature, range, shown_text(bytes, is_utf8(bytes)))
  if bytes ~= magic then
    local text = "is " .. hex(bytes) .. ", expected " .. hex(magic)
    problem("ERR_WIRE_BAD_SIGNATURE", "frame.signature", 0, text)
  end
end

-- The frame of the version that has the number; the bytes before it are the same in all.
function header.version(walk, part, tree, index)
  local at = walk.at
  local number = walk:number(part.step, "frame.version")
  walk:add(tree, own.version, walk:covered(at), number)
  walk.version_read = number
  local known = {}
  for place, version in ipairs(versions) do
    local family = version.families[walk.family_index]
    known[place] = family.header[index].role.value
    if known[place] == number then
      walk.version, walk.family = version, family
      return
    end
  end
  local text = string.format("is %.0f, expected %s", number, table.concat(known, ", "))
  problem("ERR_WIRE_UNSUPPORTED_VERSION", "frame.version", at, text)
end

-- Looks ahead to the version<T> of a header. The frame is then read from its start, with that field as a constant.
local function choose_version(walk, place)
  walk:need(place.offset + place.size, "frame.version", 0)
  local word = unsigned(walk:range(place.offset, place.size):raw(), place.is_little)
  local number = math.floor(word / 2 ^ place.shift) % 2 ^ place.bits
  walk.version_read = number
  for index, known in ipairs(place.numbers) do
    if known == number then
      walk.version, walk.family = versions[index], versions[index].families[walk.family_index]
      return
    end
  end
  local text = string.format("is %.0f, expected %s", number, table.concat(place.numbers, ", "))
  problem("ERR_WIRE_UNSUPPORTED_VERSION", "frame.version", place.offset, text)
end

-- Reads the header, then what "read" reads. After a length the rest has an end of its own.
local function read_header(walk, tree, read, first)
  if schema.version_place and not first then choose_version(walk, schema.version_place) end
  for index = first or 1, #walk.family.header do
    local part, at = walk.family.header[index], walk.at
    local role = part.role and part.role.kind
    if header[role] then header[role](walk, part, tree, index)
    elseif not part.name then walk:unnamed(part.node, tree, "frame")
    else
      local path = "frame." .. part.name
      local value = walk:part(part, tree, path)
      if role == "length" then
        return walk:within(walk:length_of(part.role, value, path, at), path, at, function()
          read_header(walk, tree, read, index + 1)
        end)
      end
    end
  end
  read()
end

local function read_frame(walk, tree)
  read_header(walk, tree, function()
    local choice, message = walk.family.choice, walk.family.message
    if choice then message = read_tag(walk, tree, choice, "frame." .. choice.name) end
    walk.message = message.name
    read_message(walk, tree, message, message.name)
  end)
  -- Bytes after those that the frame's length counts.
  walk:finish(tree, walk.message, walk.version.trailing == "refuse")
end

-- Says what is wrong and where, and what was not read because of it.
local function show_problem(walk, root, found)
  local is_known = type(found) == "table"
  local is_truncated = is_known and found.code == "ERR_WIRE_TRUNCATED"
  local last = walk.frame_bytes
  local stop = math.min(is_truncated and found.offset or walk.at, last)
  if stop < last then root:add(own.unread, walk:range(stop, last - stop)) end
  if not is_known then
    root:add_proto_expert_info(experts.failed, tostring(found))
    return
  end
  local text = string.format("%s (byte %.0f, %s)", found.text, found.offset, found.code)
  local place = walk.item
  if is_truncated then place = walk.owner ~= silent and walk.owner or root end
  place:add_proto_expert_info(experts[found.code], text)
  root:add(own.error_code, found.code):set_generated()
  root:add(own.error_path, found.path):set_generated()
  root:add(own.error_offset, found.offset):set_generated()
end

-- Several messages share a packet: the first one takes the column, the others are added.
local function show_in_columns(pinfo, text)
  local columns = pinfo.cols
  if tostring(columns.protocol) == schema.name:upper() then
    columns.info:append(", " .. text)
  else
    columns.protocol:set(schema.name:upper())
    columns.info:set(text)
  end
end

-- Names in a line, the first of them where there are many.
local function list_text(names)
  if #names == 0 then return "no message" end
  local more = #names > 10 and string.format(" and %d more", #names - 10) or ""
  return table.concat(names, ", ", 1, math.min(#names, 10)) .. more
end

-- Reads a frame of the protocol and shows it in the tree. Whatever its bytes are, this raises no error.
local function dissect_frame(tvb, pinfo, root, start, length, family)
  local walk = new_walk(tvb, start, length, family or family_of(pinfo))
  walk.pinfo, walk.frame_bytes = pinfo, length
  walk.item, walk.owner = root, root
  root:add(own.family, walk.family.name):set_generated()
  local ok, found = pcall(read_frame, walk, root)
  local what = list_text(walk.names)
  if not ok and found ~= unread then
    show_problem(walk, root, found)
    what = what .. " (malformed)"
  end
  if walk.items > items_max then what = what .. " (shown in part)" end
  local version = walk.version_read and string.format(", version %.0f", walk.version_read) or ""
  root:set_text(schema.name:upper() .. ": " .. what .. version .. ", family " .. walk.family.name)
  show_in_columns(pinfo, what)
end

return {
  dissect_frame = dissect_frame,
  read_frame = read_frame,
  read_header = read_header,
  show_in_columns = show_in_columns,
}
