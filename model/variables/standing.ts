/** Finds out which services use a stored variable, and whether they have its current value. Pure. */
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { Service } from '../../proto/types.js';
import { maskedValue } from '../access/passwords.js';
import { valueNameOf } from './names.js';

export interface VariableStanding extends Pick<StoredVariable, 'name' | 'set_at' | 'author'> {
  version: number;
  /** Null if the value is sealed (secret). */
  value: string | null;
  /** The services that have the current value. */
  users: string[];
  /** The services that have another value until the next deploy. */
  pending: string[];
}

export function standingOfVariable(variable: StoredVariable, services: readonly Service[]): VariableStanding {
  const { name, set_at, author, secret_id, secret_name, is_plain, value } = variable;
  const having = (isPresent: boolean): string[] =>
    services
      .filter(({ spec }) =>
        spec.task_template.container_spec.variables.some(
          (one) => one.name === name && (one.secret_id === secret_id) === isPresent,
        ),
      )
      .map(({ spec }) => spec.name)
      .sort();
  const version = valueNameOf(secret_name)?.version ?? 0;
  return {
    name,
    set_at,
    author,
    version,
    value: is_plain ? maskedValue(name, value) : null,
    users: having(true),
    pending: having(false),
  };
}
