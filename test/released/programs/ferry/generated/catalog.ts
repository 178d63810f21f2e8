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
  schema: "{\"protocol\":\"ferry\",\"doc\":\"-\",\"versions\":{\"1\":{\"status\":\"frozen\",\"packing\":\"byte\",\"doc\":\"-\"},\"2\":{\"status\":\"frozen\",\"packing\":\"byte\",\"doc\":\"-\"}},\"frame\":{\"version\":\"u16\",\"tag\":\"u16\"},\"systemTables\":{\"since\":1},\"strict\":{\"since\":1},\"editions\":{\"2\":{\"since\":1}},\"types\":{\"DepartureKey\":{\"type\":\"string<v32>\",\"example\":\"text\",\"doc\":\"-\"},\"Euros\":{\"type\":\"f64\",\"unit\":\"euros\",\"finite\":true,\"example\":1,\"doc\":\"-\"},\"Ticket\":{\"doc\":\"-\",\"struct\":{\"day\":{\"type\":\"string<v32>\",\"example\":\"text\",\"doc\":\"-\"},\"euros\":{\"type\":\"Euros\",\"removed\":2,\"elsewhere\":\"absent\"},\"id\":{\"type\":\"u53\",\"example\":1,\"doc\":\"-\"},\"seat\":{\"type\":\"u53\",\"example\":1,\"doc\":\"-\"},\"cents\":{\"type\":\"Cents\",\"since\":2,\"elsewhere\":\"absent\"}}},\"Cents\":{\"type\":\"i53\",\"unit\":\"cents\",\"example\":1,\"doc\":\"-\"}},\"tables\":{\"tickets\":{\"tag\":22067,\"row\":\"Ticket\",\"key\":[\"id\"],\"doc\":\"-\"}},\"timers\":{\"departure\":{\"key\":\"DepartureKey\",\"doc\":\"-\"}},\"messages\":{\"command\":{\"Book\":{\"tag\":29842,\"doc\":\"-\",\"fields\":{\"cents\":{\"type\":\"i53\",\"example\":1,\"doc\":\"-\"},\"day\":{\"type\":\"string<v32>\",\"example\":\"text\",\"doc\":\"-\"}}}},\"result\":{\"BookResult\":{\"tag\":10849,\"doc\":\"-\",\"fields\":{\"id\":{\"type\":\"u53\",\"example\":1,\"doc\":\"-\"},\"seat\":{\"type\":\"u53\",\"example\":1,\"doc\":\"-\"}}}},\"query\":{\"Tickets\":{\"tag\":10329,\"doc\":\"-\"}},\"queryResult\":{\"TicketsResult\":{\"tag\":26128,\"doc\":\"-\",\"fields\":{\"tickets\":{\"type\":\"list<v32, Ticket>\",\"doc\":\"-\"}}}},\"work\":{\"Print\":{\"tag\":11497,\"doc\":\"-\",\"fields\":{\"ticket\":{\"type\":\"u53\",\"example\":1,\"doc\":\"-\"}}}},\"workResult\":{\"PrintResult\":{\"tag\":7732,\"doc\":\"-\",\"fields\":{\"copies\":{\"type\":\"i53\",\"range\":\"1..9\",\"example\":1,\"doc\":\"-\"}}}}},\"flows\":{\"book\":{\"ask\":\"Book\",\"answer\":[\"BookResult\"]},\"print\":{\"ask\":\"Print\",\"answer\":[\"PrintResult\"]},\"tickets\":{\"ask\":\"Tickets\",\"answer\":[\"TicketsResult\"]}},\"shortForm\":{\"format\":1,\"conversions\":{\"toCents\":{\"since\":2,\"sites\":[{\"owner\":\"Ticket\",\"from\":[\"euros\"],\"to\":[\"cents\"]}]}},\"records\":{\"1\":{\"layouts\":{\"command 29842 Book\":[[\"(tag)\",\"u16be\"],[\"cents\",\"i53be\"],[\"day\",\"string<v32>\"]],\"query 10329 Tickets\":[[\"(tag)\",\"u16be\"]],\"queryResult 26128 TicketsResult\":[[\"(tag)\",\"u16be\"],[\"tickets\",\"list<v32>\",{\"types\":[\"Ticket\"]}],[\"tickets[].day\",\"string<v32>\"],[\"tickets[].euros\",\"f64be\",{\"types\":[\"Euros\"],\"unit\":\"euros\"}],[\"tickets[].id\",\"u53be\"],[\"tickets[].seat\",\"u53be\"]],\"result 10849 BookResult\":[[\"(tag)\",\"u16be\"],[\"id\",\"u53be\"],[\"seat\",\"u53be\"]],\"row 22067 tickets\":[[\"(tag)\",\"u16be\"],[\"day\",\"string<v32>\"],[\"euros\",\"f64be\",{\"types\":[\"Euros\"],\"unit\":\"euros\"}],[\"id\",\"u53be\"],[\"seat\",\"u53be\"]],\"timer departure departure\":[[\"key\",\"string\",{\"types\":[\"DepartureKey\"]}]],\"work 11497 Print\":[[\"(tag)\",\"u16be\"],[\"ticket\",\"u53be\"]],\"workResult 7732 PrintResult\":[[\"(tag)\",\"u16be\"],[\"copies\",\"i53be\"]]}},\"2\":{\"changes\":[{\"kind\":\"conversion\",\"name\":\"toCents\",\"fields\":[\"Ticket.cents from euros\"]}],\"layouts\":{\"queryResult 26128 TicketsResult\":[[\"(tag)\",\"u16be\"],[\"tickets\",\"list<v32>\",{\"types\":[\"Ticket\"]}],[\"tickets[].day\",\"string<v32>\"],[\"tickets[].id\",\"u53be\"],[\"tickets[].seat\",\"u53be\"],[\"tickets[].cents\",\"i53be\",{\"types\":[\"Cents\"],\"unit\":\"cents\"}]],\"row 22067 tickets\":[[\"(tag)\",\"u16be\"],[\"day\",\"string<v32>\"],[\"id\",\"u53be\"],[\"seat\",\"u53be\"],[\"cents\",\"i53be\",{\"types\":[\"Cents\"],\"unit\":\"cents\"}]]}}},\"guardedSince\":2}}",
  json: "{\"Ticket\":{\"kind\":\"record\",\"fields\":[{\"name\":\"day\",\"shape\":{\"kind\":\"text\"}},{\"name\":\"euros\",\"shape\":{\"kind\":\"float\",\"bits\":64},\"isOptional\":true,\"isNullAbsent\":true,\"versions\":{\"since\":1,\"removed\":2},\"requiredIn\":[1]},{\"name\":\"id\",\"shape\":{\"kind\":\"integer\",\"min\":0,\"max\":9007199254740991}},{\"name\":\"seat\",\"shape\":{\"kind\":\"integer\",\"min\":0,\"max\":9007199254740991}},{\"name\":\"cents\",\"shape\":{\"kind\":\"integer\",\"min\":-9007199254740991,\"max\":9007199254740991},\"isOptional\":true,\"isNullAbsent\":true,\"versions\":{\"since\":2},\"requiredIn\":[2]}]},\"Print\":{\"kind\":\"record\",\"fields\":[{\"name\":\"ticket\",\"shape\":{\"kind\":\"integer\",\"min\":0,\"max\":9007199254740991}}]},\"PrintResult\":{\"kind\":\"record\",\"fields\":[{\"name\":\"copies\",\"shape\":{\"kind\":\"integer\",\"min\":1,\"max\":9}}]},\"RowOfTickets\":{\"kind\":\"record\",\"fields\":[{\"name\":\"row\",\"shape\":{\"kind\":\"named\",\"name\":\"Ticket\"}}]},\"WorkMessage\":{\"kind\":\"union\",\"cases\":{\"Print\":\"Print\"},\"isFamily\":true},\"WorkResultMessage\":{\"kind\":\"union\",\"cases\":{\"PrintResult\":\"PrintResult\"},\"isFamily\":true},\"RowMessage\":{\"kind\":\"union\",\"cases\":{\"RowOfTickets\":\"RowOfTickets\"},\"isFamily\":true,\"tableRows\":{\"tickets\":\"Ticket\"}}}",
  layouts: [
    {"kind":"row","id":"22067","name":"tickets","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["day","string<v32>"],["euros","f64be"],["id","u53be"],["seat","u53be"]]},
    {"kind":"work","id":"11497","name":"Print","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["ticket","u53be"]]},
    {"kind":"workResult","id":"7732","name":"PrintResult","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["copies","i53be"]]},
    {"kind":"row","id":"22067","name":"tickets","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["day","string<v32>"],["id","u53be"],["seat","u53be"],["cents","i53be"]]},
    {"kind":"work","id":"11497","name":"Print","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["ticket","u53be"]]},
    {"kind":"workResult","id":"7732","name":"PrintResult","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["copies","i53be"]]},
    {"kind":"timer","id":"departure","name":"departure","version":0,"values":[["key","string"]]},
  ],
  commands: [
    {"id":"29842","name":"Book","version":1,"values":[["(version)","u16be = 1"],["(tag)","u16be"],["cents","i53be"],["day","string<v32>"]]},
    {"id":"29842","name":"Book","version":2,"values":[["(version)","u16be = 2"],["(tag)","u16be"],["cents","i53be"],["day","string<v32>"]]},
  ],
  renames: [],
};
