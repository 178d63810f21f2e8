protocol: signals
doc: Signals of CAN in both orders. The docs give each one as a DBC file does.

frame:
  header:
    id: tag<u11be>
    remote: { type: bitbe, doc: "Asks for the frame." }
    size: { type: u4be, range: 8..8, example: 8, doc: "The bytes of data." }
  byteOrder: little
  bitOrder: little

types:
  Gear:
    doc: The position of the lever.
    enum: u3be
    unknown: keep
    values: { Park: { tag: 0, doc: "Parked." }, Drive: { tag: 5, doc: "Forwards." } }

messages:
  bus:
    Engine:
      tag: 0x123
      doc: Signals of both orders that cross bytes, in one frame.
      fields:
        running: { type: bit, doc: "DBC 0|1@1+ (1,0)" }
        speed: { type: u14, scale: 0.5, unit: rpm, example: 812.5, doc: "DBC 1|14@1+ (0.5,0)" }
        coolant: { type: u8, offset: -40, unit: °C, example: 90, doc: "DBC 15|8@1+ (1,-40)" }
        warm: { type: bit, doc: "DBC 23|1@0+ (1,0)" }
        gear: { type: Gear, example: Drive, doc: "DBC 31|3@0+ (1,0)" }
        torque: { type: i12be, scale: 0.25, unit: N·m, example: -100.25, doc: "DBC 28|12@0- (0.25,0)" }
        voltage: { type: u16, scale: 0.001, unit: V, example: 13.8, doc: "DBC 32|16@0+ (0.001,0)" }
        charging: { type: bitbe, doc: "DBC 48|1@0+ (1,0)" }
        slope: { type: i5, scale: 0.1, unit: "%", example: -0.3, doc: "DBC 56|5@1- (0.1,0)" }
        counter: { type: u3, example: 6, doc: "DBC 61|3@1+ (1,0)" }

    Position:
      tag: 0x124
      doc: Wide signals that begin inside a byte.
      fields:
        quality: { type: u3be, example: 5, doc: "DBC 7|3@0+ (1,0)" }
        latitude: { type: i32, scale: 1e-7, unit: deg, example: 47.3977, doc: "DBC 4|32@0- (1E-007,0)" }
        satellites: { type: u5be, example: 9, doc: "DBC 36|5@0+ (1,0)" }
        fix: { type: u2le, example: 3, doc: "DBC 40|2@1+ (1,0)" }
        height: { type: i16, scale: 0.125, offset: 2500, unit: m, example: 408.125, doc: "DBC 42|16@1- (0.125,2500)" }
        age: { type: "null<63, u6>", scale: 0.2, unit: s, example: 0.6, doc: "DBC 58|6@1+ (0.2,0)" }

    Odometer:
      tag: 0x125
      doc: One signal over nearly the whole frame.
      fields:
        valid: { type: bitbe, doc: "DBC 7|1@0+ (1,0)" }
        distance: { type: i44be, scale: 0.005, unit: km, example: -1.005, doc: "DBC 6|44@0- (0.005,0)" }
        trips: { type: i3be, example: -2, doc: "DBC 42|3@0- (1,0)" }
        fuel: { type: u16be, scale: 0.05, unit: l, example: 41.35, doc: "DBC 55|16@0+ (0.05,0)" }
