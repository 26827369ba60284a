// Checks where the brokers are to accept clients. The engine has the rules, and must be loaded.

import { type ClientAddresses, checkAddresses } from "../../pkg/steplog.js";
import { messageOf } from "../messages/error-message.js";
import { firstPort, text } from "./arguments.js";
import type { ListenOptions } from "./types.js";

/** Checks the options of `listen`. `names` has the name by which an error refers to each option. */
export function clientAddresses(
  { port = 0, bind, advertise }: ListenOptions,
  brokers: number,
  names = { port: "port", bind: "bind", advertise: "advertise" },
): ClientAddresses {
  const options = {
    port: firstPort(names.port, port, brokers),
    bind: bind === undefined ? bind : text(names.bind, bind),
    advertise: advertise === undefined ? advertise : text(names.advertise, advertise),
  };
  try {
    return checkAddresses(options, brokers, names.port, names.bind, names.advertise);
  } catch (cause) {
    throw new TypeError(messageOf(cause), { cause });
  }
}
