-- Chooses the family of each frame in a stream, because a direction can begin with frames of other families.
local schema = require("schema")
local versions = require("families").versions
local reading = require("reading")
local new_walk, silent = reading.new_walk, reading.silent
local unread = require("values").unread
local direction = require("direction")
local ends_of, family_of = direction.ends_of, direction.family_of
local found_openings, next_openings = direction.found_openings, direction.next_openings
local read_frame = require("frames").read_frame

-- As in hawser decode: other bytes often look like the header of a huge frame, or like a whole frame of a few bytes.
local awaited_bytes_max, tiny_bytes_max = 128 * 1024, 4

local indexes = {}
for index, family in ipairs(versions[1].families) do indexes[family.name] = index end

local function is_valid(tvb, start, length, family)
  local ok, found = pcall(read_frame, new_walk(tvb, start, length, family), silent)
  return ok or found == unread
end

-- The place of the first of the names that reads the bytes, and the frame's size. Otherwise nil, and whether more bytes
-- can change that.
local function search(names, first, usual, tvb, start, length, measure)
  local function look(family)
    local size = measure(family)
    if not size or size > 0 and size <= length then return size and is_valid(tvb, start, size, family) and size end
    return false, size <= awaited_bytes_max
  end
  local is_usual, is_open = look(usual), false
  for place = first, #names do
    local size, is_unfinished = look(indexes[names[place]])
    if size and (size > tiny_bytes_max or not is_usual) then return place, size end
    is_open = is_open or is_unfinished
  end
  return nil, nil, is_open and not is_usual
end

-- Wireshark can give two buffers for one packet, and cuts their ends anew in later passes. So the bytes must agree too.
local function family_found(tvb, start, length, pinfo, offset)
  for _, found in ipairs(found_openings[pinfo.number] or {}) do
    local size = #found.bytes
    local fits = found.offset == offset and size <= length
    if fits and tvb:range(start, size):raw() == found.bytes then return found.family end
  end
end

-- The family of the frame that begins the bytes, or nil if more bytes must decide. "measure" gives the size of that frame
-- in a family. "offset" is its place in the buffer that Wireshark has given.
local function family_at(tvb, start, length, measure, pinfo, offset)
  local usual = family_of(pinfo)
  local names = schema.openings and schema.openings[versions[1].families[usual].name]
  if not names then return usual end
  if pinfo.visited then return family_found(tvb, start, length, pinfo, offset) or usual end
  local way = table.concat({ ends_of(pinfo) }, " ")
  local first = next_openings[way] or 1
  if first > #names then return usual end
  local place, size, is_open = search(names, first, usual, tvb, start, length, measure)
  if is_open then return nil end
  next_openings[way] = (place or #names) + 1
  if not place then return usual end
  local found = found_openings[pinfo.number] or {}
  found[#found + 1] = { family = indexes[names[place]], offset = offset, bytes = tvb:range(start, size):raw() }
  found_openings[pinfo.number] = found
  return indexes[names[place]]
end

return { family_at = family_at }
