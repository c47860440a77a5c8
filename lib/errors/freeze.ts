import { defineError } from './row.js';

/** Refusals and void rounds of the backup method `freeze`. */
export const freezeErrors = {
  FREEZE_UNSUPPORTED: defineError(
    'cannot freeze {name}: {why}. Give the volume the method "stop"',
    'FAILED_PRECONDITION',
  ),
  FREEZE_TOO_LARGE: defineError(
    '{name} has {found}, too much to copy within {limit}. Raise max_freeze, or give the volume the method "stop"',
    'FAILED_PRECONDITION',
  ),
  FREEZE_NO_SPACE: defineError(
    'the private copy of {name} needs {needed}, but the disk can spare only {spare}. Make room, or give the volume the method "stop"',
    'RESOURCE_EXHAUSTED',
  ),
  FREEZE_OVERTIME: defineError(
    'the freeze ended after {limit}, before the files were copied. Raise max_freeze, or give the volume the method "stop"',
    'DEADLINE_EXCEEDED',
  ),
  FREEZE_MEMBER_OVERTIME: defineError(
    'cannot copy within {limit}, and a longer freeze risks an election in {group}. Use the method "dump"',
    'DEADLINE_EXCEEDED',
  ),
  FREEZE_COPY_FAILED: defineError('cannot update the private copy: {detail}', 'ABORTED'),
  FREEZE_DISTURBED: defineError('the private copy of {name} is inconsistent: {why}', 'ABORTED'),
};
