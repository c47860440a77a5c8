/**
 * Finds out which services use a stored variable, and whether they have its current value. Each version of the value is
 * kept in a secret of its own. Pure.
 */
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { Service } from '../../proto/types.js';
import { maskValue } from '../access/passwords.js';
import { parseVariableSecretName } from './names.js';

export interface VariableUsage extends Pick<StoredVariable, 'name' | 'set_at' | 'author'> {
  version: number;
  /**
   * Null if the variable is sealed, which means that only tasks may read it. Otherwise the variable is plain, and its
   * value is shown, with anything that looks like a password masked.
   */
  value: string | null;
  /** The services that have the current value. */
  users: string[];
  /** The services that have another value until the next deploy. */
  pending: string[];
}

export function computeVariableUsage(variable: StoredVariable, services: readonly Service[]): VariableUsage {
  const { name, set_at, author, secret_id, secret_name, is_plain, value } = variable;
  const listServices = (hasCurrentValue: boolean): string[] =>
    services
      .filter(({ spec }) =>
        spec.task_template.container_spec.variables.some(
          (reference) => reference.name === name && (reference.secret_id === secret_id) === hasCurrentValue,
        ),
      )
      .map(({ spec }) => spec.name)
      .sort();
  const version = parseVariableSecretName(secret_name)?.version ?? 0;
  return {
    name,
    set_at,
    author,
    version,
    value: is_plain ? maskValue(name, value) : null,
    users: listServices(true),
    pending: listServices(false),
  };
}
