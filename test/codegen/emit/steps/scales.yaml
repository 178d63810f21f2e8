protocol: scales
doc: Numbers with a scale, an offset and a unit, in every place that can have one.

versions:
  1: { status: draft, packing: bit, doc: "Flags are bits." }
  2: { status: draft, packing: byte, doc: "Adds fields with defaults." }

frame: { version: u8, tag: u8 }

types:
  Celsius: { type: i16, scale: 0.1, unit: °C, example: 21.5, doc: "A temperature." }
  Mild: { type: Celsius, range: -5.55..30, example: 0.3, doc: "A temperature without extremes." }
  Degrees: { type: i32le, scale: 1e-7, unit: deg, range: -90..90, example: 47.3977, doc: "A latitude." }
  Level: { type: "null<255, u8>", scale: 0.4, unit: "%", example: 50, doc: "Null if there is no sensor." }
  Place: { doc: "A place.", struct: { latitude: Degrees, air: Celsius } }

  Reading:
    doc: One of several readings.
    union: u8
    cases:
      Warmth: { tag: 1, doc: "A temperature.", fields: { air: Mild } }
      Speed: { tag: 2, doc: "A speed.", fields: { speed: { type: u16, scale: 1/256, unit: km/h, example: 12.5, doc: "How fast." } } }

messages:
  sensor:
    Tenths: { tag: 1, doc: "One number.", fields: { air: Celsius } }

    Widths:
      tag: 2
      doc: Each kind of integer.
      fields:
        coolant: { type: u8, offset: -40, unit: °C, example: 90, doc: "Only an offset." }
        kelvin: { type: u16, scale: 0.03125, offset: -273.15, unit: °C, example: 20.1, doc: "Both." }
        falling: { type: i24, scale: -0.01, offset: 5, range: -100..7.5, example: 1.25, doc: "A negative scale." }
        thirds: { type: z32, scale: 1/3, example: 0.33, doc: "A fraction that no decimal is." }
        coarse: { type: v32, scale: 1000, unit: Hz, example: 868000, doc: "A great scale." }
        fine: { type: u48, scale: 1e-9, unit: s, example: 1.000000001, doc: "Many steps." }
        limited: { type: i53, scale: 0.001, range: -5e11..5e11, example: -0.001, doc: "A range limits its steps." }
        angle: { type: i32, scale: 8.381903171539307e-8, unit: deg, example: 45, doc: "Too many digits for integers." }
        tiny: { type: u8, scale: 1e-30, example: 3e-30, doc: "The least scale." }
        huge: { type: i8, scale: 1e+30, example: -1e+30, doc: "The greatest scale." }
        lenient: { type: u8, scale: 0.5, range: 1..100, check: encode, example: 2.5, doc: "Only encoders check it." }
        plain: { type: f32, unit: "\"]] */ <b>|`_\\", example: 0.5, doc: "A unit stays text." }
        scales: { type: Celsius, doc: "The name of the table." }
        scaleOfNo1: { type: Celsius, doc: "The name of a constant in TypeScript." }
        wireScale1: { type: Celsius, doc: "The name of a variable in Go." }
        wireScales: { type: Celsius, doc: "The name of a module in Python." }
        count: { type: u8, unit: constructor, example: 1, doc: "A unit without a scale." }

    Places:
      tag: 3
      doc: Such numbers inside other values.
      fields:
        place: Place
        level: Level
        missing: { type: "null<0, Celsius>", example: -0.1, doc: "Null is between other numbers." }
        series: { type: "list<u8, Celsius>", doc: "Elements." }
        levels: { type: "map<u8, string<u8>, Level>", example: { tank: 0.4 }, doc: "Values of a map." }
        wrapped: { type: "sized<u8, Mild>", doc: "With a length." }
        reading: Reading
        kind: { type: u8, example: 1, doc: "Chooses the next type." }
        chosen: { type: Celsius, by: kind, cases: { 1: Degrees, 2: Level }, doc: "Has the scale of its case." }
        narrow: { type: Celsius, range: 0.5..99.9, when: kind=1, doc: "A range of its own." }
        ended: { type: "list<zero, Mild>", example: [25.6, -0.1], doc: "No element begins with a zero byte." }

    Flagged:
      tag: 4
      doc: Such numbers after a flag, which is one bit in version 1.
      fields:
        air: Celsius?
        level: Level
        gain: { type: u8, scale: 0.5, unit: dB, example: 1.5, doc: "Begins inside a byte." }
        trim: { type: i8, scale: 0.1, since: 2, default: 0, example: -0.3, doc: "Version 1 lacks it." }
        home: { type: Place, since: 2, default: { latitude: 47.3977, air: 0.3 } }
