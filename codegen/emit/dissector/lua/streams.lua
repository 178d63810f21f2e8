-- Cuts streams into frames, and selects the dissector by port, by "Decode As" or by the bytes.
local schema = require("schema")
local unsigned = require("integers").unsigned
local registry = require("fields")
local experts, fields, own, proto = registry.experts, registry.fields, registry.own, registry.proto
local reading = require("reading")
local new_walk, silent = reading.new_walk, reading.silent
local direction = require("direction")
local conversation_of, ends_of, family_of = direction.conversation_of, direction.ends_of, direction.family_of
local framings, guesses, preferences = direction.framings, direction.guesses, direction.preferences
local servers = direction.servers
local frames = require("frames")
local dissect_frame, read_frame, read_header = frames.dissect_frame, frames.read_frame, frames.read_header
local show_in_columns = frames.show_in_columns
local zmtp = require("zmtp")
local dissect_zmtp, frame_bytes_max, measure_zmtp = zmtp.dissect_zmtp, zmtp.frame_bytes_max, zmtp.measure_zmtp
local lines = require("lines")
local family_at = require("openings").family_at

-- Shows a frame whose end the framing has given. "offset" is its place in the buffer that Wireshark has given.
local function dissect_whole(frame, start, length, pinfo, item, offset)
  local function measure() return length > 0 and length or nil end
  dissect_frame(frame, pinfo, item, start, length, family_at(frame, start, length, measure, pinfo, offset))
end

-- Frames with their length in some bytes before them.
local function length_framing(size)
  return {
    measure = function(tvb, offset, available)
      if available < size then return 0 end
      local length = unsigned(tvb:range(offset, size):raw(), schema.is_little)
      if length > frame_bytes_max then return nil end
      return size + length
    end,
    dissect = function(tvb, pinfo, tree, offset, length)
      local item = tree:add(proto, tvb:range(offset, length))
      dissect_whole(tvb, offset + size, length - size, pinfo, item, offset)
    end,
    headers = { size },
  }
end

-- Frames that say themselves how long they are. One without such a length ends where it has been read.
local own_framing = {
  measure = function(tvb, offset, available, family)
    local walk = new_walk(tvb, offset, available, family)
    walk.is_measuring = true
    local ok, found = pcall(read_frame, walk, silent)
    if ok then return available end
    if found.code == "ERR_WIRE_TRUNCATED" then return 0 end
    if found.code == "ERR_WIRE_TRAILING_BYTES" and walk.last == available and walk.at > 0 then return walk.at end
    return found.frame_bytes and found.frame_bytes <= frame_bytes_max and found.frame_bytes or nil
  end,
  dissect = function(tvb, pinfo, tree, offset, length, family)
    dissect_frame(tvb, pinfo, tree:add(proto, tvb:range(offset, length)), offset, length, family)
  end,
  headers = { 0 },
}

-- Frames on the line of the schema. A frame that has been escaped gets a buffer of its own.
local line_framing = {
  measure = lines.measure_line,
  dissect = function(tvb, pinfo, tree, offset, length)
    local size = length - #lines.delimiter
    if size == 0 and schema.line.kind ~= "delimiter" then return end
    local item = tree:add(proto, tvb:range(offset, length))
    local bytes = tvb:range(offset, length):raw():sub(1, size)
    local frame, wrong = lines.unescape(bytes)
    if not frame then
      item:add_proto_expert_info(experts.framing, wrong)
      item:add(own.unread, tvb:range(offset, size))
      show_in_columns(pinfo, "no frame")
    elseif frame == bytes or frame == "" then
      dissect_whole(tvb, offset, #frame, pinfo, item, offset)
    else
      dissect_whole(ByteArray.new(frame, true):tvb("Frame without escaping"), 0, #frame, pinfo, item, offset)
    end
  end,
}

local streams = {
  [framings.zmtp] = { measure = measure_zmtp, dissect = dissect_zmtp, headers = { 2, 9 } },
  [framings.u16] = length_framing(2),
  [framings.u32] = length_framing(4),
  [framings.own] = own_framing,
  [framings.line] = line_framing,
}

-- Where the next frame begins that has the bytes that open every frame.
local function next_frame(stream, tvb, offset, available, pinfo)
  if #schema.magic == 0 then return nil end
  local bytes = tvb:range(offset, available):raw()
  local found = bytes:find(schema.magic, 1, true)
  while found do
    for _, header in ipairs(stream.headers) do
      local start = found - 1 - header
      local total = start > 0 and stream.measure(tvb, offset + start, available - start, family_of(pinfo))
      if total and total > header + #schema.magic then return offset + start end
    end
    found = bytes:find(schema.magic, found + 1, true)
  end
end

local function show_lost(tvb, pinfo, tree, offset, length)
  local item = tree:add(proto, tvb:range(offset, length))
  item:set_text(string.format("%s: %.0f bytes that are no frame", schema.name:upper(), length))
  local text = "No frame begins here: the capture begins in the middle of one, or this is another protocol"
  item:add_proto_expert_info(experts.lost, text)
  item:add(own.unread, tvb:range(offset, length))
  show_in_columns(pinfo, "no frame")
end

-- The end of a frame will not come: the capture or Wireshark's settings leave it out.
local function show_cut(tvb, pinfo, tree, offset, length)
  local item = tree:add(proto, tvb:range(offset, length))
  item:add_proto_expert_info(experts.cut, "The end of this frame was not captured, or TCP streams are not put together")
  item:add(own.unread, tvb:range(offset, length))
  show_in_columns(pinfo, "part of a frame")
end

-- Asks Wireshark for the rest of a frame; false where it cannot be had.
local function wait_for(pinfo, offset, missing)
  if pinfo.can_desegment <= 0 then return false end
  pinfo.desegment_offset = offset
  pinfo.desegment_len = missing > 0 and missing or DESEGMENT_ONE_MORE_SEGMENT
  return true
end

local function dissect_stream(stream, tvb, pinfo, tree)
  local offset, length = 0, tvb:len()
  while offset < length do
    local available = length - offset
    local function measure(family) return stream.measure(tvb, offset, available, family) end
    -- With its own framing, the family of a frame decides where it ends.
    local family = stream == own_framing and family_at(tvb, offset, available, measure, pinfo, offset)
    local total = family == nil and 0 or measure(family)
    if total and total > 0 and total <= available then
      stream.dissect(tvb, pinfo, tree, offset, total, family)
      offset = offset + total
    elseif total then
      if not wait_for(pinfo, offset, total - available) then show_cut(tvb, pinfo, tree, offset, available) end
      return length
    else
      local found = next_frame(stream, tvb, offset, available, pinfo) or length
      show_lost(tvb, pinfo, tree, offset, found - offset)
      offset = found
    end
  end
  return length
end

function proto.dissector(tvb, pinfo, tree)
  local guessed = guesses[conversation_of(pinfo)]
  if guessed and pinfo.number < guessed then return 0 end
  local stream = streams[preferences.framing]
  if stream then return dissect_stream(stream, tvb, pinfo, tree) end
  local item = tree:add(proto, tvb:range(0, tvb:len()))
  dissect_frame(tvb, pinfo, item, 0, tvb:len())
  return tvb:len()
end

-- Whether the protocol is in the bytes, for ports that nobody has named. A greeting says nothing of what ZMTP carries.
local function is_ours(tvb, at, pinfo)
  local length = tvb:len() - at
  if length <= #schema.magic or tvb:range(at, #schema.magic):raw() ~= schema.magic then return false end
  local walk = new_walk(tvb, at, length, family_of(pinfo))
  walk.is_measuring = true
  local ok, found = pcall(read_header, walk, silent, function() end)
  return ok and walk.at < length or type(found) == "table" and found.frame_bytes ~= nil
end

-- Remembers which end is the server, should the conversation turn out to be ours.
local function notice_handshake(tvb, pinfo)
  local role = tvb:range():raw():match("\5READY.-\11[Ss]ocket%-[Tt]ype\0\0\0\6(%u+)")
  local source, destination = ends_of(pinfo)
  if role == "SERVER" then servers[conversation_of(pinfo)] = source end
  if role == "CLIENT" then servers[conversation_of(pinfo)] = destination end
end

-- From here on a conversation is ours. What came before in it was not put together and stays as it was.
local function claim_conversation(tvb, pinfo, tree)
  local conversation = conversation_of(pinfo)
  guesses[conversation] = guesses[conversation] or pinfo.number
  pinfo.conversation = proto
  proto.dissector(tvb, pinfo, tree)
  return true
end

-- Whether the first message among what ZMTP itself has to say is one of ours.
local function guess_stream(tvb, pinfo, tree)
  if preferences.framing == framings.own and is_ours(tvb, 0, pinfo) then return claim_conversation(tvb, pinfo, tree) end
  if preferences.framing ~= framings.zmtp then return false end
  local at, length = 0, tvb:len()
  while at < length do
    local total = measure_zmtp(tvb, at, length - at)
    if not total or total == 0 then return false end
    local first = tvb:range(at, 1):uint()
    if first < 4 then
      if not is_ours(tvb, at + (first % 4 < 2 and 2 or 9), pinfo) then return false end
      return claim_conversation(tvb, pinfo, tree)
    end
    if first < 8 then notice_handshake(tvb, pinfo) end
    at = at + total
  end
  return false
end

local function guess_datagram(tvb, pinfo, tree)
  if preferences.framing ~= framings.datagram or not is_ours(tvb, 0, pinfo) then return false end
  return claim_conversation(tvb, pinfo, tree)
end

-- Wireshark takes fields and messages of experts once.
proto.fields = fields
local expert_list = {}
for _, entry in pairs(experts) do expert_list[#expert_list + 1] = entry end
proto.experts = expert_list

local tables = { tcp = DissectorTable.get("tcp.port"), udp = DissectorTable.get("udp.port") }
for _, ports in pairs(tables) do ports:add_for_decode_as(proto) end

local registered
local function register_ports()
  if registered then registered.ports:remove(registered.range, proto) end
  registered = nil
  if preferences.ports == "" then return end
  local transport = preferences.framing == framings.datagram and "udp" or "tcp"
  registered = { ports = tables[transport], range = preferences.ports }
  registered.ports:add(registered.range, proto)
end

function proto.prefs_changed()
  register_ports()
end

if #schema.magic > 0 then
  proto:register_heuristic("tcp", guess_stream)
  proto:register_heuristic("udp", guess_datagram)
end
