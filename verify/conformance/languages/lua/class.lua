-- Classes that are made by calling them.

local function class(base)
  local made = setmetatable({}, {
    __index = base,
    __call = function(self, ...)
      local instance = setmetatable({}, self)
      instance:_init(...)
      return instance
    end,
  })
  made.property = {}
  made.__index = function(instance, name)
    local property = made.property[name]
    if property then return property.get(instance) end
    return made[name]
  end
  return made
end

return { class = class }
