/**
 * Users can import an env file into the variables that the cluster stores for a stack, and change a stored variable
 * later. This file tells whether a value in the env file is still the one that was imported: `import_digest` is the
 * hash of that value. Pure.
 */
import { createHash } from 'node:crypto';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';

/** A value of `StoredVariable.import_digest`: the imported value was sealed, so not even its digest is stored. */
export const SEALED_IMPORT = 'sealed';

export const digestValue = (value: string | Buffer): string => createHash('sha256').update(value).digest('hex');

/** Whether `value` may be the imported value that the current value has replaced. */
export const mayBeImportedValue = ({ import_digest }: StoredVariable, value: string): boolean =>
  import_digest === SEALED_IMPORT || import_digest === digestValue(value);
