/** The state machine under test has done something that would go wrong in a real service. The message says what. */
export class StateMachineFault extends Error {
  override readonly name = "StateMachineFault";
  readonly code = "ERR_STATE_MACHINE_FAULT";
}
