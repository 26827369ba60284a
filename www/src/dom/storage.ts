// The browser's local storage, which may be full, or blocked so that any access throws.

/** The key of a playground's saved work on this page. */
export const savedWorkKey = (name: string): string => `steplog:${location.pathname}:${name}`;

/** The stored value, or an empty string if there is none. */
export function readStored(key: string): string {
  try {
    return localStorage.getItem(key) ?? "";
  } catch {
    return "";
  }
}

export function storedKeys(): string[] {
  try {
    return Object.keys(localStorage);
  } catch {
    return [];
  }
}

/** Stores a value, and returns whether that worked. An empty value removes the key. */
export function store(key: string, value: string): boolean {
  try {
    if (value) localStorage.setItem(key, value);
    else localStorage.removeItem(key);
    return true;
  } catch {
    return false;
  }
}
