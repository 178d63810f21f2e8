-- Prepares the steps of the schema for reading: each gets the field of Wireshark that shows it.
local schema = require("schema")
local registry = require("fields")
local claim, decimal, new_field, snake_case = registry.claim, registry.decimal, registry.new_field, registry.snake_case

-- Versions share the field of what they share: "owner" is its place in the schema. Gives its name in filters too.
local shown_fields = {}
local function field_of(owner, wanted, label, ftype, options)
  owner = owner .. " " .. ftype
  if not shown_fields[owner] then
    local name = claim(wanted)
    shown_fields[owner] = { field = new_field(name, label, ftype, options), name = name }
  end
  return shown_fields[owner].field, shown_fields[owner].name
end

-- The place of something within another one.
local function below(place, name, label)
  local filter = place.name .. "." .. snake_case(name):gsub("[^%w_]", "_")
  return { owner = place.owner .. "/" .. name, name = filter, label = label or name }
end

-- The step that names lead to, with what the types on the way demand and say.
local function resolve(step, types, found)
  local base_step = step
  if step.kind == "named" then
    local named = types[step.name]
    base_step = resolve(named.step, types, found)
    found.unit, found.as, found.doc = named.unit or found.unit, named.as or found.as, named.doc or found.doc
    found.limited = named.depth and named or found.limited
    if named.kind ~= "alias" then found.type_name, found.labels = named.name, schema.labels[named.name] end
  end
  for _, checks in ipairs(step.checks or {}) do found.checks[#found.checks + 1] = checks end
  return base_step
end

local completing = {}

-- The nodes of the types that contain one another, while the outermost is being compiled. Values at all levels share
-- them, and so have the same names in filters.
local circle

-- A step with the fields that show it. Whatever it does not have itself is that of the step.
local function compile(step, place, types)
  local node = { checks = {}, orders = step.orders }
  local base_step = resolve(step, types, node)
  node.unit, node.doc = place.unit or node.unit, place.doc or node.doc
  local name = step.kind == "named" and types[step.name].is_recursive and step.name
  if name and circle and circle[name] then return setmetatable(node, { __index = circle[name] }) end
  setmetatable(node, { __index = base_step })
  local around = circle
  if name then
    circle = circle or {}
    circle[name] = node
  end
  completing[base_step.kind](node, place, types)
  circle = around
  return node
end

local function show(node, place, ftype, options)
  options = options or {}
  options.doc = node.doc
  node.field, node.shown_as = field_of(place.owner, place.name, place.label, ftype, options)
  return { owner = place.owner, name = node.shown_as, label = place.label }
end

-- The bits of the longest form of a number.
local function widest(step)
  local bits = step.bits
  for _, longer in ipairs(step.longer or {}) do bits = math.max(bits, longer and widest(longer) or 0) end
  return bits
end

local function number_type(step)
  if step.value == "boolean" then return ftypes.BOOLEAN end
  local bits = 8
  while bits < widest(step) do bits = bits * 2 end
  return ftypes[(step.is_signed and "INT" or "UINT") .. bits]
end

function completing.number(node, place)
  node.is_wide = widest(node) > 32
  if node.scaling then
    local name = show(node, place, ftypes.DOUBLE).name
    node.label = place.label
    node.raw_field = field_of(place.owner .. "/raw", name .. ".raw", "Raw", number_type(node), decimal)
    return
  end
  show(node, place, number_type(node), node.value ~= "boolean" and { base = base.DEC, values = node.labels } or nil)
end

function completing.float(node, place)
  show(node, place, node.bits == 32 and ftypes.FLOAT or ftypes.DOUBLE)
end

local forms = {
  bytes = ftypes.BYTES, utf8 = ftypes.STRING, uuid = ftypes.GUID, ipv4 = ftypes.IPv4, ipv6 = ftypes.IPv6,
}

function completing.bytes(node, place)
  show(node, place, forms[node.form])
end

function completing.list(node, place, types)
  place = show(node, place, ftypes.NONE)
  node.count = field_of(place.owner .. "/#", place.name .. ".count", "Count", ftypes.UINT32, decimal)
  if node.key then
    node.key = compile(node.key, below(place, "key", "Key"), types)
    node.item = compile(node.item, below(place, "value", "Value"), types)
  else
    node.item = compile(node.item, below(place, "element", place.label .. " element"), types)
  end
end

-- The parts of a message, struct or case. One without a name gives its own parts to what is around it.
local function compile_parts(parts, place, types)
  local compiled = {}
  for index, part in ipairs(parts) do
    local node
    if part.name then
      local inner = below(place, part.name)
      inner.unit, inner.doc = part.unit, part.doc
      node = compile(part.step, inner, types)
    elseif part.step.kind == "scope" then
      node = setmetatable({ parts = compile_parts(part.step.step.parts, place, types) }, { __index = part.step })
    else
      node = { parts = compile_parts(part.step.parts, place, types) }
    end
    compiled[index] = { name = part.name, role = part.role, node = node, unused = part.unused }
  end
  return compiled
end

function completing.sequence(node, place, types)
  node.parts = compile_parts(node.parts, place, types)
  show(node, place, ftypes.NONE)
end

function completing.optional(node, place, types)
  place.unit, place.doc = node.unit, node.doc
  node.inner = compile(node.step, place, types)
  if node.by.number then
    local name = (node.inner.shown_as or place.name) .. ".presence"
    node.presence = field_of(place.owner .. "?", name, place.label .. " present", ftypes.BOOLEAN)
  end
end

function completing.scope(node, place, types)
  place.unit, place.doc = node.unit, node.doc
  node.inner = compile(node.step, place, types)
end

-- Cases after a tag of their own have names. Others are called after the number that selects them.
function completing.choice(node, place, types)
  local by, cases, ranged = node.by, {}, {}
  for _, case in ipairs(node.cases) do
    local message = case.step.message
    local compiled
    if message then
      compiled = { name = message.name, parts = compile_parts(case.step.parts, below(place, message.name), types) }
    else
      local first = case.is[1] or case.ranges[1].min
      compiled = compile(case.step, below(place, by.part .. "_" .. first, place.label), types)
    end
    for _, tag in ipairs(case.is) do cases[tag] = compiled end
    if case.ranges then ranged[#ranged + 1] = { ranges = case.ranges, node = compiled } end
  end
  node.cases, node.ranged = cases, ranged
  if node.otherwise then node.otherwise = compile(node.otherwise, place, types) end
  if by.tag then show(node, place, number_type(by.tag), { base = base.DEC, values = node.labels }) end
  if node.keeps_unknown then
    local name, label = place.name .. ".unknown", place.label .. " of an unknown kind"
    node.unknown = field_of(place.owner .. "/?", name, label, ftypes.BYTES)
  end
end

function completing.padding(node, place) show(node, place, ftypes.BYTES) end
completing["function"] = completing.padding
function completing.held(node, place) show(node, place, ftypes.NONE) end

return {
  below = below,
  compile = compile,
  compile_parts = compile_parts,
  field_of = field_of,
}
