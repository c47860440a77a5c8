import { swarmError } from '../../../../lib/errors.js';
import { parseVariableName } from '../../../../model/variables/names.js';
import { describeUndecodableValue } from '../../../../model/variables/values.js';

/**
 * Parses the `NAME=VALUE` or `NAME` argument of `swarm stack env`, which manages the variables that the cluster stores
 * for a stack. `value` is undefined if there is no "=". Throws INVALID_FIELD and USAGE.
 */
export function parseAssignment(text: string): { name: string; value: string | undefined } {
  const [, rawName = '', value] = /^([^=]*)(?:=(.*))?$/s.exec(text) ?? [];
  const name = parseVariableName(rawName);
  const why = describeUndecodableValue(name, value);
  if (why !== undefined) throw swarmError('USAGE', { why });
  return { name, value };
}
