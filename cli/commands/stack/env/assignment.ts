import { swarmError } from '../../../../lib/errors.js';
import { parseVariableName } from '../../../../model/variables/names.js';
import { describeUndecodable } from '../../../../model/variables/values.js';

/** Reads `NAME=VALUE` or `NAME` from the command line. Throws INVALID_FIELD and USAGE. */
export function parseAssignment(word: string): { name: string; value: string | undefined } {
  const [, written = '', value] = /^([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
  const name = parseVariableName(written);
  const why = describeUndecodable(name, value);
  if (why !== undefined) throw swarmError('USAGE', { why });
  return { name, value };
}
