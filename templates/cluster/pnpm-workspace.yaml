# Only for pnpm: which packages may run their install scripts. npm reads allowScripts in package.json instead.
packages: [.]
allowBuilds:
  esbuild: false
  lmdb: true
  msgpackr-extract: false
  protobufjs: false
