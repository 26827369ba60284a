// The order of a folder's chapters, if no SUMMARY.md gives one.

const DIGITS = "零一二三四五六七八九";
const UNITS: Partial<Record<string, number>> = { 十: 10, 百: 100 };
const NUMERAL = "[零一二三四五六七八九十百]+";
/** The number in `第三章`, `实验三`, `三、` or `(三)`. A word such as `一致性` has none. */
const CHINESE_NUMBER = new RegExp(String.raw`(?<=第)${NUMERAL}|${NUMERAL}(?!\p{Script=Han})`, "gu");

/** The value of a number such as `十二` or `一百零三`. */
function valueOf(numeral: string): number {
  let total = 0;
  let digits = 0;
  for (const character of numeral) {
    const unit = UNITS[character];
    if (unit === undefined) {
      digits = digits * 10 + DIGITS.indexOf(character);
    } else {
      total += (digits || 1) * unit;
      digits = 0;
    }
  }
  return total + digits;
}

/** The path without its extension and without a file name of "index" or "readme". Its numbers are in digits. */
const sortKey = (path: string): string =>
  path.replace(/((?<![^/\\])(index|readme))?\.\w+$/i, "").replace(CHINESE_NUMBER, (numeral) => `${valueOf(numeral)}`);

/** Compares paths, with 2 before 10 and 二 before 十. A folder's index.md or README.md comes before its other files. */
export const comparePaths = (a: string, b: string): number =>
  sortKey(a).localeCompare(sortKey(b), "en", { numeric: true });
