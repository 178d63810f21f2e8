# import-paths.yaml:18:3 I001 import: cannot read nowhere.yaml: no such file or directory
#    |
# 18 |   ./nowhere.yaml: [Name]
#    |   ^^^^^^^^^^^^^^ the path must start at the folder of this file
#
# import-paths.yaml:19:3 I001 import: "/etc/types.yaml" would not be found on other machines
#    |
# 19 |   /etc/types.yaml: [Size]
#    |   ^^^^^^^^^^^^^^^ write a path from this file, such as ../common/types.yaml
#
# import-paths.yaml:20:3 I001 import: the imports form a cycle: import-paths.yaml → import-paths.yaml
#    |
# 20 |   import-paths.yaml: [Own]
#    |   ^^^^^^^^^^^^^^^^^ move what they share into a file of its own
protocol: bad
doc: Imports that cannot be read.
imports:
  ./nowhere.yaml: [Name]
  /etc/types.yaml: [Size]
  import-paths.yaml: [Own]
frame: { tag: u8 }
messages:
  client:
    Ask: { tag: 1, doc: "Asks.", fields: { name: Name, size: Size } }
