package runtime

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// wireJSONShapes says what the values of a schema look like in JSON. The generator writes it.
type wireJSONShapes struct {
	named map[string]*wireJSONShape

	// types has the structs by the names of their shapes, and the types that a field of the type any can hold.
	types map[string]reflect.Type

	// version selects the fields and their names. With 0 the JSON has the fields of all versions, under today's names.
	version int
}

func (s wireJSONShapes) in(version int) *wireJSONShapes {
	s.version = version
	return &s
}

// has says whether the version is among those of a field or a name. Without a lifetime all versions are.
func (s *wireJSONShapes) has(lifetime *wireJSON) bool {
	version, removed := float64(s.version), lifetime.get("removed")
	return s.version == 0 || (lifetime.get("since").number <= version && (removed.kind == 0 || version < removed.number))
}

// key returns the name of a field in the version, or the empty string if that lacks the field.
func (s *wireJSONShapes) key(field *wireJSONField) string {
	if s.version == 0 || field.versions == nil {
		return field.name
	}
	if !s.has(field.versions) {
		return ""
	}
	for _, former := range field.versions.get("formerNames").items {
		if float64(s.version) < former.get("before").number {
			return former.get("name").text
		}
	}
	return field.name
}

// wireJSONShape has the properties of all kinds of shapes.
type wireJSONShape struct {
	kind, name string

	// goType is the type of the value in a field of the type any.
	goType string

	// min and max are integers in decimal digits.
	min, max string

	// names are those of an enum's values, with their numbers, or those of a union's cases, with their records.
	names, records []string

	numbers []int64

	item, unknown, otherwise *wireJSONShape

	fields []wireJSONField

	constants, lifetimes *wireJSON

	isFamily bool

	// by leads to the field that chooses one of cases.
	by []string

	cases []wireJSONCase
}

type wireJSONField struct {
	name string

	shape *wireJSONShape

	isOptional, isNullAbsent, decides bool

	// isWrapped says that nil stands for otherwise.
	isWrapped bool

	// otherwise is the JSON text that stands for the field if it is left out.
	otherwise string

	// when limits otherwise to the values of an earlier field for which it has a case, or with isNot none.
	when *wireJSONShape

	isNot bool

	versions *wireJSON
}

type wireJSONCase struct {
	is, ranges []*wireJSON

	shape *wireJSONShape
}

// wireJSONDeciders are the earlier fields that decide on the types of later ones, from the nearest one outwards.
type wireJSONDeciders struct {
	name string

	value *wireJSON

	outer *wireJSONDeciders
}

func wireJSONShapesOf(text string, types map[string]reflect.Type) *wireJSONShapes {
	all, err := wireJSONParse([]byte(text))
	if err != nil {
		panic(err)
	}
	shapes := &wireJSONShapes{named: map[string]*wireJSONShape{}, types: types}
	for at, name := range all.keys {
		shapes.named[name] = all.items[at].shape()
	}
	return shapes
}

func (j *wireJSON) shape() *wireJSONShape {
	if j.kind == 0 {
		return nil
	}
	shape := &wireJSONShape{
		kind: j.get("kind").text, name: j.get("name").text, goType: j.get("goType").text,
		min: j.get("min").text, max: j.get("max").text, names: j.get("names").texts(), by: j.get("by").texts(),
		item: j.get("item").shape(), unknown: j.get("unknown").shape(), otherwise: j.get("otherwise").shape(),
		constants: j.get("constants"), lifetimes: j.get("lifetimes"), isFamily: j.get("isFamily").kind == 't',
	}
	for _, number := range j.get("numbers").items {
		shape.numbers = append(shape.numbers, int64(number.number))
	}
	for _, field := range j.get("fields").items {
		shape.names = append(shape.names, field.get("name").text)
		// The generator gives a field only one of the two defaults, so the other text is empty.
		conditional := field.get("conditionalDefault")
		shape.fields = append(shape.fields, wireJSONField{
			name: field.get("name").text, shape: field.get("shape").shape(),
			otherwise: field.get("default").text + conditional.get("text").text,
			when:      conditional.get("choice").shape(), isNot: conditional.get("isNot").kind == 't',
			isOptional: field.get("isOptional").kind == 't', decides: field.get("decides").kind == 't',
			isNullAbsent: field.get("isNullAbsent").kind == 't', versions: field.get("versions"),
			isWrapped: field.get("isWrapped").kind == 't',
		})
	}
	if cases := j.get("cases"); shape.kind == "union" {
		shape.names, shape.records = cases.keys, cases.texts()
	} else {
		for _, one := range cases.items {
			shape.cases = append(shape.cases, wireJSONCase{one.get("is").items, one.get("ranges").items, one.get("shape").shape()})
		}
	}
	return shape
}

func (j *wireJSON) texts() (texts []string) {
	for _, item := range j.items {
		texts = append(texts, item.text)
	}
	return texts
}

// withConstants returns what the first field of a record can refer to.
func (s *wireJSONShape) withConstants(deciders *wireJSONDeciders) *wireJSONDeciders {
	for at, name := range s.constants.keys {
		deciders = &wireJSONDeciders{name, s.constants.items[at], deciders}
	}
	return deciders
}

// chosen returns the shape that an earlier field has chosen.
func (s *wireJSONShape) chosen(deciders *wireJSONDeciders) (*wireJSONShape, *WireError) {
	value := s.deciding(deciders)
	if value.kind == '{' {
		value = value.get("unknown")
	}
	if value.kind == 0 {
		return nil, fail(CodeInvalidValue, "", 0, "needs %s", strings.Join(s.by, "."))
	}
	isSame := func(one *wireJSON) bool {
		return one.kind == value.kind && one.number == value.number && (one.kind == '0' || one.text == value.text)
	}
	isInside := func(one *wireJSON) bool {
		return value.kind == '0' && one.get("min").number <= value.number && value.number <= one.get("max").number
	}
	for _, one := range s.cases {
		if slices.ContainsFunc(one.is, isSame) || slices.ContainsFunc(one.ranges, isInside) {
			return one.shape, nil
		}
	}
	if s.otherwise != nil {
		return s.otherwise, nil
	}
	shown := map[byte]string{'0': value.text, '"': strconv.Quote(value.text), 'n': "null"}[value.kind]
	return nil, fail(CodeUnknownDiscriminator, "", 0, "has no type if %s is %s", strings.Join(s.by, "."), shown)
}

// listed names the values, cases or fields of a shape for an error.
func (s *wireJSONShape) listed() string {
	if len(s.names) == 1 {
		return s.names[0]
	}
	if len(s.names) > 20 {
		return "one of " + strings.Join(s.names[:20], ", ") + ", …"
	}
	return "one of " + strings.Join(s.names, ", ")
}

// wireJSONLazyShapes makes shapes when they are first needed, so that the linker can leave them out of other programs.
type wireJSONLazyShapes struct {
	once sync.Once

	shapes *wireJSONShapes
}

func (l *wireJSONLazyShapes) get(create func() *wireJSONShapes) *wireJSONShapes {
	l.once.Do(func() { l.shapes = create() })
	return l.shapes
}

// deciding returns the value that decides on a choice.
func (s *wireJSONShape) deciding(deciders *wireJSONDeciders) *wireJSON {
	for deciders != nil && deciders.name != s.by[0] {
		deciders = deciders.outer
	}
	value := &wireJSON{}
	if deciders != nil {
		value = deciders.value
	}
	for _, name := range s.by[1:] {
		value = value.get(name)
	}
	return value
}

// hasDefault says whether otherwise stands for the field if it is left out.
func (f *wireJSONField) hasDefault(deciders *wireJSONDeciders, version int) bool {
	// A field that has got its default for its removal is required in the versions that have it.
	if f.versions != nil && f.versions.get("isRequired").kind != 0 && version != 0 {
		return float64(version) >= f.versions.get("removed").number
	}
	// A field that has become optional has its default only in the versions before.
	if f.versions != nil && f.versions.get("defaultBefore").kind != 0 {
		return version != 0 && float64(version) < f.versions.get("defaultBefore").number
	}
	if f.when == nil {
		return f.otherwise != ""
	}
	_, refused := f.when.chosen(deciders)
	return f.when.deciding(deciders).kind != 0 && (refused != nil) == f.isNot
}
