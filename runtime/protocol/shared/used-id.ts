/** Why a command is refused whose request id another process has used. Older clients get this text from the server. */
export const usedIdDetail =
  "another process has used this session, and the command's number in it. Give each process its own session, and continue one only with its newest token";
