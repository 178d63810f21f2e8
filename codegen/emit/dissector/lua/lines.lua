-- Finds the frames of a line by its delimiters, and takes their escaping off.
local line = require("schema").line

local delimiter = line and (line.delimiter or ({ slip = "\192", hdlc = "\126", cobs = "\0" })[line.kind])

-- The size up to the end of the next delimiter, or 0. The window grows, so that a short frame copies few bytes.
local function measure_line(tvb, offset, available)
  local size = 0
  while size < available do
    size = math.min(available, 4 * size + 256)
    local _, last = tvb:range(offset, size):raw():find(delimiter, 1, true)
    if last then return last end
  end
  return 0
end

local function without_escapes(bytes, lead, meaning_of)
  local wrong
  local frame = bytes:gsub(lead .. "(.?)", function(escaped)
    local meaning = escaped ~= "" and meaning_of(escaped:byte())
    if meaning then return string.char(meaning) end
    wrong = wrong or escaped == "" and "The frame ends within an escape"
      or string.format("The frame has the escape db %02x, expected db dc or db dd", escaped:byte())
  end)
  return not wrong and frame or nil, wrong
end

-- Each gives the frame, or nil and what is wrong.
local unescape = {}

function unescape.delimiter(bytes)
  return bytes
end

function unescape.slip(bytes)
  return without_escapes(bytes, "\219", function(byte) return byte == 0xdc and 0xc0 or byte == 0xdd and 0xdb end)
end

function unescape.hdlc(bytes)
  return without_escapes(bytes, "\125", function(byte) return byte % 64 < 32 and byte + 32 or byte - 32 end)
end

function unescape.cobs(bytes)
  local parts, at = {}, 1
  while at <= #bytes do
    local count = bytes:byte(at)
    if at + count - 1 > #bytes then return nil, "The frame ends within a block of COBS" end
    parts[#parts + 1] = bytes:sub(at + 1, at + count - 1)
    at = at + count
    if count < 255 and at <= #bytes then parts[#parts + 1] = "\0" end
  end
  return table.concat(parts)
end

return {
  delimiter = delimiter,
  measure_line = measure_line,
  unescape = line and unescape[line.kind],
}
