/** The longest experiment file that a page accepts. */
export const FILE_CHARACTERS_MAX = 1_000_000;
