-- Readers write `a ? b : c` with `and` and `or`, so a false `b` needs a box.

local FALSE = {}

return {
  box_wrap = function(value) return value or FALSE end,
  box_unwrap = function(value) return value ~= FALSE and value end,
}
