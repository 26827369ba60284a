/** An init script with which a page fetches nothing ahead of need. */
export const SAVE_DATA = 'Object.defineProperty(navigator, "connection", { value: { saveData: true } })';
