module conformance

go 1.27

require github.com/kaitai-io/kaitai_struct_go_runtime v0.11.0

require golang.org/x/text v0.45.0 // indirect
