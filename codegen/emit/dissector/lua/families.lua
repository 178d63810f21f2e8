-- Prepares the frames of each version and family: the header, and the messages by tag.
local schema = require("schema")
local registry = require("fields")
local filter_name, snake_case = registry.filter_name, registry.snake_case
local nodes = require("nodes")
local below, compile, compile_parts, field_of = nodes.below, nodes.compile, nodes.compile_parts, nodes.field_of

-- What a message asks or answers, by the flows of the schema. They name it as "family/Message".
local function roles_of(name)
  local roles = {}
  for _, flow in ipairs(schema.flows) do
    if flow.ask == name then roles[#roles + 1] = { role = "ask", flow = flow } end
    for _, answer in ipairs(flow.answer) do
      if answer == name then roles[#roles + 1] = { role = "answer", flow = flow } end
    end
  end
  return roles
end

local function compile_message(sequence, parts, family, types)
  local written = sequence.message
  local place = { owner = family .. "/" .. written.name, name = filter_name .. "." .. snake_case(written.filter) }
  local message = { name = written.name, roles = roles_of(place.owner), unused = sequence.unused }
  message.field, place.name = field_of(place.owner, place.name, written.name, ftypes.NONE, { doc = written.doc })
  message.parts = compile_parts(parts, place, types)
  for _, part in ipairs(message.parts) do
    for _, role in ipairs(message.roles) do part.matches = part.matches or role.flow.match == part.name end
  end
  return message
end

-- The tag of messages, and the messages by their tags.
local function compile_choice(choice, family, types)
  local tag, name = choice.by.tag, choice.by.name
  local label = name == "tag" and "Tag" or name
  local place = { owner = "frame", name = filter_name .. ".frame" }
  local compiled = { name = name, tag = compile(tag, below(place, name, label), types), messages = {}, refused = {} }
  compiled.tag.is_tag = true
  for _, case in ipairs(choice.cases) do
    local message = compile_message(case.step, case.step.parts, family, types)
    for _, one in ipairs(case.is) do compiled.messages[one] = message end
    if case.is_other then compiled.other = message end
    for _, one in ipairs(case.refused_tags or {}) do compiled.refused[one] = true end
  end
  return compiled
end

-- Magic and version are shown in the same way for all schemas.
local is_header = { magic = true, version = true }

local function compile_header(parts, types)
  local compiled = {}
  for index, part in ipairs(parts) do
    local place = { owner = "frame", name = filter_name .. ".frame" }
    local is_plain = part.role and is_header[part.role.kind]
    compiled[index] = is_plain and part or compile_parts({ part }, place, types)[1]
  end
  return compiled
end

-- "header" has the parts before the tag, or where there is none, before the fields of the only message.
local function compile_frame(sequence, family, types)
  local header, body, choice = {}, {}, nil
  for _, part in ipairs(sequence.parts) do
    if not part.name and part.step.kind == "choice" then choice = compile_choice(part.step, family, types)
    elseif sequence.message and not (part.role and is_header[part.role.kind]) then body[#body + 1] = part
    else header[#header + 1] = part end
  end
  return {
    header = compile_header(header, types),
    choice = choice,
    message = sequence.message and compile_message(sequence, body, family, types),
  }
end

-- Whether frames say themselves where they end.
local has_length = false

local function find_length(parts)
  for _, part in ipairs(parts) do has_length = has_length or (part.role and part.role.kind == "length") or false end
end

-- The families of each version, in the same order.
local versions = {}
for index, version in ipairs(schema.versions) do
  local compiled = { number = version.number, trailing = version.trailing, families = {} }
  for place, family in ipairs(version.families) do
    local frame = compile_frame(family.frame, family.name, version.types)
    frame.name = family.name
    find_length(frame.header)
    for _, message in pairs(frame.choice and frame.choice.messages or { frame.message }) do find_length(message.parts) end
    if frame.choice and frame.choice.other then find_length(frame.choice.other.parts) end
    frame.held = family.held and compile_choice(family.held, family.name, version.types)
    compiled.families[place] = frame
  end
  versions[index] = compiled
end

return { has_length = has_length, versions = versions }
