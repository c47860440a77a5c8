/** The one table of all warnings. reasons.ts says what a row must show. */
import { COMMAND_WARNING_REASONS } from './command-reasons.js';
import { WARNING_REASONS } from './reasons.js';

export const WARNING_TABLE = { ...WARNING_REASONS, ...COMMAND_WARNING_REASONS };

type KeysOfEach<Group> = Group extends unknown ? keyof Group : never;
export type WarningCode = KeysOfEach<(typeof WARNING_TABLE)[keyof typeof WARNING_TABLE]>;
