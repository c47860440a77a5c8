import type { WarningCode } from './table.js';

declare const hasReason: unique symbol;

/** The text of a warning that has a row in reasons.ts. Lists of warnings have this type, so a plain text cannot enter. */
export type Warning = string & { readonly [hasReason]: true };

/** Write the code as a literal, and use it in one place: a test compares the calls with the rows. */
export const createWarning = (_code: WarningCode, text: string): Warning => text as Warning;

/** For the warnings in a reply, which a manager has made with `createWarning`. */
export const adoptWarnings = (texts: readonly string[]): Warning[] => [...texts] as Warning[];

/** `place` is what the warning is about, such as a service or a line of a file. */
export const prefixWarning = (place: string, warning: Warning): Warning => `${place}: ${warning}` as Warning;
