// Where the brokers accept clients, and which addresses they advertise.
// crate/src/native/nodes/client_addresses.rs has the same rules; tests/package/transcript.txt tests both.

import { isIP, isIPv6 } from "node:net";

import { PORT_MAX, firstPort, text } from "./arguments.js";
import { LOOPBACK } from "./loopback.js";
import type { ListenOptions } from "./types.js";

export interface ClientAddresses {
  /** 0 selects free ports. */
  firstPort: number;
  bind: string;
  /** Without brackets. */
  advertisedHost: string;
  /** One for each broker. Absent to advertise the bound ports. */
  advertisedPorts?: number[];
}

const isWildcard = (host: string): boolean => isIP(host) !== 0 && /^[0.:]+$/.test(host);

export const hostAndPort = (host: string, port: number): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`;

/** `names` are those of the options in errors. */
export function clientAddresses(
  { port = 0, bind = LOOPBACK, advertise }: ListenOptions,
  brokers: number,
  names = { port: "port", bind: "bind", advertise: "advertise" },
): ClientAddresses {
  const bound = { firstPort: firstPort(names.port, port, brokers), bind: text(names.bind, bind) };
  if (!isIP(bind) || bind.includes("%"))
    throw new TypeError(`${names.bind} ${bind}: expected an IP address of this machine, or 0.0.0.0 for all of them`);
  if (advertise === undefined) {
    if (!isWildcard(bind)) return { ...bound, advertisedHost: bind };
    throw new TypeError(
      `${names.bind} ${bind} needs ${names.advertise}, with the name or address by which clients reach this machine`,
    );
  }

  const invalid = (why: string): TypeError => new TypeError(`${names.advertise} ${advertise}: ${why}`);
  const form = /^(?:([\w.-]+)|\[([^%]+)\])(?::(\d+(?:,\d+)*))?$/;
  const [, name, ipv6 = "", list] = form.exec(text(names.advertise, advertise)) ?? [];
  if (name === undefined && !isIPv6(ipv6))
    throw invalid("expected HOST or HOST:PORT[,PORT…], e.g. kafka:19092. An IPv6 address needs brackets");
  const advertisedHost = name ?? ipv6;
  if (isWildcard(advertisedHost)) throw invalid("expected the name or address by which clients reach this machine");
  if (list === undefined) return { ...bound, advertisedHost };

  const ports = list.includes(",")
    ? list.split(",").map(Number)
    : Array.from({ length: brokers }, (_, offset) => Number(list) + offset);
  if (ports.length !== brokers || new Set(ports).size !== brokers || ports.some((one) => one < 1 || one > PORT_MAX))
    throw invalid(
      `expected the first broker's port, or one for each broker. The cluster needs ${brokers}, all different and from 1 to ${PORT_MAX}`,
    );
  if (port === 0) throw invalid(`a proxy needs fixed ports to forward to. Choose them with ${names.port}`);
  return { ...bound, advertisedHost, advertisedPorts: ports };
}
