// Formats numbers and times as short texts. The number of digits is fixed, so that a running clock keeps its width.

/** Formats a time to the microsecond, with a thin space after the milliseconds: `3.000 120 s`. */
export function clock(us: number): string {
  const sign = us < 0 ? "−" : "";
  const seconds = Math.trunc(Math.abs(us) / 1e6);
  const micros = String(Math.abs(us) % 1e6).padStart(6, "0");
  return `${sign}${seconds}.${micros.slice(0, 3)}\u2009${micros.slice(3)} s`;
}

/** Formats a time to the millisecond, for axes and sentences: `3.000 s`. */
export function seconds(us: number): string {
  return `${signed((us / 1e6).toFixed(3))} s`;
}

/** Formats a length of time: `4.98 s`, or `120 ms` below one second. */
export function duration(us: number): string {
  return us < 1e6 ? `${Math.round(us / 1e3)} ms` : `${(us / 1e6).toFixed(2)} s`;
}

/** Formats a number with a true minus sign in place of the hyphen. */
export function signed(value: number | string): string {
  return String(value).replace("-", "−");
}

/** Formats a number with a thin space between the thousands: `27 335`. */
export function grouped(value: number): string {
  return signed(String(value).replace(/\B(?=(\d{3})+$)/g, "\u2009"));
}

/** Formats the time since the start with about three significant digits: `12.5 ms`, `10.4 s`. */
export function elapsed(us: number): string {
  if (us < 1e6) {
    const decimals = us < 1e5 ? 1 : 0;
    // `Number` drops a trailing `.0`.
    return `${Number((us / 1e3).toFixed(decimals))} ms`;
  }

  const decimals = us < 1e7 ? 2 : 1;
  return `${(us / 1e6).toFixed(decimals)} s`;
}

export function valueText(value: number | string | boolean | undefined): string {
  return typeof value === "number" ? grouped(value) : String(value ?? "–");
}
