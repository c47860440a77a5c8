import { swarmError } from '../../../../lib/errors.js';
import { parseVariableName } from '../../../../model/variables/names.js';
import { describeUndecodableValue } from '../../../../model/variables/values.js';

/** Reads `NAME=VALUE` or `NAME` from the command line. Throws INVALID_FIELD and USAGE. */
export function parseAssignment(text: string): { name: string; value: string | undefined } {
  const [, rawName = '', value] = /^([^=]*)(?:=(.*))?$/s.exec(text) ?? [];
  const name = parseVariableName(rawName);
  const why = describeUndecodableValue(name, value);
  if (why !== undefined) throw swarmError('USAGE', { why });
  return { name, value };
}
