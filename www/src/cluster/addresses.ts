// Checks where the brokers are to accept clients. The engine has the rules, and must be loaded.

import { type AddressOptions, boundHost } from "../../pkg/steplog.js";
import { messageOf } from "../error-message.js";
import { firstPort, text } from "./arguments.js";
import type { ListenOptions } from "./types.js";

export interface ClientAddresses {
  /** With port 0, the brokers take free ports. */
  options: AddressOptions & { port: number };
  boundHost: string;
}

/** `names` are those of the options in errors. */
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
    return { options, boundHost: boundHost(options, brokers, names.port, names.bind, names.advertise) };
  } catch (cause) {
    throw new TypeError(messageOf(cause), { cause });
  }
}
