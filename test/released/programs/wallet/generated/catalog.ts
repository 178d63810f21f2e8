// Generated from schema.yaml by "hawser generate". Do not edit: change the schema and generate again.
/** What a store of the service keeps about its schema. */
export const catalog: {
  readonly schema: string;
  readonly json: string;
  readonly layouts: readonly {
    readonly kind: "row" | "work" | "workResult" | "timer";
    readonly id: string;
    readonly name: string;
    readonly version: number;
    readonly values: readonly (readonly [path: string, form: string])[];
  }[];
  readonly commands: readonly {
    readonly id: string;
    readonly name: string;
    readonly version: number;
    readonly values: readonly (readonly [path: string, form: string])[];
  }[];
  readonly renames: readonly (readonly [former: string, name: string])[];
} = {
  schema: "{\"protocol\":\"wallet\",\"doc\":\"-\",\"versions\":{\"1\":{\"status\":\"frozen\",\"packing\":\"byte\",\"doc\":\"-\"},\"2\":{\"status\":\"frozen\",\"packing\":\"byte\",\"doc\":\"-\"}},\"frame\":{\"version\":\"u16\",\"tag\":\"u16\"},\"systemTables\":{\"since\":1},\"strict\":{\"since\":1},\"types\":{\"EventsRow\":{\"doc\":\"-\",\"struct\":{\"text\":{\"type\":\"string<v32>\",\"example\":\"text\",\"doc\":\"-\"},\"times\":{\"type\":\"i53\",\"example\":1,\"doc\":\"-\"}}},\"Payment\":{\"doc\":\"-\",\"struct\":{\"euros\":{\"type\":\"f64\",\"removed\":2,\"elsewhere\":\"absent\",\"finite\":true,\"example\":1,\"doc\":\"-\"},\"id\":{\"type\":\"u53\",\"example\":1,\"doc\":\"-\"},\"note\":{\"type\":\"string<v32>?\",\"removed\":2,\"elsewhere\":\"absent\",\"ignorable\":true,\"dropped\":{\"since\":2,\"value\":null},\"example\":\"text\",\"doc\":\"-\"},\"payee\":{\"type\":\"string<v32>\",\"example\":\"text\",\"doc\":\"-\"},\"token\":{\"type\":\"string<v32>\",\"example\":\"text\",\"doc\":\"-\"},\"cents\":{\"type\":\"i53\",\"since\":2,\"elsewhere\":\"absent\",\"example\":1,\"doc\":\"-\"}}}},\"tables\":{\"events\":{\"tag\":2314,\"row\":\"EventsRow\",\"key\":[\"text\"],\"doc\":\"-\"},\"payments\":{\"tag\":18362,\"row\":\"Payment\",\"key\":[\"id\"],\"indexes\":{\"byPayee\":[\"payee\"]},\"doc\":\"-\"}},\"messages\":{\"command\":{\"Note\":{\"tag\":16842,\"doc\":\"-\",\"fields\":{\"text\":{\"type\":\"string<v32>\",\"example\":\"text\",\"doc\":\"-\"}}},\"Pay\":{\"tag\":7770,\"doc\":\"-\",\"fields\":{\"cents\":{\"type\":\"i53\",\"example\":1,\"doc\":\"-\"},\"payee\":{\"type\":\"string<v32>\",\"example\":\"text\",\"doc\":\"-\"}}},\"Scan\":{\"tag\":4302,\"doc\":\"-\",\"fields\":{\"reads\":{\"type\":\"i53\",\"example\":1,\"doc\":\"-\"}}},\"Spin\":{\"tag\":12214,\"doc\":\"-\"}},\"result\":{\"NoteResult\":{\"tag\":820,\"doc\":\"-\"},\"PayResult\":{\"tag\":24446,\"doc\":\"-\",\"fields\":{\"id\":{\"type\":\"u53\",\"example\":1,\"doc\":\"-\"},\"token\":{\"type\":\"string<v32>\",\"example\":\"text\",\"doc\":\"-\"}}},\"ScanResult\":{\"tag\":12265,\"doc\":\"-\"},\"SpinResult\":{\"tag\":22589,\"doc\":\"-\"}},\"query\":{\"Payments\":{\"tag\":16297,\"doc\":\"-\"}},\"queryResult\":{\"PaymentsResult\":{\"tag\":260,\"doc\":\"-\",\"fields\":{\"byId\":{\"type\":\"list<v32, Payment>\",\"doc\":\"-\"},\"byPayee\":{\"type\":\"list<v32, Payment>\",\"doc\":\"-\"}}}},\"work\":{\"Transfer\":{\"tag\":17976,\"doc\":\"-\",\"fields\":{\"euros\":{\"type\":\"f64\",\"removed\":2,\"elsewhere\":\"absent\",\"finite\":true,\"example\":1,\"doc\":\"-\"},\"id\":{\"type\":\"u53\",\"example\":1,\"doc\":\"-\"},\"cents\":{\"type\":\"i53\",\"since\":2,\"elsewhere\":\"absent\",\"example\":1,\"doc\":\"-\"}}}},\"workResult\":{\"TransferResult\":{\"tag\":13963,\"doc\":\"-\"}}},\"flows\":{\"note\":{\"ask\":\"Note\",\"answer\":[\"NoteResult\"]},\"pay\":{\"ask\":\"Pay\",\"answer\":[\"PayResult\"]},\"payments\":{\"ask\":\"Payments\",\"answer\":[\"PaymentsResult\"]},\"scan\":{\"ask\":\"Scan\",\"answer\":[\"ScanResult\"]},\"spin\":{\"ask\":\"Spin\",\"answer\":[\"SpinResult\"]},\"transfer\":{\"ask\":\"Transfer\",\"answer\":[\"TransferResult\"]}},\"shortForm\":{\"format\":1,\"conversions\":{\"toCents\":{\"since\":2,\"sites\":[{\"owner\":\"Payment\",\"from\":[\"euros\"],\"to\":[\"cents\"]},{\"owner\":\"work.Transfer\",\"from\":[\"euros\"],\"to\":[\"cents\"]}]}}}}",
  json: "{\"EventsRow\":{\"kind\":\"record\",\"fields\":[{\"name\":\"text\",\"shape\":{\"kind\":\"text\"}},{\"name\":\"times\",\"shape\":{\"kind\":\"integer\",\"min\":-9007199254740991,\"max\":9007199254740991}}]},\"Payment\":{\"kind\":\"record\",\"fields\":[{\"name\":\"euros\",\"shape\":{\"kind\":\"float\",\"bits\":64},\"isOptional\":true,\"isNullAbsent\":true,\"versions\":{\"since\":1,\"removed\":2},\"requiredIn\":[1]},{\"name\":\"id\",\"shape\":{\"kind\":\"integer\",\"min\":0,\"max\":9007199254740991}},{\"name\":\"note\",\"shape\":{\"kind\":\"text\"},\"isOptional\":true,\"isNullAbsent\":true,\"versions\":{\"since\":1,\"removed\":2,\"isIgnorable\":true}},{\"name\":\"payee\",\"shape\":{\"kind\":\"text\"}},{\"name\":\"token\",\"shape\":{\"kind\":\"text\"}},{\"name\":\"cents\",\"shape\":{\"kind\":\"integer\",\"min\":-9007199254740991,\"max\":9007199254740991},\"isOptional\":true,\"isNullAbsent\":true,\"versions\":{\"since\":2},\"requiredIn\":[2]}]},\"Transfer\":{\"kind\":\"record\",\"fields\":[{\"name\":\"euros\",\"shape\":{\"kind\":\"float\",\"bits\":64},\"isOptional\":true,\"isNullAbsent\":true,\"versions\":{\"since\":1,\"removed\":2},\"requiredIn\":[1]},{\"name\":\"id\",\"shape\":{\"kind\":\"integer\",\"min\":0,\"max\":9007199254740991}},{\"name\":\"cents\",\"shape\":{\"kind\":\"integer\",\"min\":-9007199254740991,\"max\":9007199254740991},\"isOptional\":true,\"isNullAbsent\":true,\"versions\":{\"since\":2},\"requiredIn\":[2]}]},\"TransferResult\":{\"kind\":\"record\",\"fields\":[]},\"RowOfEvents\":{\"kind\":\"record\",\"fields\":[{\"name\":\"row\",\"shape\":{\"kind\":\"named\",\"name\":\"EventsRow\"}}]},\"RowOfPayments\":{\"kind\":\"record\",\"fields\":[{\"name\":\"row\",\"shape\":{\"kind\":\"named\",\"name\":\"Payment\"}}]},\"WorkMessage\":{\"kind\":\"union\",\"cases\":{\"Transfer\":\"Transfer\"},\"isFamily\":true},\"WorkResultMessage\":{\"kind\":\"union\",\"cases\":{\"TransferResult\":\"TransferResult\"},\"isFamily\":true},\"RowMessage\":{\"kind\":\"union\",\"cases\":{\"RowOfEvents\":\"RowOfEvents\",\"RowOfPayments\":\"RowOfPayments\"},\"isFamily\":true,\"tableRows\":{\"events\":\"EventsRow\",\"payments\":\"Payment\"}}}",
  layouts: [
    {"kind":"row","id":"2314","name":"events","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["text","string<v32>"],["times","i53be"]]},
    {"kind":"row","id":"18362","name":"payments","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["euros","f64be"],["id","u53be"],["note","optional<bool8>"],["note?","string<v32>"],["payee","string<v32>"],["token","string<v32>"]]},
    {"kind":"work","id":"17976","name":"Transfer","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["euros","f64be"],["id","u53be"]]},
    {"kind":"workResult","id":"13963","name":"TransferResult","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"]]},
    {"kind":"row","id":"2314","name":"events","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["text","string<v32>"],["times","i53be"]]},
    {"kind":"row","id":"18362","name":"payments","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["id","u53be"],["payee","string<v32>"],["token","string<v32>"],["cents","i53be"]]},
    {"kind":"work","id":"17976","name":"Transfer","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["id","u53be"],["cents","i53be"]]},
    {"kind":"workResult","id":"13963","name":"TransferResult","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"]]},
  ],
  commands: [
    {"id":"16842","name":"Note","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["text","string<v32>"]]},
    {"id":"7770","name":"Pay","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["cents","i53be"],["payee","string<v32>"]]},
    {"id":"4302","name":"Scan","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["reads","i53be"]]},
    {"id":"12214","name":"Spin","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"]]},
    {"id":"16842","name":"Note","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["text","string<v32>"]]},
    {"id":"7770","name":"Pay","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["cents","i53be"],["payee","string<v32>"]]},
    {"id":"4302","name":"Scan","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["reads","i53be"]]},
    {"id":"12214","name":"Spin","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"]]},
  ],
  renames: [],
};
