# yaml-empty.yaml:1:1 S005 schema: the file is empty
#   |
# 1 | # yaml-empty.yaml:1:1 S005 schema: the file is empty
#   | ^ a schema begins with protocol: and a name

