/** Shares one load among all callers. After a failure, the next call tries again. */
export function once<Arguments extends unknown[], T>(
  load: (...args: Arguments) => Promise<T>,
): (...args: Arguments) => Promise<T> {
  let loading: Promise<T> | undefined;
  return (...args) =>
    (loading ??= load(...args).catch((error: unknown) => {
      loading = undefined;
      throw error;
    }));
}
