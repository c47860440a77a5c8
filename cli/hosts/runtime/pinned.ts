// Written by "npm run release:pin", from the signed list of a release of Node.js. Do not edit.

/** The SHA-256 of each archive that hosts and releases get, by the name of its file. */
export const PINNED: Readonly<Record<string, string>> = {};
