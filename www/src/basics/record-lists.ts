/** The lists of records on a client's card. */
export const LIST_NAMES = ["buffered", "inFlight", "acknowledged", "failed", "received", "processed"] as const;
